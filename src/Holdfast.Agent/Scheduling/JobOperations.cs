using Holdfast.Agent.Access;
using Holdfast.Agent.Events;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Tracing;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Scheduling;

/// <summary>What people ask of jobs. Any node carries it out: the ledger is in the store, and its owner follows it.</summary>
internal sealed class JobOperations(LocalNode local, ClusterOperations operations, PeerClient? peerClient, JobDesk desk, EventJournal journal, ClusterClock time)
{
    private static readonly TimeSpan LongestCalendar = TimeSpan.FromDays(366);
    private static readonly TimeSpan ProgressLimit = TimeSpan.FromSeconds(2);
    private readonly JobRegistry _jobs = new(local.RetryingRegistry);

    /// <summary>Every job, except the sessions of syncs.</summary>
    public IReadOnlyList<JobInfo> List() => List(operations.Situation().View);

    /// <inheritdoc cref="List()"/>
    public IReadOnlyList<JobInfo> List(ClusterView view)
    {
        return [.. view.Roles.Values.Where(role => role.Value.Sync is null).Select(role => JobReading.Find(role.Value) is var (job, resource) ? Describe(view, job, resource) : null).OfType<JobInfo>()];
    }

    /// <summary>One job.</summary>
    /// <exception cref="HoldfastException">Code <c>job.not-found</c>.</exception>
    public JobInfo Describe(ClusterView view, RoleName name)
    {
        var (job, resource) = Require(view, name);
        return Describe(view, job, resource);
    }

    /// <summary>One job, with its runs and how the present one goes.</summary>
    /// <exception cref="HoldfastException">Code <c>job.not-found</c>.</exception>
    public async Task<JobDetail> ShowAsync(RoleName name, Caller caller, CancellationToken cancellationToken)
    {
        var view = operations.Situation().View;
        var (job, resource) = Require(view, name);
        var info = Describe(view, job, resource);
        var runs = view.Ledgers.TryGetValue(name, out var ledger) ? ledger.Value.Runs : [];
        var checkpoint = info.Present is { } present ? (await _jobs.FindCheckpointAsync(name, present.Id, cancellationToken))?.Data : null;
        if (checkpoint is not null && job.Kind == CommandJob.Kind.Name && caller.Level < AccessLevel.Admin) checkpoint = $"\"{SecretText.Masked}\""; // Its program can store anything there.
        return new JobDetail(info, caller.Show(view.Roles[name].Value), checkpoint, info.Present is null ? null : await ProgressAsync(view, name, cancellationToken), [.. runs.Select(RunReport.Describe)]);
    }

    /// <summary>The runs of a job that were due, and that are to come.</summary>
    /// <exception cref="HoldfastException">Codes <c>job.not-found</c>, <c>request.invalid</c>.</exception>
    public JobCalendar Calendar(RoleName name, DateTimeOffset? from, DateTimeOffset? to)
    {
        var (view, now) = (operations.Situation().View, time.GetUtcNow());
        var (job, _) = Require(view, name);
        var (begin, end) = (from ?? now - TimeSpan.FromDays(1), to ?? now + TimeSpan.FromDays(7));
        if (end < begin) throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"to ({end:O}) is before from ({begin:O}).", "Give the earlier time as from.");
        if (end - begin > LongestCalendar) throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"The period from {begin:O} to {end:O} exceeds one year.", "Request a shorter period.");
        var ledger = view.Ledgers.TryGetValue(name, out var known) ? known.Value : JobLedger.New(name, now);
        var past = ledger.Runs.Where(run => run.Due >= begin && run.Due <= end)
            .Select(run => new CalendarRun(run.Id, run.Due, run.Started, run.State, run.Reason, Past: true, run.Attempt?.Node.Value, RunReport.Describe(run).Status));
        var held = WhyHeld(view, name);
        var coming = JobForecast.Between(job, ledger, begin, end, JobSurroundingsReading.Of(view, job, OwnerOf(view, name)))
            .Select(run => held is null || run.State == JobState.Skipped ? run : run with { Begins = null, State = JobState.Paused, Reason = $"the job is {held}" })
            .Select(run => new CalendarRun(run.Run, run.Due, run.Begins, run.State, run.Reason, Past: false, null));
        return new JobCalendar(name.Value, begin, end, [.. past.Concat(coming).OrderBy(run => run.Due)]);
    }

    /// <summary>Asks for a run now, if the caller's level is enough for what the job does.</summary>
    /// <exception cref="HoldfastException">Codes <c>job.not-found</c>, <c>job.refused</c>, <c>access.denied</c>.</exception>
    public Task<JobRunAnswer> RunAsync(RoleName name, Caller caller, bool isFresh, CancellationToken cancellationToken)
    {
        var view = operations.Situation().View;
        var hasRun = Describe(view, name).Last is not null;
        var role = view.Roles[name].Value;
        // A mask can change what a job means, so it applies only to the text of the refusal.
        var impact = RoleEffects.OfRunning(role, hasRun) with { What = RoleEffects.OfRunning(RoleMask.Of(role), hasRun).What };
        impact.RequireLevel(caller.Who, caller.Level);
        return RunAsync(name, isFresh, cancellationToken);
    }

    /// <summary>Asks for a run now.</summary>
    /// <exception cref="HoldfastException">Codes <c>job.not-found</c>, <c>job.refused</c>.</exception>
    public async Task<JobRunAnswer> RunAsync(RoleName name, bool isFresh, CancellationToken cancellationToken)
    {
        var id = $"{JobRun.IdOf(time.GetUtcNow())}-{Guid.NewGuid().ToString("N")[..6]}";
        if (Traces.Parent is { } parent) // Before its owner hears of it.
            await _jobs.KeepTraceAsync(name, new RunTrace(id, parent), cancellationToken);
        var (run, row) = (id, (JobRun?)null);
        var message = await WantAsync(name, Request, Meaning, cancellationToken);
        var hasBegun = run != id && row?.Attempt is not null
            && (row.NotBefore is null || await _jobs.FindCheckpointAsync(name, run, cancellationToken) is not null);
        return new JobRunAnswer(run, message)
        {
            HasBegun = hasBegun,
            Warning = WhyRunWaits(operations.Situation().View, name),
        };

        LedgerVerdict Request(JobLedger ledger)
        {
            (run, var verdict) = RunRequests.Decide(ledger, id, time.GetUtcNow(), isFresh);
            row = ledger.Find(run);
            return verdict;
        }

        string Meaning() =>
            run == id ? $"has queued run {run}"
            : row?.NotBefore is not null ? $"retries run {run} now"
            : row?.Attempt is null ? $"has already queued run {run}"
            : $"has just started run {run}, so no other was queued";
    }

    /// <summary>Records what somebody wants of a job.</summary>
    /// <exception cref="HoldfastException">Codes <c>job.not-found</c>, <c>job.refused</c>.</exception>
    public Task<string> WantAsync(
        RoleName name, Func<JobLedger, LedgerVerdict> want, string meaning, CancellationToken cancellationToken) =>
        WantAsync(name, want, () => meaning, cancellationToken);

    private async Task<string> WantAsync(
        RoleName name, Func<JobLedger, LedgerVerdict> want, Func<string> meaning, CancellationToken cancellationToken)
    {
        Require(operations.Situation().View, name);
        var (title, command) = operations.Situation().View.IsSync(name) ? ("Sync", "sync") : ("Job", "job");
        switch (await _jobs.WantAsync(name, want, time.GetUtcNow(), cancellationToken))
        {
            case JobOutcome.Refused refused: throw new HoldfastException(ErrorKind.Conflict, "job.refused", $"{title} {name}: {refused.Reason}", $"See 'holdfast {command} show {name}'.");
            case JobOutcome.CouldNotAsk unknown: throw new StoreUnavailableException($"The change may or may not have been saved: {unknown.Reason}");
        }

        await local.Feed.RefreshAsync(cancellationToken);
        var message = $"{title} {name} {meaning()}.";
        journal.Add("job.asked", message, name.Value);
        return message;
    }

    private async Task<WorkerMessage.Progress?> ProgressAsync(ClusterView view, RoleName name, CancellationToken cancellationToken)
    {
        if (!view.Placements.TryGetValue(name, out var placement) || placement.Value is not { IsFree: false, Owner: { } owner }) return null;
        if (owner == local.Name) return desk.ProgressOf(name);
        return peerClient is { } peers && view.Nodes.TryGetValue(owner, out var node) ? (await peers.TryAskAsync(node.Value, $"v1/peer/jobs/{name}/progress", PeerJson.Default.ProgressAnswer, ProgressLimit, cancellationToken))?.Progress : null;
    }

    private JobInfo Describe(ClusterView view, JobSpec job, ResourceSpec resource)
    {
        var now = time.GetUtcNow();
        var ledger = view.Ledgers.TryGetValue(job.Name, out var known) ? known.Value : JobLedger.New(job.Name, now);
        var owner = OwnerOf(view, job.Name);
        var around = JobSurroundingsReading.Of(view, job, owner, owner is { } other && other != local.Name ? time.SkewOf(other) : time.Doubt);
        // What its owner would do now, by the function that it does it by.
        var decision = JobPlanner.Decide(job, ledger, ledger.Open is { State: JobState.Running } running ? running.Id : null, now, around);
        var (state, reason, next) = decision switch
        {
            JobDecision.Wait wait => (wait.State, wait.Reason, wait.Until),
            JobDecision.Start start => (ledger.Open?.Attempt is null ? JobState.Waiting : JobState.Resuming, start.Reason, now),
            JobDecision.Await due => (JobState.Waiting, due.Reason, null),
            JobDecision.Stop stop => (JobState.Running, $"stopping: {stop.Reason}", now),
            _ => (ledger.Open?.State ?? JobState.Waiting, "updating its run history", (DateTimeOffset?)now),
        };
        if (view.ClientOf(view.Roles[job.Name].Value) is { } client && !view.IsThere(client.Name))
            (state, reason, owner) = (ledger.Open is null ? JobState.Waiting : JobState.Resuming, $"waiting to start: machine {client.Name} is offline; {reason}", null);
        else if (owner is null) (state, reason) = (ledger.Open?.State ?? JobState.Waiting, $"{WhyNowhere(view, job.Name)}; {reason}");
        // A job that no other node can take stays assigned to its lost owner.
        var isOwnerDown = owner is { } assigned && !view.IsThere(assigned);
        if (isOwnerDown) reason = $"node {owner} is down; {reason}";
        var status = owner is null || isOwnerDown ? JobStatusRules.WithoutOwner(ledger, view.Roles[job.Name].Value.Desired == DesiredState.Offline) : JobStatusRules.Of(job, ledger, around, decision);
        var last = ledger.Runs.FirstOrDefault(run => !run.IsOpen);
        var info = new JobInfo(
            job.Name.Value, job.Kind, resource.Text("schedule") ?? "on-demand", state, reason, owner?.Value, next,
            last is null ? null : RunReport.Describe(last), ledger.Open is { } open ? RunReport.Describe(open) : null, ledger.Open is null ? last?.Ended + job.RemoveAfter : null, status,
            last is null ? null : JobKinds.OptionsOf(job.Name.Value, resource)?.OverwrittenPath());
        var colocated = view.Roles[job.Name].Value.Affinity.Where(other => other.Required).Select(other => other.Role);
        info = info with { Zone = resource.Text("zone"), With = colocated.Select(role => role.Value).FirstOrDefault() };
        return PolicyJobNames.Annotate(info, resource, view);
    }

    private string? WhyRunWaits(ClusterView view, RoleName name)
    {
        if (WhyHeld(view, name) is { } held) return $"The run waits: {name} is {held}.";
        var (job, _) = Require(view, name);
        var (now, calendars) = (time.GetUtcNow(), JobSurroundingsReading.Of(view, job, null).Calendars);
        return job.Hours is not { } hours || hours.IsOpen(now, calendars) ? null
            : hours.NextChange(now, calendars) is { } opens
                ? $"The run waits until {opens.UtcDateTime:u}, because of the job's window or blackout."
            : "The run waits: the job's window and blackout never let it run.";
    }

    private static string? WhyHeld(ClusterView view, RoleName job) =>
        view.Roles.TryGetValue(job, out var role) && role.Value.Desired == DesiredState.Offline ? Disabled(role.Value)
        : view.Ledgers.TryGetValue(job, out var ledger) && ledger.Value.Hold is not null ? "paused until it is resumed"
        : null;

    private static string Disabled(RoleSpec job) =>
        PolicyJobKeys.JobOf(job)?.Text(PolicyJobKeys.Policy) is { } policy
            ? $"disabled (if policy {policy} is suspended, resume it; otherwise run 'holdfast role start {job.Name}')"
            : $"disabled (enable it with 'holdfast role start {job.Name}')";

    private static NodeName? OwnerOf(ClusterView view, RoleName job) =>
        view.Placements.TryGetValue(job, out var placement) && placement.Value is { Phase: PlacementPhase.Assigned, Owner: { } node } ? node : null;

    private static string WhyNowhere(ClusterView view, RoleName job)
    {
        var role = view.Roles[job].Value;
        if (ClusterStop.Covers(view, job)) return "the cluster is stopped (start it with 'holdfast cluster start')";
        if (role.Desired == DesiredState.Offline) return Disabled(role);
        if (view.Placements.TryGetValue(job, out var placement) && placement.Value.Phase == PlacementPhase.Failed) return "not assigned to a node: its role failed";
        if (role.Affinity.FirstOrDefault(other => other.Required) is { } company && (!view.Placements.TryGetValue(company.Role, out var there) || there.Value.IsFree)) return $"colocated role {company.Role} has no owner";
        return role.PossibleOwners.IsEmpty ? "not assigned to a node" : $"not assigned to a node; it can run only on {string.Join(", ", role.PossibleOwners)}";
    }

    private static (JobSpec Job, ResourceSpec Resource) Require(ClusterView view, RoleName name) =>
        view.Roles.TryGetValue(name, out var role) && JobReading.Find(role.Value) is { } found ? found
        : throw new HoldfastException(ErrorKind.NotFound, "job.not-found", $"There is no job {name}.",
            PolicyJobNames.PoliciesOf(view).Contains(name.Value)
                ? $"It is a policy: start it with 'holdfast policy run {name}', or see its jobs in 'holdfast job list'."
                : "See 'holdfast job list'.",
            details: new(SuggestedAction.Show("job")));
}
