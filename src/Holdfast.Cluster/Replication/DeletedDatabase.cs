using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// Where a deleted role left its data: key <c>deleted-databases/{role}</c>. A new role of that name reuses those
/// directories, and only the last primary's is sure to hold every commit.
/// </summary>
/// <param name="Directories">The data directory of each member, by node name.</param>
public sealed record DeletedDatabase(NodeName Primary, ImmutableSortedDictionary<string, string> Directories);
