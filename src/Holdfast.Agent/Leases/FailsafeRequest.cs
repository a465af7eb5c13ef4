namespace Holdfast.Agent.Leases;

/// <summary>What one node asks of another. The numbers are sent over the network; never reuse one.</summary>
internal enum FailsafeRequestKind
{
    /// <summary>Tests the path.</summary>
    Ping = 0,

    /// <summary>Asks for a promise not to end the sender's lease (leases rule 21).</summary>
    Promise = 1,

    /// <summary>Asks whether the sender may replace its lease from another boot (leases rule 25).</summary>
    Replace = 2,

    /// <summary>Asks whether the node reaches the store. An older build answers without saying.</summary>
    Quorum = 3,
}

/// <summary>A request between nodes that needs no cluster store.</summary>
internal sealed record FailsafeRequest(FailsafeRequestKind Kind)
{
    /// <summary>Gets the digest of the store and the incarnations that the sender knows, for a promise.</summary>
    public string Roster { get; init; } = "";

    /// <summary>Gets the incarnation that asks for a promise; 0 from an older build.</summary>
    public long Incarnation { get; init; }

    /// <summary>Gets the revision of the lease to replace.</summary>
    public long Revision { get; init; }

    /// <summary>Gets the duration plus margin of the lease to replace.</summary>
    public TimeSpan Silence { get; init; }
}
