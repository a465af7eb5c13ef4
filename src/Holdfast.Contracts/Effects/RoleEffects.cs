using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Effects;

/// <summary>The effects of resource types and job kinds, and when they are judged: on declaration or on each run.</summary>
public static class RoleEffects
{
    /// <summary>Gets the acts that a job can perform.</summary>
    public static ImmutableArray<DestructiveAct> JobActs => [SnapshotRestore, SnapshotForget, VaultPrune, VaultRepair];

    // An unreadable job, and a kind or type of a newer version, get the strictest judgement.
    private static Impact Unknown => new(Executes | Overwrites | Deletes, "run a job", JobActs);

    /// <summary>The most that a job kind can do; null if its effects are not declared.</summary>
    public static Impact? OfJobKind(string kind) =>
        kind switch
        {
            "command" => new(Executes, "run a command"),
            "backup" or "image" or "database" => new(Reveals | Executes, "back up data"),
            "copy" or "manifest" => new(Reveals, "copy data to a vault"),
            "check" => new(Inspects, "check a vault"),
            "proof" => new(Reveals | Executes, "restore to a temporary directory"),
            "restore" or "export" => new(Overwrites | Reveals, "restore a snapshot", SnapshotRestore),
            "recover" => new(Overwrites, "run a disaster recovery", SnapshotRestore),
            "prune" => new(Deletes, "forget snapshots and prune a vault", SnapshotForget, VaultPrune),
            "repair" => new(Deletes, "repair a vault", VaultRepair),
            SyncSpec.JobKind => new(Overwrites | Deletes, "overwrite and delete files", SyncDeclare),
            _ => null,
        };

    /// <summary>The most that a resource type can do; null if its effects are not declared.</summary>
    public static Impact? OfResourceType(string type) =>
        type switch
        {
            "process" or "script" or "ocf" or "service" or "virtual-machine" => new(Executes, "run a program"),
            "files" => new(Executes, "create files, which root may execute"),
            "ip-address" or "network-name" or "disk" or "shared-volume" or "management" => new(Configures, "configure"),
            "file-share" or "vault-server" or "snapshot-mount" or "iscsi-target" => new(Reveals, "serve data"),
            "fleet-server" => new(Reveals, "serve the backups of fleet machines"),
            "snapshot-vm" => new(Reveals | Executes, "boot a snapshot"),
            "instant-restore" => new(Overwrites | Reveals, "restore a snapshot instantly", SnapshotRestore),
            "postgresql" => new(Executes | Overwrites, "restore a database", SnapshotRestore),
            JobRoles.ResourceType => Unknown,
            _ => null,
        };

    /// <summary>The impact of storing a role: what it will then do without another request.</summary>
    public static Impact OfDeclaring(RoleSpec role, RoleChange change) =>
        Impact.Combine([
            new Impact(Configures, ""),
            .. from resource in role.Resources
            where change.Action != "unchanged"
            let impact = OfDeclaring(role, resource, change)
            select impact with
            {
                What = $"{(change.IsSync ? "Sync" : change.IsJob ? "Job" : "Role")} {role.Name} will {impact.What}",
            },
        ]);

    /// <summary>The impact of a manual run of a job.</summary>
    /// <param name="hasRun">Whether the job has a finished run.</param>
    public static Impact OfRunning(RoleSpec role, bool hasRun)
    {
        if (JobReading.Find(role) is not var (job, resource))
            return Unknown with { What = $"Run job {role.Name}" };
        var impact = OfJob(role, resource);
        var what = $"Run job {role.Name}{(hasRun ? " again" : "")}: {impact.What}";
        return job.Kind switch
        {
            _ when impact.Acts.IsEmpty => new(Controls, what),
            // Their rules were approved with the declaration, and an early run only applies them sooner.
            SyncSpec.JobKind => new(Controls, what),
            "prune" when job.Schedule is not JobSchedule.OnDemand => new(Controls, what),
            // Another run resumes its plan and never repeats it.
            "recover" when hasRun => new(impact.Effects, what),
            _ => impact with { What = what },
        };
    }

    private static Impact OfDeclaring(RoleSpec role, ResourceSpec resource, RoleChange change)
    {
        bool Changes(string key) =>
            change.Fields.Any(field =>
                field.Path.StartsWith(ResourceProperties.PathOf(role, resource, key), StringComparison.Ordinal)
            );

        if (resource.Type != JobRoles.ResourceType)
        {
            var type = OfResourceType(resource.Type) ?? Unknown;
            return Changes(resource.Type == "postgresql" ? "restore." : "") ? type : type with { Acts = [] };
        }

        var impact = OfJob(role, resource);
        if (change.Action != "create")
        {
            // A change also reaches a run that was approved and is still queued.
            var changesRules =
                Changes("keep")
                || Changes("delay")
                || Changes("group-by")
                || PruneJob.OverrideKeys.Any(key => Changes(key));
            return (resource.Text("run") == "prune" && changesRules) || Changes(Policies.PolicyJobKeys.Adopted)
                ? impact with
                {
                    Acts = impact.Acts.Add(RetentionLower),
                }
                : impact;
        }

        // An on-demand job does nothing by itself, and each of its runs is judged.
        return role.Sync is null && JobReading.Find(role)?.Job.Schedule is JobSchedule.OnDemand
            ? impact with
            {
                Acts = [],
            }
            : impact;
    }

    private static Impact OfJob(RoleSpec role, ResourceSpec resource)
    {
        var options = JobKinds.OptionsOf(role.Name.Value, resource);
        var kind = options is CommandJob command ? KindOf(command) : resource.Text("run") ?? "";
        var impact = OfJobKind(kind) ?? Unknown;
        return Describe(options) is { } what ? impact with { What = what } : impact;
    }

    // Record format 1 ran restores and repairs as commands, and those jobs remain after an upgrade.
    private static string KindOf(CommandJob job) =>
        job.Command switch
        {
            [CommandJob.OwnProgram, "restore", ..] => "restore",
            [CommandJob.OwnProgram, "database", "restore" or "dump", ..] => "restore",
            [CommandJob.OwnProgram, "vault", "repair", ..] => "repair",
            _ => "command",
        };

    private static string? Describe(JobOptions? options) =>
        options switch
        {
            RestoreJob job => $"restore {job.Snapshot ?? $"database {job.Database?.Name}"}"
                + (job.Include.Count > 0 ? $" ({string.Join(", ", job.Include)})" : "")
                + $" from {job.Vault.Location} to {job.Target}{(job.Overwrite ? ", overwriting existing files" : "")}",
            ExportJob job => $"export {job.Snapshot} from {job.Vault.Location} to {job.Target}"
                + (job.Overwrite ? ", overwriting it" : ""),
            RecoverJob job => $"run 'recover {job.Scenario}' from {job.Vault.Location} with plan {job.Fingerprint}",
            PruneJob job => $"forget snapshots in {job.Vault.Location}, keeping "
                + string.Join(", ", job.Keep.Select(rule => $"{rule.Key} {rule.Value}"))
                + (job.IgnorePolicies ? ", even if a policy keeps them" : "")
                + (job.EmptyTrash ? ", and empty its trash" : ""),
            RepairJob job => $"repair the {job.Part.ToString().ToLowerInvariant()} of {job.Vault.Location}",
            CommandJob job => $"run {string.Join(' ', job.Command)}",
            _ => null,
        };
}
