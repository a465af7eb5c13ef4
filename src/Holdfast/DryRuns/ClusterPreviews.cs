using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Keys;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that affect the whole cluster.</summary>
internal static class ClusterPreviews
{
    public static async Task<string[]> StopAsync(NodeApiClient agent, CancellationToken stop)
    {
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);
        var roles = cluster.Roles.Where(role => role.Name != ClusterStop.ExemptRole.Value).ToList();
        foreach (var role in roles)
            RolePreviews.RequireNoMaintenance(role.Name, role.Maintenance ?? cluster.Maintenance);
        return
        [
            cluster.Stopped ? $"Cluster {cluster.Name} is already stopped." : $"Would stop cluster {cluster.Name}.",
            .. roles
                .Where(role => role.State != "offline")
                .Select(role => $"Would stop {RolePreviews.Describe(role)}."),
            .. DryRun.List("Syncs that would stop", cluster.Syncs),
        ];
    }

    public static async Task<string[]> MoveStoreAsync(
        NodeApiClient agent,
        MoveStoreRequest request,
        CancellationToken stop
    )
    {
        var cluster = await agent.CallAsync(ClusterApi.Get, stop);
        if (!cluster.SingleNode)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "store.not-embedded",
                $"Cluster {cluster.Name} already has a shared store."
            );
        var store = request.Store is null ? $"etcd on {request.Address}" : "PostgreSQL";
        return
        [
            $"Would move the store of cluster {cluster.Name} to {store}.",
            .. DryRun.List("Roles that would restart", cluster.Nodes.SelectMany(node => node.Roles)),
        ];
    }

    public static async Task<string[]> RecoverAsync(
        NodeApiClient agent,
        string? backup,
        RestoreQuorumRequest? request,
        CancellationToken stop
    )
    {
        var self = await agent.CallAsync(AgentApi.Get, stop);
        if (self.Cluster is null)
            throw new HoldfastException(ErrorKind.Conflict, "node.unconfigured", self.Reason);
        if (self.State == "member")
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.not-needed",
                "The cluster store is available, so no recovery is needed.",
                "To remove a failed node, use 'holdfast node evict'."
            );
        string[] effects =
        [
            $"Node {self.Node} reports {self.State}: {self.Reason}",
            $"Would stop its resources, and rebuild the store of cluster {self.Cluster} from {backup ?? "the surviving copy"}.",
        ];
        try
        {
            agent.AnswerLimit = NodeApiClient.QuorumRecoveryLimit;
            return [.. effects, .. await agent.CallAsync(DisasterRecoveryApi.PlanQuorum, request ?? new(), stop)];
        }
        catch (HoldfastException error) when (error.Code == "agent.too-old")
        {
            effects = [.. effects, "The agent runs an earlier release, so the other nodes were not asked."];
        }

        try
        {
            var others = (await agent.CallAsync(NodesApi.List, stop)).Where(node =>
                node.Voter && node.Name != self.Node
            );
            return [.. effects, .. DryRun.List("Voters that would be evicted", others.Select(node => node.Name))];
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
        {
            // An agent that started without quorum has never read the list.
            return [.. effects, $"Would evict all other voters. They cannot be listed: {error.Message}"];
        }
    }

    public static async Task<string[]> ReplaceAuthorityAsync(NodeApiClient agent, CancellationToken stop)
    {
        var status = await agent.CallAsync(UpgradeApi.GetAuthority, stop);
        var nodes = await agent.CallAsync(NodesApi.List, stop);
        return
        [
            status is { Next: null, Former: null }
                ? $"Would replace the certificate authority {status.Present.Fingerprint}."
                : "Would resume the replacement of the certificate authority.",
            .. DryRun.List(
                "Nodes that would use new certificates",
                nodes.Select(node => $"{node.Name} ({node.State})")
            ),
        ];
    }

    public static async Task<string[]> RemoveCertificateAsync(NodeApiClient agent, CancellationToken stop)
    {
        var certificate = (await agent.CallAsync(ConsoleCertificateApi.Get, stop)).Certificate
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "certificate.not-set",
                "The cluster has no console certificate."
            );
        return
        [
            $"Would remove the console certificate {certificate.Subject}, valid until {Phrases.Instant(certificate.Expires)}, and its key.",
        ];
    }

    public static void RequireSharedStore(ClusterStatus cluster)
    {
        if (cluster.SingleNode)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "cluster.single-node",
                $"Cluster {cluster.Name} has a single node with an embedded store."
            );
    }
}
