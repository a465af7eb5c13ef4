using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Everything that <see cref="VolumePlanner"/> decides on.</summary>
internal sealed record VolumeFacts(ClusterLayout Cluster, LayoutVolume Volume, RoleSummary Role, VolumeOptions Options)
{
    public bool IsClusterStopped { get; init; }

    /// <summary>Gets the dependent roles that are set to online.</summary>
    public IReadOnlyList<RoleSummary> Dependents { get; init; } = [];

    /// <summary>Gets the disk as the manifest records it.</summary>
    public DiskFacts? Recorded { get; init; }

    /// <summary>Gets the disk that the volume had at the time of the manifest, even if it now declares another.</summary>
    public DiskFacts? Former { get; init; }

    /// <summary>Gets the device that a rebuild replaces, whose snapshots are expected.</summary>
    public string? LostDevice { get; init; }

    /// <summary>Gets whether a rebuild only creates its file system. The snapshot is then the manifest.</summary>
    public bool IsCreatedEmpty { get; init; }

    /// <summary>Gets why a rebuild cannot create the replicated disk.</summary>
    public string? CreationProblem { get; init; }

    /// <summary>Gets the declared device, if a node found it.</summary>
    public DiskFacts? Declared { get; init; }

    /// <summary>Gets the disk to write, as each possible owner that has it sees it.</summary>
    public IReadOnlyList<(string Node, DiskFacts Disk)> Targets { get; init; } = [];

    /// <summary>Gets why the other possible owners cannot use the disk or the vault.</summary>
    public IReadOnlyList<string> NodeProblems { get; init; } = [];

    public Snapshot? Snapshot { get; init; }

    public IReadOnlyList<string> SnapshotWarnings { get; init; } = [];

    public SnapshotContent? Content { get; init; }

    /// <summary>Gets how the nodes reach the snapshot; null if none does.</summary>
    public JobVault? NodeVault { get; init; }

    /// <summary>Gets this disk in the role's unfinished write-back.</summary>
    public WriteBackDisk? Held => Role.WriteBack?.Find(Volume.Resource);

    public WriteBackOrder? Unfinished => Held?.Order;

    /// <summary>Gets whether the snapshot is a safety copy of this disk.</summary>
    public bool IsUndo => Snapshot is not null && SafetyCopies.IsOf(Snapshot, Volume.Id);

    /// <summary>Gets whether an undo brings back a disk that the role cannot mount.</summary>
    public bool RestoresUnusableDisk =>
        IsUndo && (Snapshot!.HasTag(SafetyCopies.NoFileSystemTag) || HasOtherUuid || HasForeignUuid);

    /// <summary>Gets whether the snapshot is an image of another file system than the declaration names.</summary>
    public bool HasOtherUuid =>
        Content?.ImageUuid is { } uuid
        && Source.Uuid is { } declared
        && !uuid.Equals(declared, StringComparison.OrdinalIgnoreCase);

    /// <summary>Gets the mount points of the role's disks, by volume ID.</summary>
    public IReadOnlyDictionary<string, string> RoleDisks =>
        Cluster.Volumes.Where(other => other.Role == Volume.Role).ToDictionary(other => other.Id, other => other.Path);

    public DiskSource Source => DiskSource.Parse(Volume.Device);

    /// <summary>Gets the volume's UUID. What the disk says counts last, unless the role has it mounted.</summary>
    public string? Uuid =>
        Source.Uuid
        ?? Unfinished?.Uuid
        ?? (IsMounted ? Declared?.Uuid : null)
        ?? Recorded?.Uuid
        ?? Volume.ExpectedUuid
        ?? Declared?.Uuid;

    private bool HasForeignUuid => Volume.ForeignUuid is { } foreign && Content?.ImageUuid == foreign;

    private bool IsMounted =>
        Role.Resources.Any(resource => resource.Name == Volume.Resource && resource.State == "online");
}

/// <summary>The user's choices; each is null or false if it was not given.</summary>
internal sealed record VolumeOptions(
    string? Snapshot = null,
    string? Device = null,
    string? FileSystem = null,
    bool Overwrite = false,
    bool NoSafetyCopy = false,
    bool AllowMixedTimes = false,
    bool OwnershipByName = false,
    string? Undo = null
);
