namespace Holdfast.Sync.Model;

/// <summary>An endpoint's identity and permissions: the answer to Test Connection.</summary>
public sealed record EndpointDescription
{
    /// <summary>Gets which optional settings the endpoint's program understands.</summary>
    /// <value>
    /// Revision 1 can stay on one file system and limit the size of kept versions. Revision 2 can look up accounts and
    /// restrict its root.
    /// </value>
    public int Revision { get; init; } = 2;

    public required string HostName { get; init; }

    /// <summary>Gets an ID of the machine that survives reboots, such as a digest of /etc/machine-id.</summary>
    public required string MachineId { get; init; }

    /// <summary>Gets the root's absolute path with symlinks resolved, as printable text.</summary>
    public required string Root { get; init; }

    /// <summary>Gets the mount point of the file system that holds the root, or would hold it.</summary>
    public required string MountPoint { get; init; }

    /// <summary>
    /// Gets the identities (boot ID, device and inode) of the root, if it exists, and of its existing ancestors, nearest
    /// first. Overlapping roots are recognized by them.
    /// </summary>
    public required IReadOnlyList<string> Lineage { get; init; }

    /// <summary>Gets the name of the account that accesses the files.</summary>
    public required string Account { get; init; }

    public required bool Exists { get; init; }

    /// <summary>Gets whether the root is a regular file, and so cannot be opened.</summary>
    public bool IsFile { get; init; }

    /// <summary>Gets the IDs of the syncs without a name that have an index of this very directory, not of a copy.</summary>
    public IReadOnlyList<string> Histories { get; init; } = [];

    /// <summary>Gets the replica of each of the <see cref="Histories"/>. Release 448f6733 sends none.</summary>
    public IReadOnlyList<ReplicaId> HistoryReplicas { get; init; } = [];

    /// <summary>
    /// Gets a number that identifies the root's file system, also after a reboot or a failover. A clone has the same
    /// one. It is 0 unless the file system is a POSIX one on a local disk.
    /// </summary>
    public long DiskId { get; init; }

    /// <summary>Gets the root's owner, mode and attributes, if it can be read.</summary>
    public EntryMetadata? RootMetadata { get; init; }

    public required bool CanRead { get; init; }

    /// <summary>Gets whether the account can write in the root, or create it if it is missing.</summary>
    public required bool CanWrite { get; init; }

    /// <summary>Gets whether the account can give files to other owners.</summary>
    public bool CanSetOwner { get; init; }

    /// <summary>Gets the file system's type, such as <c>ext4</c> or <c>cifs</c>.</summary>
    public string FileSystem { get; init; } = "";

    public long FreeBytes { get; init; }

    /// <summary>Gets why files cannot be locked here. Only an endpoint that is under test checks that.</summary>
    public string? LockProblem { get; init; }

    /// <summary>Gets why the account cannot open the sync's state. Only an endpoint under test checks that.</summary>
    public string? StateProblem { get; init; }
}
