namespace Holdfast.Testing;

public sealed class RootTheoryAttribute : Xunit.TheoryAttribute
{
    public RootTheoryAttribute() => Skip = RootFactAttribute.Problem;
}
