using Holdfast.Contracts.Deployment;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Deployment;

/// <summary>The cluster's side of a deployment: the agent itself, or its socket for the command line.</summary>
public interface IDeploymentCluster
{
    Task<DeployCluster> DescribeAsync(CancellationToken cancellationToken);

    Task<TokenResponse> CreateTokenAsync(TimeSpan lifetime, CancellationToken cancellationToken);

    Task<NodeTestAnswer> TestAsync(string node, CancellationToken cancellationToken);

    /// <summary>When this returns, the token admits nobody, and the node that used it is neither member nor voter.</summary>
    Task CancelJoinAsync(string tokenId, CancellationToken cancellationToken);
}
