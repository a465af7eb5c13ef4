using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Feed;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Compliance;

/// <summary>Gathers what the compliance report is told from, and keeps the last report.</summary>
internal sealed partial class ComplianceWatch(AgentLink agent, PolicyDesk policies, Vaults.VaultWatch vaults,
    CoverageWatch coverage, ClusterFollower follower, RepositoryDatabase repository, TimeProvider time,
    ILogger<ComplianceWatch> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan JudgementLifetime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan JobPatience = 2 * PolicyKeeper.Interval;
    private readonly Dictionary<string, DateTimeOffset> _missingSince = [];
    private readonly ExposureHistory _exposure = new(repository);
    private readonly VerificationHistory _verifications = new(repository);
    private readonly AgentQueries _queries = new(agent);
    private (object Inputs, long At, Dictionary<string, Standby> Winners)? _successors;
    private bool _dependsOnTime;
    private IReadOnlyList<ThingFacts> _facts = [];
    private volatile Judgement _last = new([], null, 0, []);

    /// <summary>Gets the report, with the latest listings and with the vaults as they are now.</summary>
    public ImmutableArray<ThingCompliance> Things => WithVaults(Judge());

    /// <summary>Gets a value that is equal for as long as only time changes the report.</summary>
    public object Inputs => (_facts, coverage.Result, vaults.Version);

    /// <summary>Gets whether there was a report yet: before, that nothing is broken says nothing.</summary>
    public bool HasReported { get; private set; }

    /// <summary>Gets the policies that could not be judged in the last report: not all that they protect is in it.</summary>
    public ImmutableHashSet<string> Unjudged { get; private set; } = [];

    /// <summary>How long a change has to wait after a report: early reports take a twentieth of the time.</summary>
    public static TimeSpan RestAfter(TimeSpan took) => took * 20 < Interval ? took * 20 : Interval;

    /// <summary>The report as it is at a time, if nothing happens until then.</summary>
    public ImmutableArray<ThingCompliance> ThingsAt(DateTimeOffset at) =>
        WithVaults(Judge(_facts, coverage.Result, at));

    /// <summary>Gathers the facts.</summary>
    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        if (follower.View is null) return Interval;
        try
        {
            _dependsOnTime = false;
            _facts = await GatherAsync(follower.RequireCurrent(), cancellationToken);
            HasReported = true;
            return _dependsOnTime ? Interval : Rule.Refresh;
        }
        catch (HoldfastException notNow)
        {
            Log.NotReported(logger, notNow.Message);
            return Interval;
        }
    }

    /// <summary>Adds each item's age to its chart.</summary>
    public async Task<TimeSpan> SampleAsync(CancellationToken cancellationToken)
    {
        if (!HasReported || !repository.State.IsUp) return SampleInterval;
        var now = time.GetUtcNow();
        var samples =
            from thing in Things
            where thing.AgeSeconds is not null
            select new Sample(Chart.Rpo, thing.Key, now, thing.AgeSeconds!.Value);
        try
        {
            await repository.Samples.AddAsync([.. samples], cancellationToken);
        }
        catch (HoldfastException notNow)
        {
            Log.NotReported(logger, notNow.Message);
        }

        return SampleInterval;
    }

    private static ImmutableArray<ThingCompliance> Judge(
        IReadOnlyList<ThingFacts> facts, CoverageResult? listed, DateTimeOffset now) =>
        [.. facts.Select(one => ComplianceReport.Of(CopyVerdicts.WithListings(one, listed), now))];

    // Every new listing counts at once, so that this report never contradicts coverage. Ages grow without an input.
    private ImmutableArray<ThingCompliance> Judge()
    {
        var (facts, listed, last) = (_facts, coverage.Result, _last);
        if (ReferenceEquals(last.Facts, facts) && ReferenceEquals(last.Listed, listed)
            && time.GetElapsedTime(last.At) < JudgementLifetime)
            return last.Things;
        return (_last = new(facts, listed, time.GetTimestamp(), Judge(facts, listed, time.GetUtcNow()))).Things;
    }

    private ImmutableArray<ThingCompliance> WithVaults(ImmutableArray<ThingCompliance> things)
    {
        var unreachable = policies.All.ToDictionary(policy => policy.Name, policy => vaults.Unreachable(policy.Vaults));
        return [.. things.Select(
            thing => ComplianceReport.WithUnreachable(thing, unreachable.GetValueOrDefault(thing.Policy) ?? []))];
    }

    private async Task<List<ThingFacts>> GatherAsync(FeedView view, CancellationToken cancellationToken)
    {
        var all = policies.All;
        var unjudged = ImmutableHashSet.CreateBuilder<string>();
        var now = time.GetUtcNow();
        var winners = all.IsEmpty || view.Status.Nodes.Count == 1 ? [] : await WinnersAsync(view, cancellationToken);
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
                    var copy = await CopyAsync(vault, Made("backup") ?? Made("copy"), view, winners, cancellationToken);
                    // What was written since the last backup of a database is in its log, and as safe once that is in the vault.
                    if (Made("log") is { } logs && copy.Snapshots is { IsEmpty: false } bases
                        && await CopyAsync(vault, logs, view, winners, cancellationToken)
                            is { Snapshots: var more, NextDue: var due })
                        copy = copy with { Snapshots = [.. bases, .. more], NextDue = due ?? copy.NextDue };
                    string[] writers = [.. new[] { copy.Job, Made("log")?.Name }.OfType<string>()];
                    var past = await _exposure.ReadAsync(writers, copy.Snapshots, now, cancellationToken);
                    copies.Add(copy with { Past = past });
                }

                var owner = thing.Role is { } role
                    ? view.Status.Roles.FirstOrDefault(known => known.Name == role)?.Owner : thing.Node;
                var verifiers = own.Where(job => job.Purpose == "proof");
                things.Add(new ThingFacts
                {
                    Policy = policy, Thing = thing, Copies = [.. copies], Node = owner,
                    Proofs = await _verifications.ReadAsync(verifiers.Select(job => job.Name), cancellationToken),
                    RoleTakeover = thing.Role is { } name ? Takeover(winners.GetValueOrDefault(name)) : null,
                });
            }
        }

        Unjudged = unjudged.ToImmutable();
        return things;
    }

    private async Task<VaultCopy> CopyAsync(string vault, PolicyJob? job, FeedView view,
        Dictionary<string, Standby> winners, CancellationToken cancellationToken)
    {
        if (job is null || view.Jobs.GetValueOrDefault(job.Name) is not { Job: var info } detail)
            return new(vault, null, [], [], null, null, false, IsJobPending: job is not null && IsPending(job.Name));
        _missingSince.Remove(job.Name);
        var winner = winners.GetValueOrDefault(job.Name);
        var progress = info.Present is { State: JobState.Running } && job.Purpose != "log"
            ? await ProgressAsync(job.Name, cancellationToken) : null;
        return new VaultCopy(
            vault, job.Name, await SnapshotsAsync(job, detail, cancellationToken), [.. detail.Runs.Select(Describe)], info.Next,
            Takeover(winner), winner is not null, progress, info.Status is JobStatus.Retrying or JobStatus.Blocked or JobStatus.Paused or JobStatus.Disabled ? info.Reason : null);
    }

    // Only the job's owner knows it, so it is not in the view.
    private async Task<double?> ProgressAsync(string job, CancellationToken cancellationToken)
    {
        _dependsOnTime = true;
        return (await _queries.FindAsync(JobApi.Get.At(job), cancellationToken))?.Progress is { Total: > 0 } present
            ? Math.Clamp((double)present.Done / present.Total.Value, 0, 1) : null;
    }

    private bool IsPending(string job)
    {
        _dependsOnTime = true;
        _missingSince.TryAdd(job, time.GetUtcNow());
        return time.GetUtcNow() - _missingSince[job] < JobPatience;
    }

    // From the history while the database answers, else from the runs that the ledger keeps: protection is judged without the database too.
    private async Task<ImmutableArray<TakenSnapshot>> SnapshotsAsync(PolicyJob job, JobRuns detail,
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

    // Who would take each role over. That takes a plan for each node, so the start or end of a run does not repeat it.
    private async Task<Dictionary<string, Standby>> WinnersAsync(FeedView view, CancellationToken cancellationToken)
    {
        object inputs = (view.Status, view.Roles);
        if (_successors is { } last && last.Inputs.Equals(inputs) && time.GetElapsedTime(last.At) < Rule.Refresh)
            return last.Winners;
        var wanted = policies.All.Select(policies.Compile)
            .SelectMany(one => one.Jobs.Select(job => job.Name).Concat(one.Things.Select(thing => thing.Role)));
        var winners = await _queries.SuccessorsAsync(wanted.OfType<string>().Distinct(), cancellationToken);
        _successors = (inputs, time.GetTimestamp(), winners);
        return winners;
    }

    private static TimeSpan? Takeover(Standby? winner) => winner?.ExpectedTakeoverMs is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null;

    internal static long? Bytes(IReadOnlyDictionary<string, long> figures) => figures.TryGetValue("bytes", out var bytes) ? bytes : null;

    private static JobRun Describe(RunInfo run) => new() { Id = run.Id, Due = run.Due, State = run.State, Reason = run.Reason, Started = run.Started, Ended = run.Ended, Retried = run.Retried, Figures = run.Figures.ToImmutableSortedDictionary(StringComparer.Ordinal) };

    private sealed record Judgement(
        IReadOnlyList<ThingFacts> Facts, CoverageResult? Listed, long At, ImmutableArray<ThingCompliance> Things);

    private static partial class Log // Event ids 6200-6299: compliance.
    {
        [LoggerMessage(6200, LogLevel.Warning, "Could not evaluate compliance: {Reason}")]
        public static partial void NotReported(ILogger logger, string reason);
    }
}
