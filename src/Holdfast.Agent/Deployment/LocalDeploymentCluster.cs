using System.Security.Cryptography;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Voting;
using Holdfast.Contracts.Deployment;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Etcd;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Deployment;

internal sealed class LocalDeploymentCluster(
    LocalNode local,
    ClusterOperations operations,
    Admission admission,
    NodeTest test
) : IDeploymentCluster
{
    public async Task<DeployCluster> DescribeAsync(CancellationToken cancellationToken)
    {
        admission.RequireKeys();
        await local.Feed.RefreshAsync(cancellationToken);
        var view = operations.Situation().View;
        var nodes = view
            .Nodes.Values.Select(node => node.Value)
            .Where(node => node.Intent != NodeIntent.Evicted)
            .ToList();
        var members = await MembersAsync(cancellationToken);
        return new(
            local.Identity.ClusterName,
            InstalledBuild.Own,
            AppContext.BaseDirectory,
            local.Identity.Address,
            local.Identity.ApiPort,
            local.EtcdOptions is not null,
            nodes.Count(node => node.Voter) < VoterRoster.Minimum,
            [
                .. nodes.Select(node => new DeployNode(
                    node.Name.Value,
                    node.Address,
                    view.Leases.TryGetValue(node.Name, out var lease) && lease.Value.State == LeaseState.Live,
                    members.Any(member => !member.IsLearner && IsOf(member, node))
                )),
            ],
            (await admission.EtcdVersionAsync(cancellationToken))?.ToString()
        );
    }

    public Task<TokenResponse> CreateTokenAsync(TimeSpan lifetime, CancellationToken cancellationToken) =>
        admission.IssueTokenAsync(lifetime, cancellationToken);

    public Task<NodeTestAnswer> TestAsync(string node, CancellationToken cancellationToken) =>
        test.TestAsync(new NodeName(node), cancellationToken);

    public async Task CancelJoinAsync(string tokenId, CancellationToken cancellationToken)
    {
        // An admission compares the token's revision, so either it or this deletion fails.
        var key = RegistryKeys.Tokens + tokenId;
        while (
            await local.RetryingRegistry.FindAsync(key, RegistryJson.Default.TokenRecord, cancellationToken)
                is { } token
        )
        {
            if (token.Value.UsedBy is { } user)
                await EvictAsync(new NodeName(user), token.Value, cancellationToken);
            var delete = new StoreTransaction([new(key, token.Revision)], [new(key, null)]);
            if (
                await local.RetryingRegistry.Store.CommitAsync(delete, cancellationToken)
                is CommitOutcome.Unknown unknown
            )
                throw new StoreUnavailableException($"The join token may not have been deleted: {unknown.Reason}");
        }
    }

    private static bool IsOf(EtcdMember member, NodeRecord node) =>
        member.PeerAddresses.Contains(new Uri(EtcdAddress.PeerUrl(node.Address)));

    private async Task EvictAsync(NodeName name, TokenRecord token, CancellationToken cancellationToken)
    {
        await local.Feed.RefreshAsync(cancellationToken);
        var node = operations.FindNode(name).Value;
        if (!SHA256.HashData(Convert.FromBase64String(node.PublicKey ?? "")).AsSpan().SequenceEqual(token.UsedByKey))
            return; // Another machine has the name now.
        if (node.Intent != NodeIntent.Evicted)
            await admission.EvictAsync(name, cancellationToken);

        // An eviction succeeds even if its etcd member remains. Stopping that member could cost the quorum.
        if ((await MembersAsync(cancellationToken)).Any(member => IsOf(member, node)))
            throw new StoreUnavailableException($"Node {name} is evicted, but its etcd member is not removed yet.");
    }

    private async Task<IReadOnlyList<EtcdMember>> MembersAsync(CancellationToken cancellationToken)
    {
        if (local.EtcdOptions is not { } options)
            return [];
        using var etcd = new EtcdCluster(options);
        return await etcd.MembersAsync(cancellationToken);
    }
}
