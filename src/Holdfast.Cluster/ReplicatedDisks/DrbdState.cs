namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>What one node's kernel reports about a DRBD device, at one instant.</summary>
public sealed record DrbdState(DrbdLink Link, DrbdDisk Disk, DrbdDisk PeerDisk)
{
    public bool IsPrimary { get; init; }

    public bool IsPeerPrimary { get; init; }

    /// <summary>Gets whether I/O is frozen, because the primary has lost its peer.</summary>
    public bool IsSuspended { get; init; }

    public long OutOfSyncBytes { get; init; }

    /// <summary>Gets the progress of a resync or a comparison.</summary>
    public double? Percent { get; init; }

    public bool IsConnected => Link >= DrbdLink.Connected;

    /// <summary>Gets whether every write reaches two complete copies.</summary>
    public bool IsMirrored =>
        this
            is { Link: DrbdLink.Connected or DrbdLink.Verifying, Disk: DrbdDisk.UpToDate, PeerDisk: DrbdDisk.UpToDate };

    public bool HasData => Disk == DrbdDisk.UpToDate || PeerDisk == DrbdDisk.UpToDate;
}
