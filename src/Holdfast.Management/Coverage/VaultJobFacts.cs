using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>A job that works on a vault, whether a policy or a user declared it.</summary>
/// <param name="Node">The only node that it names.</param>
/// <param name="Role">The role that it follows.</param>
internal sealed record VaultJobFacts(
    string Name,
    VaultJob Options,
    string? Node,
    string? Role,
    string? Policy,
    string? Thing
)
{
    public JobInfo? Info { get; init; }

    public JobSpec? Spec { get; init; }

    /// <summary>Gets the last run of a verification job that completed or failed.</summary>
    public RunInfo? LastTest { get; init; }

    /// <summary>Gets the time up to which a WAL job has saved every commit.</summary>
    public DateTimeOffset? WalSaved { get; init; }

    /// <summary>Gets the last run of a check job that reached a verdict, if it found errors.</summary>
    public RunInfo? FailedCheck { get; init; }

    public string Vault => VaultState.Normalize(Options.Vault.Location);

    public bool IsEnabled => Info?.Status != JobStatus.Disabled;

    public bool IsWal => Options is DatabaseJob { Settings.Type: "log" };

    /// <summary>Gets the database whose log it saves or copies.</summary>
    public string? LogOf =>
        IsWal ? Options.SnapshotHost()
        : Options is CopyJob { LogJob: not null } copy ? copy.Host
        : null;

    public bool IsBackup => !IsWal && Options.SnapshotHost() is not null;

    /// <summary>Gets the vault that its last run found to be a second name of another; null for none.</summary>
    public string? Alias =>
        Info?.Last?.Figures.ContainsKey(VaultJob.AliasFigure) != true ? null
        : Options is CopyJob { Source.Location: var source } && VaultPlace.IsSecondName(source, Options.Vault.Location)
            ? VaultState.Normalize(source)
        : Vault;

    public static IEnumerable<VaultJobFacts> Of(ClusterTopology topology) =>
        from role in topology.Roles.Values
        from resource in role.Resources
        where resource.Type == JobRoles.ResourceType && !role.Deleting
        let options = JobKinds.OptionsOf(role.Name.Value, resource) as VaultJob
        where options is not null
        orderby role.Name.Value
        select new VaultJobFacts(
            role.Name.Value,
            options,
            role.PossibleOwners is [var node] ? node.Value : null,
            (options as DatabaseJob)?.Role ?? FollowedBy(role),
            resource.Text("policy"),
            resource.Text("thing")
        )
        {
            Spec = JobReading.Read(role.Name, resource, out _),
        };

    /// <summary>What a snapshot of it would hold.</summary>
    public SnapshotContent Declared(ClusterTopology topology) =>
        new(
            Options.SnapshotHost() ?? Name,
            Node ?? topology.OnlyNode(Role),
            Options is ManifestJob
                ? [SnapshotMatcher.ManifestPath(topology.Cluster.Name, topology.Cluster.Id)]
                : [.. Options.DataPaths()],
            [.. topology.Disks.Where(disk => Role is null || disk.Role == Role).Select(disk => disk.Id)],
            new()
            {
                Machine = Options is BackupJob { Machine: true },
                DatabaseBackup = (Options as DatabaseJob)?.Settings.Type,
                Excludes = (Options as BackupJob)?.Exclude ?? [],
                ExcludesIgnoringCase = (Options as BackupJob)?.Exclusions?.IgnoringCase,
            }
        );

    /// <inheritdoc cref="DatabaseJob.SavedBy"/>
    public DateTimeOffset? SavedBy(RunInfo run) =>
        DatabaseJob.SavedBy(run.State, run.Started, run.Figures, Options.Vault);

    private static string? FollowedBy(RoleSpec job) =>
        job.IsJobOnly() ? job.Affinity.FirstOrDefault(affinity => affinity.Required)?.Role.Value : job.Name.Value;
}
