using System.Collections.Immutable;
using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Policies;

/// <summary>The operations on backup policies and protected items.</summary>
public static class PolicyApi
{
    private static readonly ApiGroup Group = new(ApiArea.Policies, ApiServers.Rest);

    internal static (string, string) DryRun => ("dryRun", "Set to true to preview the changes without applying them.");

    public static Contract<ImmutableArray<Policy>> List => new(Group, "/policies", "Lists backup policies.");

    public static Contract<IReadOnlyList<PolicyStatusInfo>> ListStatus =>
        new(Group, "/policy-status", "Lists the status of each policy, derived from its vaults and jobs.");

    public static Contract<Policy> Get => new(Group, "/policies/{name}", "Returns a backup policy.");

    public static Contract<Policy, PolicyPreview> Put =>
        new(
            Group,
            "PUT /policies/{name}",
            Executes | Deletes,
            [RetentionLower, DeclarationChange, SnapshotForget, VaultPrune],
            "Creates or replaces a policy and updates its jobs."
        );

    public static Contract<Done> Delete =>
        new(
            Group,
            "DELETE /policies/{name}",
            Deletes,
            [PolicyDelete],
            "Deletes a policy and its jobs. Snapshots are kept."
        );

    public static Contract<Policy, PolicyPreview> Preview =>
        new(
            Group,
            "POST /policies/{name}/preview",
            Inspects,
            [],
            "Validates a policy and previews the changes to its jobs."
        );

    public static Contract<PolicyPreview> PreviewDeletion =>
        new(Group, "/policies/{name}/deletion", "Previews what deleting a policy does to its snapshots.", Inspects);

    public static Contract<RenamePolicyRequest, Done> Rename =>
        new(
            Group,
            "POST /policies/{name}/rename",
            Configures,
            [DeclarationChange],
            "Renames a policy. Its jobs, snapshots and history stay with it."
        )
        {
            Query = [DryRun],
        };

    public static Contract<PolicyPreview> Confirm =>
        new(
            Group,
            "POST /policies/{name}/confirm",
            Executes | Deletes,
            [RetentionLower, DeclarationChange],
            "Makes the changes to a policy's jobs that wait for confirmation."
        )
        {
            Query = [DryRun],
        };

    public static Contract<PolicyRunResult> Run =>
        new(Group, "POST /policies/{name}/run", Controls, [], "Runs the backup jobs of a policy now.")
        {
            Areas = [ApiArea.Policies, ApiArea.Jobs],
            Query = [("item", "Back up only this item, given by its path, name or key.")],
        };

    public static Contract<string, ApplyResponse> Apply =>
        new(
            Group,
            "POST /apply",
            Executes | Overwrites | Deletes,
            [DeclarationChange, RetentionLower, SyncDeclare, .. RoleEffects.JobActs],
            "Applies a configuration of roles, jobs, calendars and policies atomically."
        )
        {
            Areas = [ApiArea.Cluster, ApiArea.Jobs, ApiArea.Policies],
            Query = [DryRun],
        };

    public static Contract<BackupCalendar> GetCalendar =>
        new(Group, "/backup-calendar", "Counts each protected item's backups on each of the last 30 days.")
        {
            Query = [("zone", "The time zone of the days, such as Europe/Berlin. The default is UTC.")],
        };

    public static Contract<ImmutableArray<ThingCompliance>> ListItems =>
        new(Group, "/things", "Lists protected items and their RPO, RTO and verification status.")
        {
            RestAlias = "/items",
            Query = [("state", "met, broken or unknown."), ("policy", "Filter by policy.")],
        };
}
