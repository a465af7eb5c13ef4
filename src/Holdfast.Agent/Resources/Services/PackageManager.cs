using System.Collections.Concurrent;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Services;

/// <summary>Observes dpkg and its front ends, without taking their lock.</summary>
internal static class PackageManager
{
    // apt and unattended-upgrades hold this lock across their calls of dpkg. Run by hand, dpkg takes it itself.
    private const string FrontendLock = "/var/lib/dpkg/lock-frontend";

    private static readonly TimeSpan QueryLimit = TimeSpan.FromSeconds(10);
    private static readonly ConcurrentDictionary<string, (DateTime AsOf, string? Version)> Versions = new();

    public static DateTime LastChange => File.GetLastWriteTimeUtc("/var/lib/dpkg/status");

    public static bool IsBusy()
    {
        if (!File.Exists(FrontendLock))
            return false;
        using var file = File.OpenHandle(FrontendLock, share: FileShare.ReadWrite);
        return RecordLock.IsHeld((int)file.DangerousGetHandle());
    }

    /// <summary>Returns the name and version of a package, or of the one that has a file; null without one.</summary>
    /// <exception cref="IOException">dpkg does not respond.</exception>
    public static async Task<string?> FindVersionAsync(string packageOrPath, CancellationToken cancellationToken)
    {
        var asOf = LastChange;
        if (Versions.TryGetValue(packageOrPath, out var known) && known.AsOf == asOf)
            return known.Version;
        if (CommandCheck.FindProgram("dpkg-query") is null)
            return null;

        // With a merged /usr, dpkg knows a file under only one of its names.
        var path = packageOrPath.StartsWith("/usr/", StringComparison.Ordinal) ? packageOrPath[4..] : packageOrPath;
        var package = Path.IsPathRooted(path)
            ? (await QueryAsync("--search", "--", $"/usr{path}", path))
                .Split('\n')
                .FirstOrDefault(line => !line.Contains("diversion ", StringComparison.Ordinal))
                ?.Split(':', ',')[0]
            : path;
        var version = package is null or ""
            ? ""
            : await QueryAsync("--show", "--showformat=${Package} ${Version}", "--", package);
        return (Versions[packageOrPath] = (asOf, version.Length > 0 ? version : null)).Item2;

        async Task<string> QueryAsync(params string[] arguments) =>
            (await Tool.RunAsync("dpkg-query", arguments, QueryLimit, TimeProvider.System, cancellationToken))?.Output
            ?? throw new IOException("dpkg-query does not respond");
    }
}
