using System.Collections.Immutable;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Simulation.ReplicatedDisks;

/// <summary>One node's DRBD device: what is on its disk, and what its kernel knows.</summary>
internal sealed class ModelDevice
{
    /// <summary>Gets or sets the numbered writes on the disk.</summary>
    public ImmutableHashSet<int> Data { get; set; } = [];

    /// <summary>Gets or sets whether it has started a data generation since it last agreed with its peer.</summary>
    public bool IsAhead { get; set; }

    /// <summary>Gets or sets the writes that it lost unknown to DRBD. Only a full resync copies them.</summary>
    public ImmutableHashSet<int> Hidden { get; set; } = [];

    public bool IsBlank { get; set; }

    /// <summary>Gets or sets whether its metadata has no data generation.</summary>
    public bool HasForgotten { get; set; }

    /// <summary>Gets or sets whether its bitmap marks every block, as it does after its metadata was moved.</summary>
    public bool IsAllMarked { get; set; }

    /// <summary>Gets what Holdfast reads from it. Each write is a transaction, and at most one is in flight.</summary>
    public CopyEvidence Evidence =>
        new(
            IsBlank ? null : "data",
            IsBlank ? null : new(Math.Max(0, Data.Count - 1), Data.Count),
            !IsInconsistent,
            IsAhead
        )
        {
            HasForgotten = HasForgotten,
        };

    public bool IsInconsistent { get; set; }

    /// <summary>Gets or sets whether the metadata says that it was primary when it stopped.</summary>
    public bool CrashedAsPrimary { get; set; }

    public bool IsBroken { get; set; }

    public bool Discards { get; set; }

    /// <summary>Gets or sets the write that is on this disk only, and frozen.</summary>
    public int? Pending { get; set; }

    public DrbdState? State { get; set; }

    public bool IsAttached => State is { Disk: not DrbdDisk.Diskless };
}
