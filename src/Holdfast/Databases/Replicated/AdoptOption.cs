using System.Text.RegularExpressions;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary>The value of <c>--adopt</c>: <c>NODE</c>, <c>NODE:PATH</c> or Debian's <c>[NODE:]VERSION/CLUSTER</c>.</summary>
/// <param name="Node">The node; null for this one.</param>
internal sealed partial record AdoptOption(string? Node, string? Data = null, string? Config = null, string? Bin = null)
{
    public static AdoptOption Parse(string text) =>
        text.Split(':', 2) switch
        {
            [var cluster] when DebianCluster().IsMatch(cluster) => Debian(null, cluster),
            [{ Length: > 0 } node] when !node.Contains('/', StringComparison.Ordinal) => new(node),
            [{ Length: > 0 } node, ['/', ..] path] => new(node, path),
            [{ Length: > 0 } node, var cluster] when DebianCluster().IsMatch(cluster) => Debian(node, cluster),
            _ => throw new UsageException(
                "adopt",
                $"--adopt '{text}' names no database.",
                "Use NODE:/PATH, or NODE:VERSION/CLUSTER for Debian's layout, such as a:15/main."
            ),
        };

    public DatabaseAdoption On(string node) => new(node, Data, Config);

    private static AdoptOption Debian(string? node, string cluster) =>
        new(
            node,
            $"/var/lib/postgresql/{cluster}",
            $"/etc/postgresql/{cluster}",
            $"/usr/lib/postgresql/{cluster.Split('/')[0]}/bin"
        );

    [GeneratedRegex(@"^[0-9]+/[\w.-]+\z")]
    private static partial Regex DebianCluster();
}
