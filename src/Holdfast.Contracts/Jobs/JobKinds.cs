using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;

namespace Holdfast.Contracts.Jobs;

/// <summary>Every job kind that this version knows.</summary>
public static class JobKinds
{
    /// <summary>Gets them, in the order in which help lists them.</summary>
    public static IReadOnlyList<JobKind> All { get; } =
    [
        CommandJob.Kind,
        BackupJob.Kind,
        ImageJob.Kind,
        DatabaseJob.Kind,
        PruneJob.Kind,
        CheckJob.Kind,
        ProofJob.Kind,
        RestoreJob.Kind,
        CopyJob.Kind,
        RepairJob.Kind,
        ExportJob.Kind,
        SyncJob.Kind,
        ManifestJob.Kind,
        RecoverJob.Kind,
    ];

    public static JobKind? Find(string? name) => All.FirstOrDefault(kind => kind.Name == name);

    /// <summary>The options of a stored job, without validation. Null if this version does not know its kind.</summary>
    public static JobOptions? OptionsOf(string job, ResourceSpec resource) =>
        Find(resource.Text("run"))?.Read(new(job, resource.Properties));

    /// <summary>Checks that a job has a known kind, the keys that it needs, and none of another kind.</summary>
    public static IEnumerable<(string Property, string Message)> Validate(ResourceSpec resource)
    {
        if (Find(resource.Text("run")) is not { } kind)
            return
            [
                ("run", NearestName.Sentence("job kind", resource.Text("run") ?? "", All.Select(known => known.Name))),
            ];

        var reader = new JobOptionsReader("", resource.Properties);
        kind.Read(reader);
        return reader.Errors.Concat(
            from key in resource.Properties.Keys
            let owners = All.Where(other => other.Properties.Any(rule => rule.Name == key))
                .Select(other => other.Name)
                .ToList()
            where owners.Count > 0 && !owners.Contains(kind.Name)
            select (key, $"does not apply to {kind.Name} jobs; it is for {string.Join(" and ", owners)} jobs.")
        );
    }

    /// <summary>Refuses a job that older nodes cannot read. The check of records cannot see into property maps.</summary>
    /// <exception cref="HoldfastException">Code <c>format.not-yet</c>.</exception>
    public static void RequireFormat(RoleSpec role, int format)
    {
        foreach (var job in role.Resources.Where(resource => resource.Type == JobRoles.ResourceType))
        {
            if (Find(job.Text("run")) is { } kind)
                RecordFormat.RequireKey($"run: {kind.Name}", kind.SinceFormat, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey("allow-empty"))
                RecordFormat.RequireKey("allow-empty", 2, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey(DatabaseJob.RoleKey))
                RecordFormat.RequireKey(DatabaseJob.RoleKey, 2, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey(SqlServerSource.Key))
                RecordFormat.RequireKey(SqlServerSource.Key, SqlServerSource.SinceFormat, format, $"Job {role.Name}");
            if ((OptionsOf(role.Name.Value, job) as DatabaseJob)?.FindBinaryLogSetting() is { } setting)
                RecordFormat.RequireKey(setting, EngineCapabilities.BinaryLogFormat, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey("target-gtid"))
                RecordFormat.RequireKey("target-gtid", EngineCapabilities.BinaryLogFormat, format, $"Job {role.Name}");
            foreach (var key in RestoreJob.ReplayKeys.Where(job.Properties.ContainsKey))
                RecordFormat.RequireKey(key, Nodes.DatabaseWanted.ReplayFormat, format, $"Job {role.Name}");
            foreach (var key in RestoreJob.RecoveryKeys.Where(job.Properties.ContainsKey))
                RecordFormat.RequireKey(key, Cluster.Settings.RecoveryFork.SinceFormat, format, $"Job {role.Name}");
            if (OptionsOf(role.Name.Value, job) is RestoreJob { ReplaceSource: true })
                RecordFormat.RequireKey("replace-source", RestoreJob.ReplaceSourceFormat, format, $"Job {role.Name}");
            foreach (var key in PruneJob.OverrideKeys.Where(job.Properties.ContainsKey))
                RecordFormat.RequireKey(key, PruneJob.OverrideFormat, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey(DatabaseJob.AcceptStatementsKey))
                RecordFormat.RequireKey(
                    DatabaseJob.AcceptStatementsKey,
                    DatabaseJob.AcceptStatementsFormat,
                    format,
                    $"Job {role.Name}"
                );
            if (job.Properties.ContainsKey(BackupJob.MachineKey))
                RecordFormat.RequireKey(BackupJob.MachineKey, 2, format, $"Job {role.Name}");
            foreach (var key in ImageKeys.Names.Where(job.Properties.ContainsKey))
                RecordFormat.RequireKey(key, Vaults.InsideOptions.SinceFormat, format, $"Job {role.Name}");
            if (job.Text("format") == ImageFormats.StreamVmdk)
                RecordFormat.RequireKey(
                    $"format: {ImageFormats.StreamVmdk}",
                    Vaults.InsideOptions.SinceFormat,
                    format,
                    $"Job {role.Name}"
                );
            foreach (var key in job.Properties.Keys.Intersect([CheckJob.ReadPeriodKey, CheckJob.HealFromKey]))
                RecordFormat.RequireKey(key, CheckJob.HealingFormat, format, $"Job {role.Name}");
            foreach (var key in Policies.PolicyJobKeys.NewKeys.Where(job.Properties.ContainsKey))
                RecordFormat.RequireKey(key, Policies.PolicyJobKeys.SinceFormat, format, $"Job {role.Name}");
            foreach (var key in BackupExclusions.Properties.Select(rule => rule.Name).Where(job.Properties.ContainsKey))
                RecordFormat.RequireKey(key, BackupExclusions.SinceFormat, format, $"Job {role.Name}");
            if (job.Text("run") == ProofJob.Kind.Name && job.Properties.ContainsKey("snapshot"))
                RecordFormat.RequireKey("snapshot", ProofJob.SnapshotFormat, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey("boot"))
                RecordFormat.RequireKey("boot", 2, format, $"Job {role.Name}");
            if (job.Properties.ContainsKey(BackupSettings.ConsistencyKey))
                RecordFormat.RequireKey(
                    BackupSettings.ConsistencyKey,
                    BackupSettings.ConsistencyFormat,
                    format,
                    $"Job {role.Name}"
                );
        }
    }
}
