using static Holdfast.Cluster.Access.AccessLevel;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations that concern only the machine whose socket is called.</summary>
public static class AgentApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.NodeSocket);

    public static Contract<AgentInfo> Get =>
        new(Group, "/agent", "Returns information about the node that serves the request.")
        {
            Servers = ApiServers.NodeSocket | ApiServers.Rest,
        };

    public static Contract<CreateClusterRequest, IAsyncEnumerable<ProgressLine>> CreateCluster =>
        new(Group, "POST /cluster", Admin, [], "Creates a cluster with this machine as its first node.")
        {
            HidesBody = true,
        };

    public static Contract<JoinRequest, IAsyncEnumerable<ProgressLine>> Join =>
        new(Group, "POST /join", Admin, [], "Joins this machine to a cluster.") { HidesBody = true };

    public static Contract<IAsyncEnumerable<ProgressLine>> Recover =>
        new(Group, "POST /recover", Admin, [], "Restores quorum without the lost voters.");

    public static Contract<MoveStoreRequest, IAsyncEnumerable<ProgressLine>> MoveStore =>
        new(Group, "POST /move-store", Admin, [], "Moves a single-node cluster to a shared store.")
        {
            HidesBody = true,
        };

    public static Contract<IReadOnlyList<SharedVolumeInfo>> ListSharedVolumes =>
        new(Group, "/volumes/shared", "Lists the shared volumes as this node sees them.");
}
