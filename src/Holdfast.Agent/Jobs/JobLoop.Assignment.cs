using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Tracing;

namespace Holdfast.Agent.Jobs;

/// <content>What a worker is told.</content>
internal sealed partial class JobLoop
{
    private ImmutableArray<AttachedVolume> AttachedHere => _desk.Feed.Current is { } state ? Volumes.SharedVolumes.AttachedTo(state.View, _resource.Node) : [];

    private NodeSettings OfNode => _desk.Feed.Current?.View.SettingsOf(_resource.Node) ?? NodeSettings.None;

    private async Task<WorkerAssignment> AssignmentOfAsync(ResourceSpec resource, JobLedger ledger, JobRun row, RunAttempt attempt, JobCheckpoint? checkpoint, ImmutableSortedDictionary<string, VaultLogin> logins) => WithFreezable(resource, new()
    {
        Job = Job.Value, Run = row.Id, Due = row.Due, Attempt = attempt.Number, Epoch = _owner.Epoch.ToString(), Node = _resource.Node.Value, Claimed = row.Claimed, Late = [.. ledger.FindLate()],
        Checkpoint = checkpoint is null ? null : JsonDocument.Parse(checkpoint.Data).RootElement.Clone(),
        Party = _desk.Feed.Current?.View.Settings is { } cluster ? new AttemptName(cluster.Id, Job, row.Id, attempt.Epoch, attempt.Nonce).ToString() : null,
        Cluster = _desk.Feed.Current?.View.Settings?.Id,
        Nodes = _desk.Feed.Current?.View.Nodes.Keys.Select(node => node.Value).ToList(),
        Predecessors = _desk.Feed.Current?.View.Settings?.Predecessors,
        Forks = _desk.Feed.Current?.View.Settings?.Forks,
        PrunedBy = _desk.Feed.Current is { } now ? PruneDelegation.FindLaterJob(now.View, Job, row) : null,
        KeepsTrash = _desk.KeepsTrash(),
        DataIds = _desk.Feed.Current is { } present ? CurrentData.IdsOf(present.View) : null,
        HasBackupJob = _desk.Feed.Current is { View.Roles: var roles }
            && PruneScope.HasBackupJob(resource, roles.Values.Select(role => role.Value)),
        ReadUntil = ledger.Runs.FirstOrDefault(run => run.Figures.ContainsKey(CheckJob.ReadUntilFigure))
            ?.Figures[CheckJob.ReadUntilFigure],
        ExpectedVault = _resource.DataGuard?.ExpectVault(Job, resource),
        Claims = _desk.Feed.Current is { } latest ? RetentionScope.ClaimsFor(latest.View, Job, resource) : null,
        SourceLogSaved = _desk.Feed.Current is { } feed ? RetentionScope.LogSavedFor(feed.View, resource) : null,
        Trace = Traces.Parent,
        BytesPerSecond = NodeSettingsRules.Bandwidth(resource.Text("bandwidth") is { } rate ? JobReading.BytesOf(rate) : null, OfNode.Bandwidth), ReadBytesPerSecond = OfNode.Bandwidth,
        VirtualMachines = AssignedVms.For(JobKinds.OptionsOf(Job.Value, resource), _desk.Feed.Current?.View, _resource.Node, _desk.Files),
        Attached = AttachedHere, Logins = logins,
        Shared = IsMachineBackup(resource) && _desk.Feed.Current is { } all ? Volumes.SharedVolumes.All(all.View) : [], StateDirectory = _desk.Files.StateDirectory,
        Disks = _desk.Feed.Current is { } state ? await DisksOfJob.FindAsync(state.View, RoleNow ?? _resource.Role, resource, _resource.Node, _abandoned.Token) : [],
        Properties = _desk.Feed.Current is { } known ? DatabaseJobs.PropertiesOn(known.View, resource, _resource.Node) : resource.Properties,
    });

    /// <summary>Adds what the vaults of a prune job or a copy should hold.</summary>
    private async Task<WorkerAssignment> WithExpectedPointsAsync(WorkerAssignment assignment, ResourceSpec resource)
    {
        var options = JobKinds.OptionsOf(Job.Value, resource);
        List<byte[]?> lists = [];
        foreach (var name in PresenceScope.VaultsOf(options).Select(ExpectedPointsDocument.NameOf))
            lists.Add(ExpectedPointsDocument.DataOf(await _desk.Jobs.FindDocumentAsync(name, _abandoned.Token)));
        return _desk.Feed.Current is { } state
            ? PresenceScope.AddTo(assignment, options, state.View, lists)
            : assignment;
    }

    /// <summary>Adds the disks that the leash mounted, if a file backup reads those of exactly one role.</summary>
    private WorkerAssignment WithFreezable(ResourceSpec resource, WorkerAssignment assignment) =>
        _desk.BeginFreeze is not null && JobKinds.OptionsOf(Job.Value, resource) is BackupJob && WorkerFreezes.RoleOf(assignment.Disks) is { } name
        && _desk.Feed.Current is { } state && state.View.Roles.TryGetValue(name, out var role)
            ? assignment with { Freezable = [.. BackupFreeze.UnitsOf(role.Value).Keys.Intersect(assignment.Disks.Select(disk => disk.Folder))] } : assignment;

    private bool IsMachineBackup(ResourceSpec resource) => JobKinds.OptionsOf(Job.Value, resource) is BackupJob { Machine: true };

    private bool UsesCache(ResourceSpec resource) => JobKinds.OptionsOf(Job.Value, resource)?.UsesCache() == true;

    private IReadOnlyList<string> SecretsOf(ResourceSpec resource) => JobKinds.OptionsOf(Job.Value, resource) is { } options ? [.. options.Servers(), .. options.SealedPasswords()] : [];

    private Task<ImmutableSortedDictionary<string, VaultLogin>> LoginsOfAsync(ResourceSpec resource) =>
        _desk.Logins is { } find && SecretsOf(resource) is { Count: > 0 } secrets ? find(secrets, _abandoned.Token) : Task.FromResult(ImmutableSortedDictionary<string, VaultLogin>.Empty);

    /// <summary>A worker quotes its hooks, which must show no more than the masked declaration does.</summary>
    private static Func<string, string> RedactorOf(ResourceSpec resource, RunAs runAs) => output => runAs.Redact(
        ((string?[])[resource.Text("pre-command"), resource.Text("post-command")]).OfType<string>()
            .Aggregate(output, (text, hook) => text.Contains(hook, StringComparison.Ordinal) ? text.Replace(hook, SecretText.MaskCommand(hook), StringComparison.Ordinal) : text));

    /// <summary>The variables that an adopted worker has. It is not left alone because a secret cannot be read.</summary>
    private async Task<RunAs> RunAsAgainAsync()
    {
        var resource = Declared?.Resource ?? _resource.Resource;
        try
        {
            return await RunAs.OpenAsync(resource, _resource.Node, _resource.Secrets, _abandoned.Token);
        }
        catch (HoldfastException)
        {
            return RunAs.Of(resource, _resource.Node);
        }
    }

    private async Task<WorkerAssignment> AssignmentAgainAsync(JobLedger ledger, JobRun row, RunAttempt attempt)
    {
        var (resource, logins) = (Declared?.Resource ?? _resource.Resource, ImmutableSortedDictionary<string, VaultLogin>.Empty);
        try
        {
            logins = await LoginsOfAsync(resource);
        }
        catch (HoldfastException)
        {
            // It most likely has them, and must not be left alone for this.
        }

        var checkpoint = await _desk.Jobs.FindCheckpointAsync(Job, row.Id, _abandoned.Token);
        var assignment = await AssignmentOfAsync(resource, ledger, row, attempt, checkpoint, logins);
        return await WithExpectedPointsAsync(assignment, resource);
    }
}
