using System.Text.RegularExpressions;
using Holdfast.Agent.Resources.Processes;

namespace Holdfast.Agent.Etcd;

/// <summary>Decides which etcd can join a cluster. Only the major and minor version matter.</summary>
internal static partial class EtcdVersions
{
    /// <summary>Reads the first version in etcd's output or in a package version; null if there is none.</summary>
    public static Version? Parse(string? text) =>
        Version.TryParse(MinorVersion().Match(text ?? "").Value, out var version) ? version : null;

    public static async Task<string?> InstalledAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync("etcd", ["--version"], TimeSpan.FromSeconds(10), time, cancellationToken);
        return result is { ExitCode: 0 } ? Parse(result.Output)?.ToString() : null;
    }

    /// <summary>Returns null if the node's etcd can join, or if a version is unknown.</summary>
    /// <param name="cluster">The oldest member's version, which is the one that an etcd cluster runs at.</param>
    public static HoldfastException? FindProblem(string node, Version? joining, Version? cluster)
    {
        if (joining is null || cluster is null)
            return null;
        var next = new Version(cluster.Major, cluster.Minor + 1);
        if (joining == cluster || joining == next)
            return null;
        return new HoldfastException(
            ErrorKind.Conflict,
            "etcd.incompatible",
            $"Node {node} has etcd {joining}, which cannot join a cluster that runs etcd {cluster}.",
            $"Install etcd {cluster} or {next} on that node, and try again."
        );
    }

    [GeneratedRegex(@"[0-9]{1,4}\.[0-9]{1,4}")]
    private static partial Regex MinorVersion();
}
