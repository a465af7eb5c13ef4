using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Compliance;

/// <summary>Gathers what the compliance report is told from, every few seconds, and keeps the last report.</summary>
internal sealed partial class ComplianceWatch(AgentLink agent, PolicyDesk policies, Vaults.VaultWatch vaults,
    CoverageWatch coverage, ClusterFollower follower, RepositoryDatabase repository, TimeProvider time,
    ILogger<ComplianceWatch> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan JobPatience = 2 * PolicyKeeper.Interval;
    private readonly Dictionary<string, DateTimeOffset> _missingSince = [];
    private readonly ExposureHistory _exposure = new(repository);
    private readonly VerificationHistory _verifications = new(repository);
    private DateTimeOffset _sampled;
    private volatile bool _isOutdated;
    private IReadOnlyList<ThingFacts> _facts = [];
    private volatile Judgement _last = new([], null, []);

    /// <summary>Gets the report, with the latest listings and with the vaults as they are now.</summary>
    public ImmutableArray<ThingCompliance> Things
    {
        get
        {
            var unreachable = policies.All.ToDictionary(policy => policy.Name, policy => vaults.Unreachable(policy.Vaults));
            return [.. Judge().Select(
                thing => ComplianceReport.WithUnreachable(thing, unreachable.GetValueOrDefault(thing.Policy) ?? []))];
        }
    }

    /// <summary>Gets whether there was a report yet: before, that nothing is broken says nothing.</summary>
    public bool HasReported { get; private set; }

    /// <summary>Gets the policies that could not be judged in the last report: not all that they protect is in it.</summary>
    public ImmutableHashSet<string> Unjudged { get; private set; } = [];

    /// <summary>Brings the next report forward, because a run has ended.</summary>
    public void MarkOutdated() => _isOutdated = true;

    /// <summary>Reports until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            _isOutdated = false;
            var started = time.GetTimestamp();
            try
            {
                if (follower.Status is { } cluster)
                {
                    _facts = await GatherAsync(cluster, cancellationToken);
                    HasReported = true;
                    await SampleAsync(cancellationToken);
                }
            }
            catch (HoldfastException notNow)
            {
                Log.NotReported(logger, notNow.Message);
            }

            // Early reports take at most a twentieth of the time.
            var earliest = time.GetElapsedTime(started) * 20;
            for (var waited = TimeSpan.Zero; waited < Interval && !(_isOutdated && waited > earliest); waited += Tick)
                await Task.Delay(Tick, time, cancellationToken);
        }
    }

    // Every new listing counts at once, so that this report never contradicts coverage.
    private ImmutableArray<ThingCompliance> Judge()
    {
        var (facts, listed, now) = (_facts, coverage.Result, time.GetUtcNow());
        if (_last is var last && ReferenceEquals(last.Facts, facts) && ReferenceEquals(last.Listed, listed))
            return last.Things;
        ImmutableArray<ThingCompliance> things =
            [.. facts.Select(one => ComplianceReport.Of(CopyVerdicts.WithListings(one, listed), now))];
        _last = new(facts, listed, things);
        return things;
    }

    private async Task<List<ThingFacts>> GatherAsync(ClusterStatus cluster, CancellationToken cancellationToken)
    {
        var all = policies.All;
        var unjudged = ImmutableHashSet.CreateBuilder<string>();
        var now = time.GetUtcNow();
        var jobs = (all.IsEmpty ? [] : await agent.CallAsync(JobApi.List, cancellationToken)).ToLookup(job => job.Name);
        List<ThingFacts> things = [];
        foreach (var policy in all)
        {
            var compiled = policies.Compile(policy);
            if (!compiled.Problems.IsEmpty)
            {
                // Something that it names is not known now, perhaps because a machine has not told yet: what was said of it last still stands.
                unjudged.Add(policy.Name);
                things.AddRange(_facts.Where(thing => thing.Policy.Name == policy.Name));
                continue;
            }

            var jobsByItem = compiled.Jobs.ToLookup(job => job.Thing);
            foreach (var thing in compiled.Things)
            {
                var own = jobsByItem[thing.JobKey];
                List<VaultCopy> copies = [];
                foreach (var vault in policy.AllVaults)
                {
                    PolicyJob? Made(string purpose) =>
                        own.FirstOrDefault(job => job.Purpose == purpose && job.Vault == vault);
                    var copy = await CopyAsync(vault, Made("backup") ?? Made("copy"), jobs, cancellationToken);
                    // What was written since the last backup of a database is in its log, and as safe once that is in the vault.
                    if (Made("log") is { } logs && copy.Snapshots is { IsEmpty: false } bases
                        && await CopyAsync(vault, logs, jobs, cancellationToken)
                            is { Snapshots: var more, NextDue: var due })
                        copy = copy with { Snapshots = [.. bases, .. more], NextDue = due ?? copy.NextDue };
                    string[] writers = [.. new[] { copy.Job, Made("log")?.Name }.OfType<string>()];
                    var past = await _exposure.ReadAsync(writers, copy.Snapshots, now, cancellationToken);
                    copies.Add(copy with { Past = past });
                }

                var owner = thing.Role is { } role ? cluster.Roles.FirstOrDefault(known => known.Name == role)?.Owner : thing.Node;
                var verifiers = own.Where(job => job.Purpose == "proof");
                things.Add(new ThingFacts
                {
                    Policy = policy, Thing = thing, Copies = [.. copies], Node = owner,
                    Proofs = await _verifications.ReadAsync(verifiers.Select(job => job.Name), cancellationToken),
                    RoleTakeover = thing.Role is { } name ? Takeover(await WinnerAsync(name, cancellationToken)) : null,
                });
            }
        }

        Unjudged = unjudged.ToImmutable();
        return things;
    }

    private async Task<VaultCopy> CopyAsync(
        string vault, PolicyJob? job, ILookup<string, JobInfo> jobs, CancellationToken cancellationToken)
    {
        if (job is null || jobs[job.Name].FirstOrDefault() is not { } info)
            return new(vault, null, [], [], null, null, false, IsJobPending: job is not null && IsPending(job.Name));
        _missingSince.Remove(job.Name);
        var detail = await agent.CallAsync(JobApi.Get.At(job.Name), cancellationToken);
        var winner = await WinnerAsync(job.Name, cancellationToken);
        var progress = detail.Progress is { Total: > 0 } present ? Math.Clamp((double)present.Done / present.Total.Value, 0, 1) : (double?)null;
        return new VaultCopy(
            vault, job.Name, await SnapshotsAsync(job, detail, cancellationToken), [.. detail.Runs.Select(Describe)], info.Next,
            Takeover(winner), winner is not null, progress, info.Status is JobStatus.Retrying or JobStatus.Blocked or JobStatus.Paused or JobStatus.Disabled ? info.Reason : null);
    }

    private bool IsPending(string job)
    {
        _missingSince.TryAdd(job, time.GetUtcNow());
        return time.GetUtcNow() - _missingSince[job] < JobPatience;
    }

    // From the history while the database answers, else from the runs that the ledger keeps: protection is judged without the database too.
    private async Task<ImmutableArray<TakenSnapshot>> SnapshotsAsync(PolicyJob job, JobDetail detail,
        CancellationToken cancellationToken)
    {
        var runs = detail.Runs.Where(run => run is { State: JobState.Completed, Started: not null, Ended: not null })
            .Select(run => new TakenSnapshot(DatabaseJob.DataTimeOf(run.Started!.Value, run.Figures), run.Ended!.Value,
                Bytes(run.Figures), run.Status == RunStatus.Incomplete))
            .Where(run => run.Taken > DateTimeOffset.UnixEpoch).ToList();
        try
        {
            var page = await repository.Operations.ListAsync(new OperationsQuery(Job: job.Name, State: "completed") { Limit = ListQuery.MostRows }, cancellationToken);
            runs.AddRange(ExposureHistory.SnapshotsOf(page));
        }
        catch (HoldfastException down) when (down.Code == "repository.down")
        {
        }

        // A run that a wrong clock dated in the future would satisfy the RPO until then.
        return [.. runs.Where(run => !LedgerClockRules.IsAhead(run.Taken, time.GetUtcNow())).DistinctBy(run => run.Taken)];
    }

    // Who would take a role over; null when nobody would, or there is no such role any more.
    private async Task<Standby?> WinnerAsync(string role, CancellationToken cancellationToken)
    {
        try
        {
            var standbys = await agent.CallAsync(RoleApi.ListStandbys.At(role), cancellationToken);
            return standbys.FirstOrDefault(standby => standby.WouldWin);
        }
        catch (HoldfastException gone) when (gone.Kind == ErrorKind.NotFound)
        {
            return null;
        }
    }

    private static TimeSpan? Takeover(Standby? winner) => winner?.ExpectedTakeoverMs is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null;

    private async Task SampleAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (now - _sampled < SampleInterval || !repository.State.IsUp) return;
        _sampled = now;
        await repository.Samples.AddAsync([.. Things.Where(thing => thing.AgeSeconds is not null).Select(thing => new Sample(Chart.Rpo, thing.Key, now, thing.AgeSeconds!.Value))], cancellationToken);
    }

    internal static long? Bytes(IReadOnlyDictionary<string, long> figures) => figures.TryGetValue("bytes", out var bytes) ? bytes : null;

    private static JobRun Describe(RunInfo run) => new() { Id = run.Id, Due = run.Due, State = run.State, Reason = run.Reason, Started = run.Started, Ended = run.Ended, Retried = run.Retried, Figures = run.Figures.ToImmutableSortedDictionary(StringComparer.Ordinal) };

    private sealed record Judgement(
        IReadOnlyList<ThingFacts> Facts, CoverageResult? Listed, ImmutableArray<ThingCompliance> Things);

    private static partial class Log // Event ids 6200-6299: compliance.
    {
        [LoggerMessage(6200, LogLevel.Warning, "Could not evaluate compliance: {Reason}")]
        public static partial void NotReported(ILogger logger, string reason);
    }
}
