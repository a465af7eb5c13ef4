using System.Net;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Management.Coverage;

/// <summary>What is declared in the cluster and what was observed on its machines.</summary>
/// <param name="Roles">By name, including jobs.</param>
internal sealed record ClusterTopology(ClusterStatus Cluster, IReadOnlyDictionary<string, RoleSpec> Roles)
{
    /// <summary>Gets the volumes of each machine that has reported them.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<LocalVolume>> Volumes { get; init; } =
        new Dictionary<string, IReadOnlyList<LocalVolume>>();

    public IReadOnlyList<(string Node, RunningDatabase Server)> DatabaseServers { get; init; } = [];

    /// <summary>Gets the system identifier of each replicated database that has one, by role.</summary>
    public IReadOnlyDictionary<string, string?> SystemIds { get; init; } = new Dictionary<string, string?>();

    public IReadOnlyList<SyncInfo> Syncs { get; init; } = [];

    /// <summary>Gets the addresses of the host names that could be resolved.</summary>
    public IReadOnlyDictionary<string, IPAddress[]> Hosts { get; init; } = new Dictionary<string, IPAddress[]>();

    /// <summary>Gets every address of the node that runs this service.</summary>
    public IReadOnlyList<IPAddress> OwnAddresses { get; init; } = [];

    public IReadOnlyList<SharedVolumeSummary> Disks => Cluster.SharedVolumes ?? [];

    public IReadOnlyList<string> Members { get; } =
    [.. Cluster.Nodes.Where(node => node.Kind == NodeKind.Member).Select(node => node.Name)];

    private Dictionary<string, string?> Owners { get; } =
        Cluster.Roles.ToDictionary(role => role.Name, role => role.Owner);

    public static bool IsWithin(string path, string directory) =>
        path.StartsWith(directory, StringComparison.Ordinal)
        && (path.Length == directory.Length || directory.EndsWith('/') || path[directory.Length] == '/');

    public string? OwnerOf(string role) => Owners.GetValueOrDefault(role);

    public IReadOnlyList<string> PossibleOwners(string? role) =>
        role is not null && Roles.GetValueOrDefault(role) is { PossibleOwners.IsEmpty: false } spec
            ? [.. spec.PossibleOwners.Select(node => node.Value)]
            : Members;

    /// <summary>The only node that can run a role, or any role if it is null.</summary>
    public string? OnlyNode(string? role) => PossibleOwners(role) is [var only] ? only : null;

    public bool IsClusterVolume(SharedVolumeSummary disk) => Roles.GetValueOrDefault(disk.Role)?.Volume is not null;

    /// <summary>The mount points that a backup of a whole machine must hold.</summary>
    public IEnumerable<string> LocalMountsOf(string node) =>
        (Volumes.GetValueOrDefault(node) ?? [])
            .Where(volume => volume is { IsLocal: true, IsReadOnly: false })
            .Select(volume => volume.Mounts[0])
            .Union(["/"]);

    /// <summary>Places an item on a node or with a role. One with neither may be on any member.</summary>
    public DataItem Place(DataItem item, string? node, string? role, IEnumerable<string> paths)
    {
        node ??= OnlyNode(role);
        var present = node ?? (role is null ? null : OwnerOf(role));
        return item with
        {
            Node = node,
            Role = role,
            Nodes = present is null ? PossibleOwners(role) : [present],
            Paths = [.. paths.Select(path => Locate(path, present, role))],
        };
    }

    /// <summary>Finds the file system of a path, as a role or else a node sees it.</summary>
    public DataPath Locate(string path, string? node, string? role)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        var disk = Disks
            .Where(disk =>
                IsWithin(path, disk.Target)
                && (
                    IsClusterVolume(disk)
                    || (
                        role is null
                            ? node is not null && (disk.Owner ?? OnlyNode(disk.Role)) == node
                            : disk.Role == role
                    )
                )
            )
            .MaxBy(disk => disk.Target.Length);
        if (disk is not null)
            return new(path, Path.TrimEndingDirectorySeparator(disk.Target), disk, IsClusterVolume(disk))
            {
                Device = Roles
                    .GetValueOrDefault(disk.Role)
                    ?.Resources.FirstOrDefault(resource => $"{disk.Role}/{resource.Name}" == disk.Id)
                    ?.Text("device"),
            };

        var mounts =
            from volume in node is null ? [] : Volumes.GetValueOrDefault(node) ?? []
            from mount in volume.Mounts
            where IsWithin(path, mount)
            select new DataPath(path, mount, Volume: volume);
        return mounts.MaxBy(found => found.Mount.Length) ?? new(path, "/");
    }
}
