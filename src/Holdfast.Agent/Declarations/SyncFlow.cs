using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;

namespace Holdfast.Agent.Declarations;

/// <summary>One direction in which a sync copies files.</summary>
internal sealed record SyncFlow(RoleName Sync, SyncSpec Spec, SyncEndpointSpec From, SyncEndpointSpec To)
{
    public bool IsOneWay => Spec.Mode != SyncMode.MultiWay;

    public static IEnumerable<SyncFlow> Of(RoleSpec role) =>
        role is { Sync: { } spec, Deleting: false }
            ? from source in spec.Mode == SyncMode.MultiWay ? spec.Endpoints : spec.Endpoints[..1]
            from target in spec.Endpoints
            where target != source
            select new SyncFlow(role.Name, spec, source, target)
            : [];

    /// <summary>Whether both copy in the same way between the same directories.</summary>
    public bool HasSameRoute(SyncFlow other) =>
        (Sync, IsOneWay, DirectoryOf(From), DirectoryOf(To))
        == (other.Sync, other.IsOneWay, DirectoryOf(other.From), DirectoryOf(other.To));

    /// <summary>
    /// Whether a directory is certain to be excluded with all that it contains. Patterns with wildcards count only if
    /// they end with <c>/*</c> or <c>/**</c>, and no pattern counts beside a negated one.
    /// </summary>
    /// <param name="directory">Empty for the endpoint itself; otherwise it starts with a slash.</param>
    public bool Excludes(string directory) =>
        !Spec.Exclude.Any(pattern => pattern.StartsWith('!'))
        && Spec.Exclude.Select(pattern => pattern.EndsWith("/*", StringComparison.Ordinal) ? pattern[..^1] : pattern)
            .Select(pattern => pattern.EndsWith("/**", StringComparison.Ordinal) ? pattern[..^2] : pattern)
            .Select(pattern => pattern.TrimEnd('/'))
            .Where(pattern => pattern.Length > 0 && !pattern.AsSpan().ContainsAny(@"*?[\"))
            .Any(pattern =>
                pattern[0] == '/'
                    ? RoleDisks.IsWithin(directory, pattern)
                    : $"{directory}/".Contains($"/{pattern}/", StringComparison.Ordinal)
            );

    public override string ToString() => $"sync {Sync} copies {Describe(From)} to {Describe(To)}";

    private static (NodeName?, RoleName?, string) DirectoryOf(SyncEndpointSpec endpoint) =>
        (endpoint.Node, endpoint.Role, endpoint.Path);

    private static string Describe(SyncEndpointSpec endpoint) =>
        $"{endpoint.Node?.Value ?? endpoint.Role?.Value}:{endpoint.Path}";
}
