using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Trust;

/// <summary>
/// The order in which a cluster goes from one certificate authority to another: at every moment each node trusts whoever signed what any other one shows. So the new one signs only when everybody
/// trusts it, and the old one is trusted until everybody has a certificate of the new one. Where it stands is told from what nodes said of themselves, so it may be interrupted anywhere.
/// </summary>
public static class AuthorityChange
{
    /// <summary>What the leases of a cluster with one voter must outlive: its member of etcd, stopped and started again.</summary>
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(5);

    /// <summary>The next step; null when no authority is being replaced.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="storeLeader">The node whose member leads etcd, which is restarted last; null when none does, or it is not known.</param>
    /// <exception cref="HoldfastException">What <see cref="RequireSpare"/> refuses.</exception>
    public static AuthorityStep? Next(ClusterView view, NodeName? storeLeader)
    {
        if (view.Authority?.Value is not { } record) return null;
        var nodes = NodesOf(view);
        if (nodes.FirstOrDefault(node => node.Name == record.Restarting && !HasMember(view, record, node)) is { } begun) return IsUp(view, begun.Name) ? new AuthorityStep.Member(begun.Name) : Wait([begun]);

        // Members first: they can go on while others, client machines perhaps, are away.
        var members = nodes.Where(node => IsUp(view, node.Name) && !HasMember(view, record, node) && TrustOf(view, node)?.Agent == record.Trust())
            .Select(node => node.Name).OrderBy(node => node == storeLeader).ThenBy(node => node).ToList();
        if (members.Count > 0)
        {
            RequireSpare(view, members[0]);
            return new AuthorityStep.Member(members[0]);
        }

        // In the end only voters are waited for: a member of etcd that was off begins with the authorities that it knew, and somebody has to restart it. Whoever else is away follows by itself.
        var isLast = record is { Next: null, Former: null };
        var behind = nodes.Where(node => (node.Voter || !isLast) && !Trusts(view, record, node)).ToList();
        if (behind.Count > 0) return Wait(behind);
        if (record.Next is { } next) return new AuthorityStep.Advance(record with { Present = next, Next = null, Former = record.Present, Restarting = null });
        if (record.Former is not { } former) return null;
        behind = [.. nodes.Where(node => TrustOf(view, node)?.SignedBy != record.Present.Fingerprint)];
        return behind.Count > 0 ? Wait(behind) : new AuthorityStep.Advance(record with { Former = null, Restarting = null, Replaced = [.. record.Replaced, former.Fingerprint] });
    }

    /// <summary>
    /// Whether a replacement was begun that is not over: some voter still trusts others than the cluster does. One that has just joined and has not said whom it trusts keeps nothing open, because it began
    /// with those of today.
    /// </summary>
    public static bool IsUnderWay(ClusterView view) => view.Authority?.Value is { } record && (record is not { Next: null, Former: null }
        || NodesOf(view).Any(node => node.Voter && TrustOf(view, node) is { } said && (said.Agent != record.Trust() || (said.Member is { } member && member != record.Trust()))));

    /// <summary>The nodes that do not trust just those whom the cluster does, or have a certificate of another one than signs now.</summary>
    public static ImmutableArray<NodeName> Behind(ClusterView view) => view.Authority?.Value is not { } record ? []
        : [.. NodesOf(view).Where(node => !Trusts(view, record, node) || TrustOf(view, node)?.SignedBy != record.Present.Fingerprint).Select(node => node.Name)];

    /// <summary>Refuses to have a node's member of etcd restarted when a role could be lost by it.</summary>
    /// <exception cref="HoldfastException">Codes <c>authority.node-down</c>, <c>authority.quorum</c>.</exception>
    public static void RequireSpare(ClusterView view, NodeName node)
    {
        var quorum = StoreQuorum.Of(view, node);
        if (quorum.Holds) return;
        if (NodesOf(view).Where(other => other.Voter && !IsUp(view, other.Name)).Select(other => other.Name).ToList() is { Count: > 0 } down)
            throw new HoldfastException(ErrorKind.Conflict, "authority.node-down", $"{string.Join(", ", down)} {(down.Count == 1 ? "is" : "are")} down, so the etcd member on {node} cannot be restarted: without it {quorum}",
                $"Bring {string.Join(", ", down)} back online, or evict permanently failed nodes ('holdfast node evict'), then run the command again. The cluster keeps running in the meantime.");
        if (quorum.Voters > 1)
            throw new HoldfastException(ErrorKind.Conflict, "authority.quorum", $"The etcd member on {node} cannot be restarted: without it {quorum}", "Join a third node or a witness ('holdfast node join --witness'), then run the command again. The cluster keeps running in the meantime.");
        if (view.Leases.TryGetValue(node, out var lease) && lease.Value.Duration < RestartTime)
            throw new HoldfastException(ErrorKind.Conflict, "authority.quorum", $"{node} is the only voter, and its lease of {lease.Value.Duration.TotalMilliseconds:0} ms would expire while its etcd member restarts.", $"Run 'holdfast cluster profile {TimingProfile.Wan.Name}', then repeat this command. You can change the profile back afterwards.");
    }

    private static AuthorityStep.Wait Wait(IEnumerable<NodeRecord> nodes) => new([.. nodes.Select(node => node.Name)]);

    private static List<NodeRecord> NodesOf(ClusterView view) => [.. view.Nodes.Values.Select(node => node.Value).Where(node => node.Intent != NodeIntent.Evicted)];

    private static NodeTrust? TrustOf(ClusterView view, NodeRecord node) => view.Trusts.TryGetValue(node.Name, out var said) ? said.Value : null;

    private static bool Trusts(ClusterView view, AuthorityRecord record, NodeRecord node) => TrustOf(view, node)?.Agent == record.Trust() && HasMember(view, record, node);

    private static bool HasMember(ClusterView view, AuthorityRecord record, NodeRecord node) => !node.Voter || TrustOf(view, node)?.Member == record.Trust();

    private static bool IsUp(ClusterView view, NodeName node) => view.Leases.TryGetValue(node, out var lease) && lease.Value.State != LeaseState.Ended;
}
