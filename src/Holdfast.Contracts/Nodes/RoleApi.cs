using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Logs;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on roles and their resources.</summary>
public static class RoleApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    /// <summary>Gets the query parameter of the operations that move roles.</summary>
    public static (string Name, string Meaning) EndProcesses =>
        ("endProcesses", "Set to true to end the processes that use a role's disk and belong to no role.");

    public static Contract<IReadOnlyList<RoleSummary>> List =>
        new(Group, "/roles", "Lists roles.") { Query = [LogApi.OutputParameter] };

    public static Contract<RoleDetail> Get =>
        new(Group, "/roles/{role}", "Returns a role with its configuration and recent placement decisions.");

    public static Contract<Done> Delete =>
        new(Group, "DELETE /roles/{role}", Deletes, [RoleDelete, SyncDelete], "Deletes a role.");

    public static Contract<RoleExplain> Explain =>
        new(Group, "/roles/{role}/explain", "Explains the placement of a role.");

    public static Contract<IReadOnlyList<Standby>> ListStandbys =>
        new(Group, "/roles/{role}/standby", "Lists a role's standby nodes with estimated failover times.");

    public static Contract<MoveRequest, Done> Move =>
        new(Group, "POST /roles/{role}/move", Controls, [], "Moves a role to another node, or takes a stuck move back.")
        {
            Query = [EndProcesses],
        };

    public static Contract<Done> Start => new(Group, "POST /roles/{role}/start", Controls, [], "Starts a role.");

    public static Contract<Done> Stop => new(Group, "POST /roles/{role}/stop", Controls, [], "Stops a role.");

    public static Contract<Done> Failback =>
        new(Group, "POST /roles/{role}/failback", Controls, [], "Fails a role back to its preferred owner.")
        {
            Query = [EndProcesses],
        };

    public static Contract<Done> Stay =>
        new(Group, "POST /roles/{role}/stay", Controls, [], "Declines failback and keeps a role on its current owner.");

    public static Contract<MaintenanceRequest, Done> StartMaintenance =>
        new(Group, "POST /roles/{role}/maintenance", Controls, [], "Starts maintenance mode for a role.");

    public static Contract<Done> EndMaintenance =>
        new(Group, "DELETE /roles/{role}/maintenance", Controls, [], "Ends maintenance mode for a role.");

    public static Contract<RehearsalAnswer> Rehearse =>
        new(
            Group,
            "POST /roles/{role}/rehearse",
            Controls,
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
        new(
            Group,
            "POST /roles/{role}/resources",
            Executes | Overwrites,
            [DeclarationChange, .. RoleEffects.JobActs],
            "Adds a resource, defined in YAML, to a role."
        );

    public static Contract<Done> OnlineResource =>
        new(Group, "POST /roles/{role}/resources/{resource}/online", Controls, [], "Brings a resource online.");

    public static Contract<Done> OfflineResource =>
        new(Group, "POST /roles/{role}/resources/{resource}/offline", Controls, [], "Takes a resource offline.");

    public static Contract<Done> RestartResource =>
        new(Group, "POST /roles/{role}/resources/{resource}/restart", Controls, [], "Restarts a resource.");

    public static Contract<Done> PreviewAcceptData =>
        new(
            Group,
            "/roles/{role}/resources/{resource}/accept-data",
            "Explains what accepting a resource's data would do."
        )
        {
            Query =
            [
                ("node", "Whose data to accept."),
                ("keep", "Set to true to keep the recorded data valid."),
                ("uuid", "The file system that a disk will have."),
            ],
        };

    public static Contract<AcceptDataRequest, Done> AcceptData =>
        new(
            Group,
            "POST /roles/{role}/resources/{resource}/accept-data",
            Deletes,
            [DeclarationChange],
            "Lets a resource start although its data is missing or different."
        );

    public static Contract<Done> UseNetworkName =>
        new(
            Group,
            "POST /roles/{role}/resources/{resource}/use-network-name",
            Configures,
            [DeclarationChange],
            "Sets a resource's host name to the role's network name."
        );

    public static Contract<IReadOnlyList<ResourceTypeInfo>> ListResourceTypes =>
        new(Group, "/resource-types", "Lists resource types and their properties.") { Servers = ApiServers.Rest };
}
