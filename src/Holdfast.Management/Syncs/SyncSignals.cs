using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Syncs;

/// <summary>
/// The problems of syncs as alert signals. One cause gives one signal: the lag or the failed run that follows from a
/// hold, a missing endpoint or failing files is not reported again. Pure.
/// </summary>
/// <param name="upNodes">The members and clients that are up.</param>
/// <param name="open">The signals of this source's open alerts.</param>
internal sealed class SyncSignals(IReadOnlySet<string> upNodes, IReadOnlyList<AlertSignal> open, DateTimeOffset now)
{
    public const string Source = "syncs";

    private static readonly TimeSpan DefaultLagLimit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan ConflictAge = TimeSpan.FromDays(1);

    public ImmutableArray<AlertSignal> Of(IEnumerable<SyncInfo> syncs) =>
        [.. syncs.SelectMany(Candidates).OfType<AlertSignal>()];

    private AlertSignal?[] Candidates(SyncInfo sync)
    {
        if (sync.IsPaused || sync.State == SyncCondition.Paused)
            return [Held(sync), Conflict(sync)];

        var (held, waiting, files) = (Held(sync), Waiting(sync), FileErrors(sync));

        // Every run waits for its endpoints at first, which must not close the alert of the previous run.
        var isWaiting = waiting is not null && FindOpen(sync, AlertTrigger.SyncFailed) is null;
        var failed = (held ?? files) is null && !isWaiting && !IsMonitor(sync) ? FailedRun(sync) : null;
        return [held, waiting, files, failed, held is null ? Lag(sync) : null, Conflict(sync)];
    }

    // A laptop that is switched off is normal. One that is up but cannot serve its directory is not.
    private bool IsAway(SyncEndpointInfo endpoint) =>
        endpoint is { Kind: "client", Node: { } node } && !upNodes.Contains(node);

    private static bool IsMonitor(SyncInfo sync) => sync.Schedule == "monitor";

    private AlertSignal? FindOpen(SyncInfo sync, AlertTrigger trigger) =>
        open.FirstOrDefault(signal => signal.Trigger == trigger && signal.Subject == SubjectOf(sync));

    private static string SubjectOf(SyncInfo sync) => $"sync:{sync.Name}";

    private static AlertSignal? Held(SyncInfo sync) =>
        sync.Held is not { } held
            ? null
            : Signal(
                sync,
                AlertTrigger.SyncHeld,
                "is held by its brake",
                held.Message,
                $"Check {held.Source}. {held.NextStep(sync.Name)}."
            );

    private AlertSignal? Waiting(SyncInfo sync)
    {
        var hint = $"Find the cause with 'holdfast sync test {sync.Name}'. The sync resumes once it is fixed.";
        var missing = sync.Endpoints.Where(one => (!one.Available || one.Reason is not null) && !IsAway(one)).ToList();
        if (missing.Count > 0)
        {
            var headline = $"cannot reach {string.Join(", ", missing.Select(one => one.Name))}";
            var causes = string.Join("; ", missing.Select(one => $"{one.Name}: {one.Reason ?? sync.Reason}"));
            return Signal(sync, AlertTrigger.SyncWaiting, headline, causes, hint) with
            {
                Related = [.. missing.SelectMany(Related).Distinct()],
            };
        }

        // A monitor that keeps failing is restarted each time, so both states must give the same signal.
        if (IsMonitor(sync) && sync.State == SyncCondition.Failed)
            return Signal(sync, AlertTrigger.SyncWaiting, "is waiting", sync.Reason, hint);

        // A run with failing files waits for its retry.
        var isExplained = sync.Endpoints.Any(IsAway) || (!IsMonitor(sync) && FileErrors(sync) is not null);
        return sync.State == SyncCondition.Waiting && (sync.Node is null || !isExplained)
            ? Signal(sync, AlertTrigger.SyncWaiting, "is waiting", sync.Reason, hint)
            : null;
    }

    private AlertSignal? FileErrors(SyncInfo sync)
    {
        if (sync.FailedPaths == 0)
        {
            // Each run counts from zero. Restarting the alert's delay with it would hide the errors of frequent runs.
            var isRunning = sync.State is SyncCondition.Waiting or SyncCondition.Scanning or SyncCondition.Syncing;
            return isRunning && !IsMonitor(sync) && sync.LastRun?.State != JobState.Completed
                ? FindOpen(sync, AlertTrigger.SyncFileErrors)
                : null;
        }

        var retry = IsMonitor(sync) ? "The files are retried." : "The next run retries the files.";
        return Signal(
            sync,
            AlertTrigger.SyncFileErrors,
            sync.FailedPaths == 1 ? "cannot sync 1 file" : $"cannot sync {sync.FailedPaths} files",
            sync.Failures.FirstOrDefault(one => !one.IsWarning) is { } first
                ? $"{first.Path} at {first.Endpoint}: {first.Message}"
                : sync.Reason,
            $"Fix the causes that 'holdfast sync show {sync.Name}' lists. {retry}"
        );
    }

    private AlertSignal? FailedRun(SyncInfo sync)
    {
        var hint = $"Check 'holdfast sync show {sync.Name}', then run 'holdfast sync start {sync.Name}'.";
        var signal = Signal(sync, AlertTrigger.SyncFailed, "failed", sync.LastRun?.Reason ?? sync.Reason, hint);

        // The start of the next run does not close the alert; only its success does.
        var isRetrying = FindOpen(sync, signal.Trigger) is not null && sync.LastRun?.State == JobState.Failed;
        if (sync.State == SyncCondition.Failed || isRetrying)
            return signal;
        return sync.LastRun is { State: JobState.Missed } && !sync.Endpoints.Any(IsAway)
            ? signal with
            {
                Sentence = $"Sync {sync.Name} missed its last run.",
            }
            : null;
    }

    // A scheduled sync is always behind between its runs.
    private static AlertSignal? Lag(SyncInfo sync)
    {
        var behind = sync.Endpoints.Where(one => one.Connected && one.Backlog > sync.FailedPaths);
        if (!IsMonitor(sync) || behind.MaxBy(one => one.LagSeconds) is not { } slowest)
            return null;

        var lag = TimeSpan.FromSeconds(Math.Floor(slowest.LagSeconds));
        var backlog = slowest.Backlog == 1 ? "1 change" : $"{slowest.Backlog} changes";
        return Signal(
            sync,
            AlertTrigger.SyncLag,
            $"is behind at {slowest.Name}",
            $"{slowest.Name} has been behind for {Durations.Format(lag)}, with a backlog of {backlog}.",
            $"Check the network and the bandwidth limit. 'holdfast sync show {sync.Name}' shows the backlog."
        ) with
        {
            Related = [.. Related(slowest)],
            Value = slowest.LagSeconds,
            IsOverdue = lag >= DefaultLagLimit,
        };
    }

    private AlertSignal? Conflict(SyncInfo sync) =>
        now - sync.LastConflict < ConflictAge
            ? Signal(
                sync,
                AlertTrigger.SyncConflict,
                "has new conflicts",
                "A file was changed at more than one endpoint. Both versions were kept.",
                $"List them with 'holdfast sync conflicts {sync.Name}', then merge or delete each conflict copy."
            )
            : null;

    private static IEnumerable<string> Related(SyncEndpointInfo endpoint)
    {
        if (endpoint.Node is { } node)
            yield return $"node:{node}";
        if (endpoint.Role is { } role)
            yield return $"role:{role}";
    }

    private static AlertSignal Signal(SyncInfo sync, AlertTrigger trigger, string what, string cause, string hint) =>
        new()
        {
            Trigger = trigger,
            Subject = SubjectOf(sync),
            Sentence = $"Sync {sync.Name} {what}.",
            Because = cause,
            Hint = hint,
        };
}
