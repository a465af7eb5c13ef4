namespace Holdfast.Contracts.Logs;

/// <summary>The last file of a support bundle.</summary>
/// <param name="Format">The version of the bundle's layout.</param>
/// <param name="CreatedBy">The node that collected it.</param>
/// <param name="Missing">What could not be collected, and why.</param>
/// <param name="Truncated">The logs of which it has only the newest lines.</param>
public sealed record SupportManifest(
    int Format,
    DateTimeOffset CreatedAt,
    string CreatedBy,
    IReadOnlyList<string> Files,
    IReadOnlyList<string> Missing,
    IReadOnlyList<string> Truncated
)
{
    public const string Directory = "holdfast-support/";
    public const string FileName = "manifest.json";
}

/// <summary>The result of <c>holdfast support-bundle</c>.</summary>
public sealed record SavedSupportBundle(string Path, SupportManifest Manifest);
