using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Deployment;

/// <summary>The operations that install Holdfast on another host over SSH and join it to the cluster.</summary>
public static class DeploymentApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.NodeSocket | ApiServers.Rest);
    private static readonly ApiGroup SocketOnly = new(ApiArea.Cluster, ApiServers.NodeSocket);

    public static Contract<HostKeyRequest, HostKey> ScanHostKey =>
        new(Group, "POST /hosts/{host}/key", Reveals, [], "Returns the SSH host key that a host presents, unverified.");

    public static Contract<DeployRequest, DeployPlan> Check =>
        new(
            Group,
            "POST /hosts/{host}/check",
            Executes,
            [],
            "Checks over SSH whether a host can join. Changes nothing."
        )
        {
            HidesBody = true,
        };

    // A node's certificate is not limited to any area.
    public static Contract<DeployRequest, IAsyncEnumerable<ProgressLine>> Deploy =>
        new(
            Group,
            "POST /hosts/{host}/deploy",
            Executes,
            [],
            "Installs Holdfast on a host over SSH and joins it. Rolls back on failure or when the client disconnects."
        )
        {
            Areas = ApiArea.Unlimited(ApiArea.Cluster),
            HidesBody = true,
        };

    public static Contract<DeployCluster> GetCluster =>
        new(SocketOnly, "/deploy/cluster", "Returns what a deployment needs to know about the cluster.", Reveals);

    public static Contract<Done> CancelJoin =>
        new(
            SocketOnly,
            "DELETE /tokens/{id}",
            Configures,
            [],
            "Deletes a join token and evicts the node that used it."
        );
}
