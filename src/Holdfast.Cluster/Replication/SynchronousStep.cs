using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Replication;

/// <summary>What a primary does next about its synchronous standbys.</summary>
public abstract record SynchronousStep
{
    /// <summary>The setting and the record are as they should be.</summary>
    public sealed record Settled : SynchronousStep;

    /// <summary>Set <c>synchronous_standby_names</c> to these, which include every present name.</summary>
    public sealed record Widen(ImmutableArray<NodeName> Names) : SynchronousStep;

    /// <summary>Sample again soon, and pass this step to the next call.</summary>
    /// <param name="Names">The new standbys.</param>
    /// <param name="Lsn">What they must flush; null while the setting is not yet in effect.</param>
    public sealed record Wait(ImmutableArray<NodeName> Names, long? Lsn) : SynchronousStep;

    /// <summary>
    /// Write the record, even if it is unchanged, and set the names only if that write is known to have succeeded. The
    /// write also defeats any earlier one whose outcome is unknown, which could otherwise record a standby after its
    /// name was removed.
    /// </summary>
    public sealed record Commit(ReplicationRecord Record, ImmutableArray<NodeName> Names) : SynchronousStep;
}

/// <summary>What a primary's server shows.</summary>
/// <param name="Names">The standbys in the <c>synchronous_standby_names</c> that is in effect.</param>
/// <param name="FlushLsn">The end of its flushed WAL, read after the other two.</param>
public sealed record PrimarySample(ImmutableArray<NodeName> Names, ImmutableArray<StandbyLink> Links, long FlushLsn);

/// <summary>A member other than the primary.</summary>
/// <param name="CopyId">Its copy; null while it is down or has none.</param>
/// <param name="IsLeaving">Whether it waits to be replaced, because it is drained, removed, unfit or about to restart.</param>
public sealed record StandbyMember(NodeName Node, string? CopyId, bool IsLeaving = false);
