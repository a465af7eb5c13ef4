using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// Where a deleted role left its data: key <c>deleted-databases/{role}</c>. A new role of that name reuses those
/// directories, and only the last primary's is sure to hold every commit.
/// </summary>
/// <param name="Directories">The data directory of each member, by node name.</param>
public sealed record DeletedDatabase(NodeName Primary, ImmutableSortedDictionary<string, string> Directories)
{
    public const int RetirementFormat = 5;

    /// <summary>Gets which copies are current; null if the role was deleted under an earlier format.</summary>
    [SinceFormat(RetirementFormat)]
    public Retirement? Retirement { get; init; }

    /// <summary>Returns where the latest commits are, such as <c>/srv/orders on node c</c>.</summary>
    public string DescribeLatest() => $"{Directories.GetValueOrDefault(Primary.Value)} on node {Primary}";
}
