using static Holdfast.Cluster.Access.AccessLevel;
using static Holdfast.Contracts.Approvals.DestructiveActs;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on roles and their resources.</summary>
public static class RoleApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<IReadOnlyList<RoleSummary>> List => new(Group, "/roles", "Lists roles.");

    public static Contract<RoleDetail> Get =>
        new(Group, "/roles/{role}", "Returns a role with its configuration and recent placement decisions.");

    public static Contract<Done> Delete => new(Group, "DELETE /roles/{role}", Admin, [RoleDelete], "Deletes a role.");

    public static Contract<RoleExplain> Explain =>
        new(Group, "/roles/{role}/explain", "Explains the placement of a role.");

    public static Contract<IReadOnlyList<Standby>> ListStandbys =>
        new(Group, "/roles/{role}/standby", "Lists a role's standby nodes with estimated failover times.");

    public static Contract<MoveRequest, Done> Move =>
        new(Group, "POST /roles/{role}/move", Operator, [], "Moves a role to another node.");

    public static Contract<Done> Start => new(Group, "POST /roles/{role}/start", Operator, [], "Starts a role.");

    public static Contract<Done> Stop => new(Group, "POST /roles/{role}/stop", Operator, [], "Stops a role.");

    public static Contract<Done> Failback =>
        new(Group, "POST /roles/{role}/failback", Operator, [], "Fails a role back to its preferred owner.");

    public static Contract<Done> Stay =>
        new(Group, "POST /roles/{role}/stay", Operator, [], "Declines failback and keeps a role on its current owner.");

    public static Contract<MaintenanceRequest, Done> StartMaintenance =>
        new(Group, "POST /roles/{role}/maintenance", Operator, [], "Starts maintenance mode for a role.");

    public static Contract<Done> EndMaintenance =>
        new(Group, "DELETE /roles/{role}/maintenance", Operator, [], "Ends maintenance mode for a role.");

    public static Contract<RehearsalAnswer> Rehearse =>
        new(
            Group,
            "POST /roles/{role}/rehearse",
            Operator,
            [],
            "Rehearses a failover by starting a role in isolation on a standby node."
        )
        {
            Query =
            [
                ("on", "Node to rehearse on. Default: the failover target."),
                (
                    "freeze",
                    "Includes the role's disks by freezing them for at most this long, such as 5s. Writes block meanwhile."
                ),
            ],
        };

    public static Contract<string, Done> AddResource =>
        new(Group, "POST /roles/{role}/resources", Admin, [], "Adds a resource, defined in YAML, to a role.");

    public static Contract<Done> OnlineResource =>
        new(Group, "POST /roles/{role}/resources/{resource}/online", Operator, [], "Brings a resource online.");

    public static Contract<Done> OfflineResource =>
        new(Group, "POST /roles/{role}/resources/{resource}/offline", Operator, [], "Takes a resource offline.");

    public static Contract<Done> RestartResource =>
        new(Group, "POST /roles/{role}/resources/{resource}/restart", Operator, [], "Restarts a resource.");

    public static Contract<Done> UseNetworkName =>
        new(
            Group,
            "POST /roles/{role}/resources/{resource}/use-network-name",
            Admin,
            [],
            "Sets a resource's host name to the role's network name."
        );

    public static Contract<IReadOnlyList<ResourceTypeInfo>> ListResourceTypes =>
        new(Group, "/resource-types", "Lists resource types and their properties.") { Servers = ApiServers.Rest };
}
