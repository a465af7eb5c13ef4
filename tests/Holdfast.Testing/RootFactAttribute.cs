namespace Holdfast.Testing;

/// <summary>A test that is skipped without root, for example because it mounts or creates namespaces.</summary>
public sealed class RootFactAttribute : Xunit.FactAttribute
{
    public RootFactAttribute() => Skip = Problem;

    public static string? Problem => Environment.IsPrivilegedProcess ? null : "Needs root.";
}
