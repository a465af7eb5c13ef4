using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Replication;

/// <summary>How the database of a deleted role ended (ADR 172).</summary>
/// <param name="End">A position that every copy with all acknowledged commits has reached.</param>
/// <param name="Current">The copies that had all of them. Any other copy may be outdated.</param>
/// <param name="Retired">The members that had left this role, or belonged to an earlier role of its name.</param>
/// <param name="LastTimeline">The highest timeline that any role of this name has claimed.</param>
public sealed record Retirement(
    string SystemId,
    WalPosition End,
    ImmutableArray<DataCopy> Current,
    ImmutableArray<MemberLocation> Retired,
    int LastTimeline
);

/// <summary>The data directory of a member or a former member.</summary>
public sealed record MemberLocation(NodeName Node, string Path);
