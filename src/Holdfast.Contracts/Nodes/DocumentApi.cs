using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The management service's documents in the cluster store. The service audits their changes itself.</summary>
public static class DocumentApi
{
    private static readonly ApiGroup Group = new(ApiArea.Settings, ApiServers.NodeSocket);

    public static Contract<IReadOnlyList<DocumentInfo>> List =>
        new(Group, "/management/documents", "Lists the documents.", Reveals) { IsAudited = false };

    public static Contract<DocumentPut, DocumentRevision> Put =>
        new(
            Group,
            "PUT /management/documents/{name}",
            Overwrites,
            [SecondPersonLoosen],
            "Writes or deletes a document, if its revision and the service's epoch are current."
        )
        {
            IsAudited = false,
        };

    public static Contract<DocumentAudit, Done> Audit =>
        new(Group, "POST /management/audit", Configures, [], "Adds an entry to the audit log.") { IsAudited = false };

    public static Contract<DocumentAudit, Done> AuditRefusal =>
        new(Group, "POST /management/refusals", Configures, [], "Counts a refused request in the audit log.")
        {
            IsAudited = false,
        };

    public static Contract<ManagementSecret> GetSecret =>
        new(Group, "/management/secrets/{name}", "Decrypts a secret of the service.", Reveals) { IsAudited = false };

    public static Contract<ManagementSecret, Done> PutSecret =>
        new(Group, "PUT /management/secrets/{name}", Configures, [], "Encrypts and saves a secret, or deletes it.")
        {
            IsAudited = false,
            HidesBody = true,
        };
}
