namespace Holdfast.Agent.Tests;

internal sealed class RootTheoryAttribute : TheoryAttribute
{
    public RootTheoryAttribute() => Skip = RootFactAttribute.Problem;
}
