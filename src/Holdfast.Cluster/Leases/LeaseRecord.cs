using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Leases;

/// <summary>What stands between a node's incarnation and its end.</summary>
public enum LeaseState
{
    /// <summary>Renewed by its node; ends by itself.</summary>
    Live,

    /// <summary>Condemned: its node can no longer renew it, and it is ended after its duration and margin (leases rule 5).</summary>
    Closing,

    /// <summary>Over. The incarnation owns nothing any more. The record stays as a tombstone (leases rule 9).</summary>
    Ended,
}

/// <summary>A node's right to own roles, as the store holds it: key <c>leases/{node}</c>.</summary>
public sealed record LeaseRecord
{
    /// <summary>Gets the node.</summary>
    public required NodeName Node { get; init; }

    /// <summary>Gets the incarnation; ordered and never reused, also after evict and rejoin (leases rule 6).</summary>
    public required long Incarnation { get; init; }

    /// <summary>Gets the attempt that wrote this record, so that its sender knows which sending time to count from (leases rule 1).</summary>
    public required string Nonce { get; init; }

    /// <summary>Gets how long the lease lives from before the sending of that attempt. Observers wait this and <see cref="Margin"/> (leases rule 2).</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Gets what observers add: clock rate error and the time it takes to kill (leases rule 3).</summary>
    public required TimeSpan Margin { get; init; }

    /// <summary>Gets the state.</summary>
    public required LeaseState State { get; init; }

    /// <summary>Gets the kernel's boot id of the machine that holds it (leases rule 7).</summary>
    public required string BootId { get; init; }

    /// <summary>Gets the mark of this node's copy of the store, so that the others know how far it had come; 0 for a node that has none. While its copy is not proven, the mark that it told before.</summary>
    public long CopyMark { get; init; }

    /// <summary>Gets whether an ended lease was ended by its own node after its leash had verified that nothing is left.</summary>
    public bool EndedClean { get; init; }

    /// <summary>Gets whether the machine is known to be off, by an operator's word or by <see cref="PowerCut"/>; only meaningful when ended unclean.</summary>
    public bool ConfirmedDown { get; init; }

    /// <summary>Gets the last attempt to switch the machine off; null when there was none.</summary>
    public PowerCut? PowerCut { get; init; }

    /// <summary>
    /// Gets the only nodes that may end this lease, separated by commas. Their promises extend it (leases rule 20).
    /// Null when any node may end it and only the store extends it.
    /// </summary>
    [SinceFormat(2)]
    public string? Promisers { get; init; }

    /// <summary>
    /// Gets the newest revision of any role that the node knew when it chose which disks stay mounted during a
    /// suspension (leases rule 27); 0 when none do.
    /// </summary>
    [SinceFormat(2)]
    public long RolesRevision { get; init; }

    /// <summary>Returns <see cref="Promisers"/> as names.</summary>
    public IEnumerable<NodeName> PromiserNames() =>
        (Promisers ?? "").Split(',').Where(name => EntityName.IsValid(name)).Select(name => new NodeName(name));

    /// <summary>Whether nothing happened since an earlier record of this lease but that its node, alive then and now, renewed it.</summary>
    public bool IsRenewalOf(LeaseRecord earlier) => earlier.State == LeaseState.Live && this with { Nonce = earlier.Nonce, CopyMark = earlier.CopyMark } == earlier;
}
