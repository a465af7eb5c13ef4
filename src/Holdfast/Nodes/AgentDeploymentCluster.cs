using Holdfast.Agent.Deployment;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Deployment;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Nodes;

/// <summary>The cluster's side of a deployment, through the agent's socket.</summary>
internal sealed class AgentDeploymentCluster(NodeApiClient agent) : IDeploymentCluster
{
    public Task<DeployCluster> DescribeAsync(CancellationToken cancellationToken) =>
        agent.CallAsync(DeploymentApi.GetCluster, cancellationToken);

    public Task<TokenResponse> CreateTokenAsync(TimeSpan lifetime, CancellationToken cancellationToken) =>
        agent.CallAsync(ClusterApi.CreateJoinToken, new TokenRequest((int)lifetime.TotalSeconds), cancellationToken);

    public Task<NodeTestAnswer> TestAsync(string node, CancellationToken cancellationToken) =>
        agent.CallAsync(NodesApi.Test.At(node), cancellationToken);

    public Task CancelJoinAsync(string tokenId, CancellationToken cancellationToken) =>
        agent.CallAsync(DeploymentApi.CancelJoin.At(tokenId), cancellationToken);
}
