using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>What the failure of a primary or of its synchronous standbys would mean, for <c>role explain</c>.</summary>
internal static class ReplicationExplainer
{
    public static IEnumerable<string> Failures(ClusterView view, Observations seen, RoleState role, NodeName owner)
    {
        var (name, spec) = (role.Name, role.Spec.Replication!);
        var next = RoleRequests
            .Candidates(view, seen, role, LeaseJudgement.Of(view, seen), ChangeKind.NodeLost)
            .FirstOrDefault(one => one.Eligible && one.Node != owner);
        yield return next switch
        {
            null => $"If {owner} fails, the role waits for it: no standby can be promoted automatically.",
            { Replica: { Tier: ReplicaTier.Lossy } replica } =>
                $"If {owner} fails, {next.Node} takes over ({replica.Note}).",
            _ => $"If {owner} fails, {next.Node} takes over with every acknowledged commit.",
        };
        if (view.PrimaryReportOf(name) is not { } primary)
            yield break;
        if (primary.WritesBlocked)
        {
            yield return "Writes are blocked until a synchronous standby is connected.";
            yield break;
        }

        if (view.ReplicationOf(name)!.Synchronous is not [var only])
            yield break;

        var replacement = role
            .Spec.PossibleOwners.Where(node => node != only.Node && view.CouldBeSynchronous(name, node))
            .Select(node => (NodeName?)node)
            .MinBy(node => view.StreamingLag(name, node!.Value));
        var lost = $"If the synchronous standby {only.Node} fails";
        yield return replacement is not null
            ? $"{lost}, {replacement} replaces it. If {owner} also fails before then, the role waits for one of the two."
        : spec.BlocksWithoutStandby ? $"{lost}, writes block until a standby has caught up (on-standby-loss: block)."
        : $"{lost}, {owner} commits alone, without automatic failover (on-standby-loss: continue).";
    }
}
