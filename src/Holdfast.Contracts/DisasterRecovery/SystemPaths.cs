namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>The directories of which a new host has its own, so that a rebuild must not restore them.</summary>
public static class SystemPaths
{
    private static readonly string[] All =
    [
        "/boot",
        "/dev",
        "/etc",
        "/opt/holdfast",
        "/usr/bin",
        "/usr/lib",
        "/var/lib/holdfast",
        "/var/log",
    ];

    /// <summary>Whether an absolute path is in one of them, or contains one.</summary>
    public static bool Overlap(string path) => All.Any(system => IsIn(path, system) || IsIn(system, path));

    private static bool IsIn(string path, string directory) =>
        $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);
}
