using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Databases;

/// <summary>
/// The operations on replicated databases. Each is a role, so <see cref="RoleApi"/> moves, stops and deletes it.
/// </summary>
public static class ReplicatedDatabaseApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<ReplicatedDatabaseList> List =>
        new(Group, "/replicated-databases", "Lists replicated databases with their members.");

    public static Contract<ReplicatedDatabase> Get =>
        new(Group, "/replicated-databases/{role}", "Returns a replicated database with its members.");

    public static Contract<DatabaseCreateRequest, DatabaseChange> Create =>
        new(
            Group,
            "POST /replicated-databases",
            Executes | Overwrites,
            [SnapshotRestore],
            "Creates a replicated PostgreSQL database."
        )
        {
            Query = [("dryRun", "Set to true to validate it and return its YAML without creating it.")],
        };

    public static Contract<DatabaseUpdateRequest, DatabaseChange> Update =>
        new(
            Group,
            "POST /replicated-databases/{role}/settings",
            Configures | Executes,
            [DeclarationChange],
            "Changes a replicated database's members or settings."
        )
        {
            Query = [("dryRun", "Set to true to preview the changes without applying them.")],
        };

    public static Contract<DatabaseCredentials> GetCredentials =>
        new(
            Group,
            "/replicated-databases/{role}/credentials",
            "Returns the administrator's password and the CA certificate.",
            Reveals
        );

    public static Contract<Done> Restart =>
        new(Group, "POST /replicated-databases/{role}/restart", Controls, [], "Restarts the members one at a time.");

    public static Contract<DatabaseRotateRequest, Done> Rotate =>
        new(
            Group,
            "POST /replicated-databases/{role}/rotation",
            Configures,
            [],
            "Rotates the replication password or the certificates, without an outage."
        );

    public static Contract<DatabaseUpgradeRequest, MajorUpgrade> Upgrade =>
        new(
            Group,
            "POST /replicated-databases/{role}/upgrade",
            Executes | Overwrites,
            [DeclarationChange],
            "Begins an upgrade to a new major version, or its check. The database's status shows the outcome."
        );

    public static Contract<Done> RollBack =>
        new(
            Group,
            "POST /replicated-databases/{role}/upgrade/rollback",
            Deletes,
            [DatabasePromote],
            "Returns a stopped database to its state before the last major upgrade."
        );

    public static Contract<DatabaseRewindRequest, Done> PreviewRewind =>
        new(
            Group,
            "POST /replicated-databases/{role}/rewind/preview",
            Inspects,
            [],
            "Explains what a rewind would do, without reading the vault."
        );

    public static Contract<DatabaseRewindRequest, DatabaseRewind> Rewind =>
        new(
            Group,
            "POST /replicated-databases/{role}/rewind",
            Overwrites | Deletes,
            [SnapshotRestore],
            "Begins to return a database to an earlier point, from its backups. Its status shows the outcome."
        );

    public static Contract<Done> Reinit =>
        new(
            Group,
            "POST /replicated-databases/{role}/members/{node}/reinit",
            Deletes,
            [DatabaseReinit],
            "Discards a standby's data and clones it again."
        );

    public static Contract<PromotionPreview> PreviewPromotion =>
        new(
            Group,
            "/replicated-databases/{role}/members/{node}/promotion",
            "Explains what a forced promotion of a member would lose."
        );

    public static Contract<Done> Promote =>
        new(
            Group,
            "POST /replicated-databases/{role}/members/{node}/promotion",
            Deletes,
            [DatabasePromote],
            "Forces the promotion of a member, although commits may be lost."
        );
}
