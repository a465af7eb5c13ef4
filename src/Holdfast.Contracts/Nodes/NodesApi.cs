using Holdfast.Cluster.Nodes;
using static Holdfast.Cluster.Access.AccessLevel;
using static Holdfast.Contracts.Approvals.DestructiveActs;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on nodes.</summary>
public static class NodesApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<IReadOnlyList<NodeStatus>> List => new(Group, "/nodes", "Lists nodes.");

    public static Contract<Done> Pause =>
        new(Group, "POST /nodes/{node}/pause", Operator, [], "Pauses a node so that it receives no new roles.");

    public static Contract<Done> Resume =>
        new(Group, "POST /nodes/{node}/resume", Operator, [], "Resumes a node so that it can receive roles.");

    public static Contract<Done> Drain =>
        new(Group, "POST /nodes/{node}/drain", Operator, [], "Drains a node by moving all its roles to other nodes.");

    public static Contract<Done> Evict =>
        new(Group, "POST /nodes/{node}/evict", Admin, [NodeEvict], "Evicts a node from the cluster.");

    public static Contract<Done> Revoke =>
        new(Group, "POST /nodes/{node}/revoke", Admin, [NodeRevoke], "Evicts a node and rotates the cluster key.");

    public static Contract<Done> ConfirmDown =>
        new(
            Group,
            "POST /nodes/{node}/confirm-down",
            Admin,
            [NodeConfirmDown],
            "Confirms manual fencing of a node so that its roles can fail over."
        );

    public static Contract<Done> RenewCertificate =>
        new(Group, "POST /nodes/{node}/renew-certificate", Admin, [], "Renews a node's certificate.");

    public static Contract<NodeTestAnswer> Test =>
        new(
            Group,
            "POST /nodes/{node}/test",
            Operator,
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
            Admin,
            [],
            "Replaces a node's settings. Omitted settings are reset to their defaults."
        );

    public static Contract<RebootAnswer> CanReboot =>
        new(Group, "/nodes/{node}/reboot", "Reports whether a node can be rebooted safely, and the impact.");
}
