using System.Globalization;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Leases;

/// <summary>Names one incarnation of a node in the vault locks of its commands (ADR 163).</summary>
/// <param name="Cluster">The cluster's ID.</param>
public sealed record LeaseName(string Cluster, NodeName Node, long Incarnation)
{
    /// <summary>The longest time for which a command may delete without asking its agent again.</summary>
    public static readonly TimeSpan LongestGrant = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long to wait after a lease was seen to be over. A node that shuts down ends its lease early, while a grant
    /// may still run. The rest covers the clocks' rates.
    /// </summary>
    public static readonly TimeSpan GrantWait = LongestGrant * 1.5;

    public static LeaseName? Parse(string text) =>
        text.Split('/') is [var cluster, var node, var number]
        && EntityName.IsValid(node)
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var incarnation)
            ? new(cluster, new(node), incarnation)
            : null;

    /// <param name="lease">The node's lease in the store. Without one, nothing is known.</param>
    public bool IsOver(LeaseRecord? lease) =>
        lease is not null
        && (lease.Incarnation > Incarnation || (lease.Incarnation == Incarnation && lease.State == LeaseState.Ended));

    public override string ToString() => FormattableString.Invariant($"{Cluster}/{Node}/{Incarnation}");
}
