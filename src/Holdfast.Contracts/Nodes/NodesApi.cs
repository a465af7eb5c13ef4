using Holdfast.Cluster.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on nodes.</summary>
public static class NodesApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<IReadOnlyList<NodeStatus>> List => new(Group, "/nodes", "Lists nodes.");

    public static Contract<Done> Pause =>
        new(Group, "POST /nodes/{node}/pause", Controls, [], "Pauses a node so that it receives no new roles.");

    public static Contract<Done> Resume =>
        new(Group, "POST /nodes/{node}/resume", Controls, [], "Resumes a node so that it can receive roles.");

    public static Contract<Done> Drain =>
        new(Group, "POST /nodes/{node}/drain", Controls, [], "Drains a node by moving all its roles to other nodes.")
        {
            Query = [RoleApi.EndProcesses],
        };

    public static Contract<Done> Evict =>
        new(Group, "POST /nodes/{node}/evict", Deletes, [NodeEvict], "Evicts a node from the cluster.");

    public static Contract<Done> Revoke =>
        new(Group, "POST /nodes/{node}/revoke", Deletes, [NodeRevoke], "Evicts a node and rotates the cluster key.");

    public static Contract<Done> ConfirmDown =>
        new(
            Group,
            "POST /nodes/{node}/confirm-down",
            Overwrites,
            [NodeConfirmDown],
            "Confirms manual fencing of a node so that its roles can fail over."
        );

    public static Contract<Done> RenewCertificate =>
        new(Group, "POST /nodes/{node}/renew-certificate", Configures, [], "Renews a node's certificate.");

    public static Contract<NodeTestAnswer> Test =>
        new(
            Group,
            "POST /nodes/{node}/test",
            Inspects,
            [],
            "Tests the connection to a node: latency, clock offset, version and certificates."
        )
        {
            Servers = ApiServers.NodeSocket | ApiServers.Rest,
            IsAudited = false,
        };

    public static Contract<NodeSettingsAnswer> GetSettings =>
        new(Group, "/nodes/{node}/settings", "Returns a node's settings and their defaults.");

    public static Contract<NodeSettings, Done> PutSettings =>
        new(
            Group,
            "PUT /nodes/{node}/settings",
            Configures | Executes,
            [],
            "Replaces a node's settings. Omitted settings are reset to their defaults."
        );

    public static Contract<RebootAnswer> CanReboot =>
        new(Group, "/nodes/{node}/reboot", "Reports whether a node can be rebooted safely, and the impact.");
}
