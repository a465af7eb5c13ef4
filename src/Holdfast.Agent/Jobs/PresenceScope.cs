using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Presence;

namespace Holdfast.Agent.Jobs;

/// <summary>Tells a worker or a helper which restore points a vault should have (ADR 166). Pure.</summary>
internal static class PresenceScope
{
    // More would not fit into an assignment. A job then keeps the data of only the first items' vanished points.
    private const int MaxClaims = 2000;

    /// <summary>Returns the locations whose lists <see cref="AddTo"/> needs for a job.</summary>
    public static IEnumerable<string> VaultsOf(JobOptions? job) =>
        job switch
        {
            PruneJob prune => [prune.Vault.Location],
            CopyJob { Host: not null } copy => [copy.Vault.Location, copy.Source.Location],
            _ => [],
        };

    /// <param name="lists">The encoded list of each of <see cref="VaultsOf"/>, or null.</param>
    public static WorkerAssignment AddTo(
        WorkerAssignment assignment,
        JobOptions? job,
        ClusterView view,
        IReadOnlyList<byte[]?> lists
    )
    {
        if (job is PruneJob prune && lists[0] is { } expected)
        {
            var known = ContextOf(view, prune.Vault.Location, expected);
            return assignment with
            {
                Presence = known with
                {
                    Claims = [.. known.Claims.Take(MaxClaims)],
                    Forgotten = [.. known.Forgotten.Take(JobLedger.MaxForgotten)],
                },
            };
        }

        if (job is not CopyJob { Host: { } host } copy)
            return assignment;
        var lastCopy = RunsOf(view, assignment.Job)
            .Where(run => run.State == JobState.Completed)
            .Max(run => run.Started);
        var (target, source) = (ExpectedPointsDocument.Decode(lists[0]), ExpectedPointsDocument.Decode(lists[1]));
        var bases =
            from backup in JobsIn(view, copy.Source.Location)
            where backup.Options is DatabaseJob { Settings.Type: not "log" } database && database.Name == host
            where backup.Policy == PolicyJobKeys.PolicyIdOf(assignment.Properties)
            from run in backup.Ledger.Runs
            where run.Snapshot is not null && run.Ended > lastCopy
            select run.Snapshot!;
        return ForCopy(assignment with { NewBaseBackups = [.. bases] }, host, target, source, lastCopy);
    }

    /// <param name="lastCopy">The start of the job's last completed run.</param>
    public static WorkerAssignment ForCopy(
        WorkerAssignment assignment,
        string host,
        ExpectedPoints? target,
        ExpectedPoints? source,
        DateTimeOffset? lastCopy
    )
    {
        var log = source?.Logs.FirstOrDefault(one => one.Host == host);
        var loss = lastCopy > log?.Loss?.Since ? null : log?.Loss;
        return assignment with
        {
            // A loss that was not noticed yet waits too, or it would be repaired without a report.
            Withheld = target is null ? null : new(target.VaultId, IdsOf(target, isMissing: false)),
            CopyBack = source is null
                ? null
                : new(source.VaultId, IdsOf(source, isMissing: true), loss?.Base, loss?.Since),
            SourceLogSaved = log?.Gap is null ? assignment.SourceLogSaved : null,
        };

        List<string> IdsOf(ExpectedPoints list, bool isMissing) =>
            [
                .. from point in list.Points
                where point.Traits.Host == host && (point.State == PresenceState.Missing) == isMissing
                select point.Id,
            ];
    }

    public static PresenceContext ContextOf(ClusterView view, string vault, byte[]? expected)
    {
        var jobs = JobsIn(view, vault).ToList();
        var listed = ExpectedPointsDocument.Decode(expected)?.Points.Select(point => point.Id) ?? [];
        return new(
            expected,
            [.. RetentionScope.ClaimsIn(view, vault)],
            LogsSavedBy(jobs.SelectMany(job => job.Ledger.Runs, (job, run) => (job.Options, run))),
            [.. view.Ledgers.Values.SelectMany(ledger => ledger.Value.FindLate())],
            [.. jobs.SelectMany(job => job.Ledger.Forgotten).Intersect(listed)]
        );
    }

    /// <summary>Returns, for each database, a time from which on the jobs' vault must have a log snapshot.</summary>
    public static Dictionary<string, DateTimeOffset> LogsSavedBy(IEnumerable<(JobOptions? Job, JobRun Run)> runs)
    {
        var logs =
            from one in runs
            where
                one is { Job: VaultJob job, Run.State: JobState.Completed }
                && one.Run.Figures.GetValueOrDefault(DatabaseJob.VaultFigure) == job.Vault.Digest()
            let log = LastLogOf(one.Job, one.Run)
            where log is not null
            group log!.Value.Time by log!.Value.Host;
        return logs.ToDictionary(same => same.Key, same => same.Max());
    }

    private static (string Host, DateTimeOffset Time)? LastLogOf(JobOptions? job, JobRun run) =>
        job switch
        {
            DatabaseJob { Settings.Type: "log" } log when run is { Snapshot: not null, Started: { } started } => (
                log.Name,
                started
            ),
            CopyJob { Host: { } host } when run.Figures.GetValueOrDefault(CopyJob.LastLogFigure) is > 0 and var time =>
                (host, DateTimeOffset.FromUnixTimeMilliseconds(time)),
            _ => null,
        };

    private static IEnumerable<(JobOptions? Options, string? Policy, JobLedger Ledger)> JobsIn(
        ClusterView view,
        string vault
    )
    {
        var digest = new JobVault(vault, "").Digest();
        return from role in view.Roles.Values
            let resource = PolicyJobKeys.JobOf(role.Value)
            where resource?.Text("vault") is { } location && new JobVault(location, "").Digest() == digest
            let ledger = view.Ledgers.GetValueOrDefault(role.Value.Name).Value
            where ledger is not null
            select (
                JobKinds.OptionsOf(ledger.Job.Value, resource),
                PolicyJobKeys.PolicyIdOf(resource.Properties),
                ledger
            );
    }

    private static ImmutableArray<JobRun> RunsOf(ClusterView view, string job) =>
        view.Ledgers.GetValueOrDefault(new RoleName(job)).Value?.Runs ?? [];
}
