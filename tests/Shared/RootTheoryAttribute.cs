namespace Holdfast.Testing;

internal sealed class RootTheoryAttribute : Xunit.TheoryAttribute
{
    public RootTheoryAttribute() => Skip = RootFactAttribute.Problem;
}
