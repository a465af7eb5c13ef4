namespace Holdfast.Agent.Tests;

internal sealed class RootFactAttribute : FactAttribute
{
    public RootFactAttribute() => Skip = Problem;

    public static string? Problem => Environment.IsPrivilegedProcess ? null : "Needs root.";
}
