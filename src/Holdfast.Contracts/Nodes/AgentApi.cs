using static Holdfast.Contracts.Effects.Effect;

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
        new(Group, "POST /cluster", Configures, [], "Creates a cluster with this machine as its first node.")
        {
            HidesBody = true,
        };

    public static Contract<JoinRequest, IAsyncEnumerable<ProgressLine>> Join =>
        new(Group, "POST /join", Configures, [], "Joins this machine to a cluster.") { HidesBody = true };

    public static Contract<IAsyncEnumerable<ProgressLine>> Recover =>
        new(Group, "POST /recover", Configures, [], "Restores quorum without the lost voters.");

    public static Contract<RenewExpiredRequest, IAsyncEnumerable<ProgressLine>> RenewExpiredCertificate =>
        new(Group, "POST /renew-expired-certificate", Configures, [], "Renews this node's expired certificate.")
        {
            HidesBody = true,
        };

    public static Contract<MoveStoreRequest, IAsyncEnumerable<ProgressLine>> MoveStore =>
        new(Group, "POST /move-store", Configures, [], "Moves a single-node cluster to a shared store.")
        {
            HidesBody = true,
        };

    public static Contract<IReadOnlyList<SharedVolumeInfo>> ListSharedVolumes =>
        new(Group, "/volumes/shared", "Lists the shared volumes as this node sees them.");

    public static Contract<LockGrant> GetLockGrant =>
        new(Group, "/vault-locks/grant", "Tells a command how long this node's lease lets it delete in a vault.");

    public static Contract<LockOwnerState> GetLockOwner =>
        new(Group, "/vault-locks/owner", "Tells whether the owner of a vault lock has ended.")
        {
            Query = [("party", "The owner, as the lock names it.")],
        };
}
