using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Compliance;
using Holdfast.Model.Presence;

namespace Holdfast.Management.Coverage;

/// <summary>Turns what has vanished from vaults, and the gaps in their logs, into gaps of coverage. Pure.</summary>
internal sealed class LossGaps(CoverageInput input)
{
    // Long enough for the next evaluation, which closes the alert.
    private static readonly TimeSpan RecentAcceptance = TimeSpan.FromHours(1);

    private readonly ILookup<string, (VaultState Vault, ExpectedPoint Point)> _points = (
        from vault in input.Vaults
        from point in vault.Expected?.Points ?? []
        where !point.IsPresent
        select (Vault: vault, Point: point)
    ).ToLookup(one => one.Point.Traits.Host);

    private readonly ILookup<string, (VaultState Vault, ExpectedLog Log)> _logs = (
        from vault in input.Vaults
        from log in vault.Expected?.Logs ?? []
        select (Vault: vault, Log: log)
    ).ToLookup(one => one.Log.Host);

    /// <summary>Returns the gap that keeps a recovery from the end of a database's log, if any.</summary>
    public LogGap? GapIn(VaultState vault, string database) =>
        _logs[database].FirstOrDefault(one => one.Vault.Location == vault.Location).Log?.Gap;

    /// <summary>Returns the jobs that have to take a base backup, because their log no longer protects.</summary>
    public IEnumerable<string> FindDueBackups()
    {
        var gaps =
            from one in _logs.SelectMany(same => same)
            where one.Log.Gap is not null && one.Vault.Problem is null
            select (Job: BaseJobOf(one.Vault, one.Log.Host), one.Log.Gap!.Since);

        // An event that cannot be replayed blocks every later commit, as a gap does.
        var failedReplays =
            from test in input.Jobs
            where
                test is { Options: ProofJob { Host: not null }, LastTest: { State: JobState.Failed, Ended: not null } }
            where test.LastTest!.Figures.Count > 0
            from vault in input.Vaults
            where vault.Problem is null && VaultState.Normalize(vault.Location) == test.Vault
            let job = BaseJobOf(vault, ((ProofJob)test.Options).Host!)
            where
                job?.Options is DatabaseJob database && EngineCapabilities.Find(database.Engine)?.UsesBinaryLog == true
            select (Job: job, Since: test.LastTest!.Ended!.Value);
        return from due in gaps.Concat(failedReplays)
            where due.Job?.Info is { Present: null, Status: not JobStatus.Paused }
            where !(due.Job!.Info!.Last?.Started > due.Since)
            select due.Job!.Name;
    }

    /// <summary>Repeats what the last base backups found that can make the replay of a saved log fail.</summary>
    public IEnumerable<string> DescribeReplayRisks() =>
        from job in input.Jobs
        where job.Info?.Last?.Figures.ContainsKey(DatabaseJob.ReplayRisksFigure) == true
        let database = job.Options.SnapshotHost()
        where input.Jobs.Any(log => log.IsWal && log.IsEnabled && log.LogOf == database)
        select $"Point-in-time recovery of {database} is at risk. Job {job.Name} reported: {job.Info!.Last!.Reason}.";

    public bool WasAccepted(IEnumerable<string> hosts) =>
        hosts
            .SelectMany(host => _points[host])
            .Any(one => one.Point.State == PresenceState.Accepted && input.Now - one.Point.Since < RecentAcceptance);

    /// <summary>Returns at most one gap of each kind.</summary>
    /// <param name="hosts">The hosts of an item's snapshots.</param>
    public IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> Of(IReadOnlyList<string> hosts)
    {
        var logs = hosts.SelectMany(host => _logs[host]).ToList();
        var missing = hosts.SelectMany(host => _points[host]).Where(one => one.Point.IsMissing).ToList();
        if ((missing.FirstOrDefault().Vault ?? logs.Find(one => one.Log.Loss is not null).Vault) is { } vault)
        {
            var reason = DescribeLoss(
                vault,
                [.. missing.Where(one => one.Vault.Location == vault.Location).Select(one => one.Point)],
                logs.Find(one => one.Vault.Location == vault.Location && one.Log.Loss is not null).Log
            );
            yield return (CoverageGap.PointMissing, reason, ClosingCommands.AcceptLoss(vault));
        }

        var gaps =
            from one in logs
            where one.Log.Gap is not null
            let job = BaseJobOf(one.Vault, one.Log.Host) ?? CopyJobOf(one.Vault, one.Log.Host, isSource: false)
            where job is not null
            orderby job.Options is CopyJob
            select (
                CoverageGap.LogGap,
                ControlCharacters.EscapeLine($"In vault {one.Vault.Name}: {one.Log.Gap!.Reason}"),
                ClosingCommands.Run(job) with
                {
                    MissingIn = one.Vault.Name,
                }
            );
        foreach (var gap in gaps.Take(1))
            yield return gap;
    }

    private string DescribeLoss(VaultState vault, List<ExpectedPoint> points, ExpectedLog? log)
    {
        List<string> lost = [];
        if (points is [.., var newest])
            lost.Add($"{Plural.Of(points.Count, "restore point")}, the newest from {Words.Time(newest.Time)}");
        if (log?.Loss is { } loss)
            lost.Add($"log between {loss.Base.UtcDateTime:u} and {loss.Until.UtcDateTime:u}");
        var host = log?.Host ?? points[0].Traits.Host;
        var copier =
            log is not null || points.Exists(point => point.State == PresenceState.Missing)
                ? CopyJobOf(vault, host, isSource: true) ?? CopyJobOf(vault, host, isSource: false)
                : null;
        return $"Removed from vault {vault.Name} outside Holdfast, although retention keeps it: "
            + $"{string.Join(", and ", lost)}."
            + (copier is null ? "" : $" Job {copier.Name} will copy it back, if the other vault has it.")
            + (
                vault.Expected!.DataKeptUntil(input.Now) is { } until
                    ? $" Until {Words.Time(until)}, a prune frees no space there, unless you accept the loss."
                    : ""
            );
    }

    /// <summary>The job that takes the base backups of the policy that saves a database's log.</summary>
    private VaultJobFacts? BaseJobOf(VaultState vault, string database)
    {
        var jobs = input
            .Jobs.Where(job => job.Vault == VaultState.Normalize(vault.Location) && job.Policy is not null)
            .Where(job => job.IsEnabled && job.Options is DatabaseJob && job.Options.SnapshotHost() == database)
            .ToList();
        return jobs.Find(job => job.IsBackup && jobs.Exists(log => log.IsWal && log.Policy == job.Policy));
    }

    private VaultJobFacts? CopyJobOf(VaultState vault, string host, bool isSource) =>
        input.Jobs.FirstOrDefault(job =>
            job is { IsEnabled: true, Options: CopyJob copy }
            && copy.Host == host
            && VaultState.Normalize((isSource ? copy.Source : copy.Vault).Location)
                == VaultState.Normalize(vault.Location)
        );
}
