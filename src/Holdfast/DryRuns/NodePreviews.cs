using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that drain, fence or remove a node.</summary>
internal static class NodePreviews
{
    public static async Task<string[]> DrainAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);
        var node = Find(cluster, name);
        return
        [
            $"Would drain {Describe(node)}.",
            .. Moves(await agent.CallAsync(NodesApi.CanReboot.At(node.Name), stop)),
            .. DiskNotes.ForDrain(cluster.ReplicatedDisks ?? [], node.Name),
            .. DryRun.List("It now runs", node.Roles),
        ];
    }

    public static async Task<string[]> UpgradeAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var node = Find(await agent.CallAsync(ClusterApi.Get, stop), name);
        var build = (await agent.CallAsync(UpgradeApi.Get, stop)).Nodes.FirstOrDefault(one => one.Node == node.Name);
        if (build?.Installed is null)
            return [$"The installed version of {Describe(node)} is unknown."];
        if (build.Agent == build.Installed && build.Leash == build.Installed)
            return [$"Node {node.Name} already runs the installed version, {build.Installed}."];
        var reboot = await agent.CallAsync(NodesApi.CanReboot.At(node.Name), stop);
        return
        [
            $"Would drain {Describe(node)} and upgrade it from {build.Agent} to {build.Installed}.",
            .. Moves(reboot),
            .. reboot.Reasons,
        ];
    }

    public static async Task<string[]> EvictAsync(NodeApiClient agent, string name, CancellationToken stop) =>
        Evict(await agent.CallAsync(ClusterApi.Get, stop), name, isUrgent: false);

    public static async Task<string[]> RevokeAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);
        ClusterPreviews.RequireSharedStore(cluster);
        return
        [
            .. Evict(cluster, name, isUrgent: true),
            "Would rotate the cluster key and re-encrypt all secrets.",
            "Would replace Holdfast's passwords in replicated databases. Clients of holdfast_admin need the new one.",
        ];
    }

    public static async Task<string[]> ConfirmDownAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);

        // An evicted node is no longer listed, but the roles that it owned can still wait for this confirmation.
        var normalized = NodeName.Normalize(name);
        var roles = cluster.Roles.Where(role => role.Owner == normalized).Select(role => role.Name).ToList();
        var isEvicted = roles.Count > 0 && cluster.Nodes.All(node => node.Name != normalized);
        if (!isEvicted && Find(cluster, name).State != "down")
            throw new HoldfastException(
                ErrorKind.Conflict,
                "node.still-up",
                $"The lease of node {name} has not ended: it may still be running.",
                "Confirm only a machine that is down."
            );
        return
        [
            $"Would record that node {name} is powered off.",
            .. DryRun.List("Other nodes could then take over", roles),
        ];
    }

    public static NodeStatus Find(ClusterStatus cluster, string name) =>
        cluster.Nodes.FirstOrDefault(node => node.Name == NodeName.Normalize(name))
        ?? throw NearestName.NotFound("node", name, cluster.Nodes.Select(node => node.Name));

    private static string[] Evict(ClusterStatus cluster, string name, bool isUrgent)
    {
        var node = Find(cluster, name);
        if (node.Name == cluster.AnsweredBy)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "node.self",
                $"Node {name} cannot evict itself.",
                "Run the command on another node."
            );
        var voters = cluster.Nodes.Where(other => other.Voter && other.Name != node.Name);
        var naming = cluster.Roles.Where(role => role.PossibleOwners?.Contains(node.Name) == true);
        return
        [
            $"Would evict {Describe(node)}.",
            .. DryRun.List("Roles that would lose this node", node.Roles),
            .. DryRun.List("Roles and jobs that name it as a possible owner", naming.Select(role => role.Name)),
            .. DiskNotes.ForEviction(cluster.ReplicatedDisks ?? [], node.Name),
            .. DryRun.List("Remaining voters", voters.Select(voter => $"{voter.Name} ({voter.State})")),
            .. Vote(cluster, node, isUrgent),
        ];
    }

    private static string[] Vote(ClusterStatus cluster, NodeStatus node, bool isUrgent)
    {
        if (!node.Voter || cluster.Quorum is not { } votes)
            return [];
        var works = node is { State: not "down", VoterProblem: null };
        var rest = new StoreQuorum(votes.Voters, votes.Working - (works ? 1 : 0));
        if (votes.Spares is [var spare, ..] && (works || rest.SurvivesRemoval))
            return [$"Node {spare} is available to take over its vote."];
        if (rest.SurvivesRemoval)
            return [(rest with { Voters = rest.Voters - 1 }).ToString()];
        return isUrgent && rest.Voters > 1
            ? ["Its etcd member would keep its access to the store for now, because quorum depends on it."]
            : throw VoterAdvice.Refusal(node.Name, rest, votes.Advice ?? "Bring the other voters back online.");
    }

    private static IEnumerable<string> Moves(RebootAnswer answer) =>
        answer.Moves.Select(role =>
            role.To is null ? $"Role {role.Role}: {role.Reason}" : $"Role {role.Role} would move to {role.To}."
        );

    private static string Describe(NodeStatus node) => $"node {node.Name} ({node.Address}, {node.State})";
}
