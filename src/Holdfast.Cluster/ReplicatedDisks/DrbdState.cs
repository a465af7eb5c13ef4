namespace Holdfast.Cluster.ReplicatedDisks;

/// <summary>What one node's kernel reports about a DRBD device, at one instant.</summary>
public sealed record DrbdState(DrbdLink Link, DrbdDisk Disk, DrbdDisk PeerDisk)
{
    public bool IsPrimary { get; init; }

    public bool IsPeerPrimary { get; init; }

    /// <summary>Gets whether I/O is frozen, because the primary has lost its peer.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>Gets whether requests of the file system have begun and not completed.</summary>
    public bool HasPendingIo { get; init; }

    /// <summary>Gets whether this node keeps a resync from copying.</summary>
    public bool IsResyncHeld { get; init; }

    /// <summary>Gets whether the device is set up as a resync's source, which a read error does not detach.</summary>
    public bool PassesErrors { get; init; }

    public long Bytes { get; init; }

    public long OutOfSyncBytes { get; init; }

    public bool IsAllMarked => Bytes > 0 && OutOfSyncBytes >= Bytes;

    /// <summary>Gets the progress of a resync or a comparison.</summary>
    public double? Percent { get; init; }

    public bool IsConnected => Link >= DrbdLink.Connected;

    /// <summary>Gets whether every write reaches two complete copies.</summary>
    public bool IsMirrored =>
        this
            is { Link: DrbdLink.Connected or DrbdLink.Verifying, Disk: DrbdDisk.UpToDate, PeerDisk: DrbdDisk.UpToDate };

    public bool HasData => Disk == DrbdDisk.UpToDate || PeerDisk == DrbdDisk.UpToDate;
}
