using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>Plans <c>recover nodes</c>. Pure.</summary>
internal static class NodesPlanner
{
    public const string Scenario = "nodes";

    /// <summary>The voter that creates the new store; absent if the cluster has quorum.</summary>
    public const string SurvivorParameter = "survivor";

    private const double QuorumSeconds = 60;

    public static RecoveryPlan Plan(GuestFacts facts)
    {
        var plan = GuestPlanner.Plan(facts, Scenario, "Recover the lost nodes");
        plan = plan with { Warnings = [.. WarningsOf(facts), .. plan.Warnings] };
        var voters = facts.Nodes.Where(one => one.Node.Voter).ToList();
        var surviving = voters.Where(one => one.Presence == Presence.Answers).Select(one => one.Node).ToList();
        if (facts.Nodes.All(one => one.Presence != Presence.Answers) || (voters.Count > 0 && surviving.Count == 0))
            return plan with
            {
                Blockers = [.. plan.Blockers, "No voter responds. If all are lost, use 'holdfast recover site'."],
            };
        if (voters.Count == 0 || surviving.Count > voters.Count / 2)
            return plan;

        // A member first, because a witness runs no management service.
        var survivor = surviving.OrderBy(node => node.Kind).First();
        var evicted = voters.Select(one => one.Node).Where(node => node != survivor).ToList();
        return plan with
        {
            Overwrites =
            [
                $"The cluster store is recreated from the copy on {survivor.Name}, whose roles restart. The other voters ("
                    + $"{string.Join(", ", evicted.Select(node => node.Name))}) are evicted, and changes that only they had are lost.",
                .. plan.Overwrites,
            ],
            Warnings =
            [
                .. plan.Warnings,
                .. surviving
                    .Intersect(evicted)
                    .Select(node =>
                        $"Node {node.Name} still runs. Afterwards, move its state directory aside and join it again."
                    ),
            ],
            Blockers =
            [
                .. plan.Blockers,
                .. from one in voters.Except(facts.Chosen)
                where one.Presence == Presence.AddressTaken
                select $"A machine responds at {one.Node.Address}. Start Holdfast on node {one.Node.Name}, or power it off.",
            ],
            EstimatedSeconds = plan.EstimatedSeconds + QuorumSeconds,
            Parameters = plan.Parameters.Append(new(SurvivorParameter, survivor.Name)).ToDictionary(),
        };
    }

    private static IEnumerable<string> WarningsOf(GuestFacts facts)
    {
        yield return "By starting, you confirm that the lost nodes are powered off. The cluster then takes over their disks.";
        var paths = facts
            .Cluster.Volumes.Where(volume => DiskSource.Parse(volume.Device) is not DiskSource.Iscsi)
            .Select(volume => volume.Id)
            .ToList();
        if (paths.Count > 0)
            yield return $"The virtual machines reach only network storage. If these disks are not on iSCSI, only the remaining nodes can run their roles: {string.Join(", ", paths)}.";
    }
}
