namespace Holdfast.Vault.Snapshots;

/// <summary>What the cluster of this machine knows about snapshots, and the vault does not.</summary>
/// <param name="Selector">Has the cluster's ID, its predecessors and its forks.</param>
/// <param name="Node">This machine's name in the cluster.</param>
/// <param name="Volumes">The disks of its roles, as <c>ROLE/RESOURCE</c>, and their mount points.</param>
public sealed record LocalCluster(
    SnapshotSelector Selector,
    string Node,
    IReadOnlyList<string> Nodes,
    IReadOnlyList<(string Id, string Path)> Volumes
)
{
    /// <summary>Whether this cluster made a snapshot, or a command on one of its nodes.</summary>
    public bool Made(Snapshot snapshot) =>
        snapshot.Facts.Cluster is null
            ? Nodes.Contains(SnapshotMachine.NameOf(snapshot))
            : !Selector.IsOfOtherCluster(snapshot);

    /// <summary>Returns the role's disk from which a snapshot has a directory, or null.</summary>
    /// <param name="directory">Empty for all of the snapshot.</param>
    public string? VolumeOf(Snapshot snapshot, string directory)
    {
        var paths = directory.Length > 0 ? [directory] : snapshot.Paths;
        var volume = Volumes
            .Where(one =>
                one.Path.Length > 0
                && paths.All(path => $"{path}/".StartsWith($"{one.Path}/", StringComparison.Ordinal))
            )
            .OrderByDescending(one => one.Path.Length)
            .Select(one => one.Id)
            .FirstOrDefault();

        // A job records the disks that it read. A command records none.
        var isRead = snapshot.Facts.Cluster is null || SnapshotMachine.RoleDisksOf(snapshot).Contains(volume);
        return isRead && Made(snapshot) ? volume : null;
    }
}
