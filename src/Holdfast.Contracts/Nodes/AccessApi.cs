using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on access grants and the audit log in the cluster store.</summary>
public static class AccessApi
{
    private static readonly ApiGroup Group = new(ApiArea.People, ApiServers.All);

    public static Contract<IReadOnlyList<GrantInfo>> List =>
        new(Group, "/access", "Lists access grants for local accounts and client certificates.");

    public static Contract<GrantRequest, Done> Grant =>
        new(Group, "POST /access", Configures, [AccessAdmin], "Grants access to a local account or client certificate.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<Done> Revoke =>
        new(Group, "DELETE /access/{subject}", Configures, [], "Revokes an access grant.");

    public static Contract<IReadOnlyList<AuditEntry>> ListAudit =>
        new(Group, "/audit", "Lists recent audit log entries from the cluster store.")
        {
            Areas = [ApiArea.History],
            Query = [("limit", "Number of entries, up to 200.")],
        };
}
