namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>DRBD's disk states. <see cref="Unknown"/> also stands for the transient ones.</summary>
public enum DrbdDisk
{
    Unknown,
    Diskless,
    Inconsistent,
    Outdated,
    Consistent,
    UpToDate,
}
