using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Contracts.ReplicatedDisks;

public enum DiskHealth
{
    Healthy,

    /// <summary>It is usable, but not redundant.</summary>
    Degraded,

    /// <summary>No node that is up has a current copy.</summary>
    Unavailable,
}

public sealed record ReplicatedDiskList(IReadOnlyList<ReplicatedDisk> Disks);

/// <summary>A disk that DRBD mirrors between two nodes.</summary>
/// <param name="Device">The device to declare in a disk resource or a shared volume.</param>
/// <param name="Role">The role that declares it.</param>
/// <param name="Owner">The node that runs that role.</param>
/// <param name="Problems">Why it is not healthy, with the next steps.</param>
/// <param name="DifferingBytes">What the last comparison found, unless it was repaired.</param>
/// <param name="ResyncPause">Why the resync was paused, if it was.</param>
/// <param name="ResyncRate">The most bytes per second for a resync or a comparison; null for 100 MiB.</param>
public sealed record ReplicatedDisk(
    string Name,
    string Device,
    int Port,
    DiskHealth Health,
    string? Role,
    string? Owner,
    IReadOnlyList<ReplicatedDiskCopy> Copies,
    IReadOnlyList<string> Problems,
    DateTimeOffset? VerifiedAt,
    DateTimeOffset? VerifyDue,
    long DifferingBytes,
    ResyncPauseCause? ResyncPause = null,
    long? ResyncRate = null
);

/// <param name="PromotionLoss">What a forced promotion may lose; null for a current copy.</param>
/// <param name="Activity">Null in the cluster's status, or if the node does not answer or run the copy.</param>
public sealed record ReplicatedDiskCopy(
    string Node,
    string Device,
    string? Metadata,
    string Address,
    ReplicaState State,
    string? PromotionLoss,
    DiskActivity? Activity = null
);

/// <summary>What DRBD reports on one node.</summary>
/// <param name="Bytes">The usable size.</param>
/// <param name="Percent">The progress of a resync or a comparison.</param>
public sealed record DiskActivity(
    bool IsPrimary,
    DrbdLink Link,
    DrbdDisk Disk,
    bool IsSuspended,
    long Bytes,
    long OutOfSyncBytes,
    double? Percent
);
