namespace Holdfast.Vault.Snapshots;

/// <summary>
/// Where the data of a snapshot is from: its node, or else its host. The disks of a role are one machine on every node.
/// </summary>
/// <param name="Cluster">The ID of the cluster that made the snapshot, if it names one.</param>
public sealed record SnapshotMachine(string Name, string? Cluster, bool IsRole)
{
    /// <param name="directory">The part of the snapshot that matters; empty for all of it.</param>
    public static SnapshotMachine Of(Snapshot snapshot, string directory, LocalCluster? cluster)
    {
        var disk = cluster?.VolumeOf(snapshot, directory)
            ?? (snapshot.Facts.Rest is SnapshotRest.None or SnapshotRest.Shared ? RoleDisksOf(snapshot).Min() : null);
        var id = cluster?.Made(snapshot) == true ? cluster.Selector.Cluster : snapshot.Facts.Cluster;
        return new(disk?.Split('/')[0] ?? NameOf(snapshot), id, IsRole: disk is not null);
    }

    public bool IsRoleOf(LocalCluster? cluster) => IsRole && cluster is not null && Cluster == cluster.Selector.Cluster;

    /// <summary>Whether it is the machine with this host name, or a role of its cluster.</summary>
    public bool IsLocal(string hostName, LocalCluster? cluster) =>
        IsRoleOf(cluster)
        || IsSame(new(hostName, cluster?.Selector.Cluster, IsRole: false))
        || (cluster is not null && IsSame(new(cluster.Node, cluster.Selector.Cluster, IsRole: false)));

    /// <summary>A snapshot that names no cluster may be from any.</summary>
    public bool IsSame(SnapshotMachine other) =>
        (Name, IsRole) == (other.Name, other.IsRole)
        && (Cluster is null || other.Cluster is null || Cluster == other.Cluster);

    public override string ToString() => IsRole ? $"role {Name}" : Name;

    internal static string NameOf(Snapshot snapshot) => snapshot.Facts.Node ?? snapshot.Hostname;

    // Other volumes have a UUID instead of ROLE/RESOURCE.
    internal static IEnumerable<string> RoleDisksOf(Snapshot snapshot) =>
        snapshot
            .Facts.Volumes.Concat(snapshot.Facts.FileSystems.Select(one => one.Volume))
            .Where(id => id.Contains('/'));
}
