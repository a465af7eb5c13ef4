using System.Collections.Immutable;

namespace Holdfast.Cluster.Jobs;

/// <summary>
/// The figures from which a run's status and duration are derived. Every version copies figures from the ledger to
/// the journal and the history, so these need no record format (ADR 82).
/// </summary>
public static class RunFigures
{
    /// <summary>1 if a user cancelled the run.</summary>
    public const string Cancelled = "cancelled";

    /// <summary>1 if the snapshot lacks files that could not be read, else 0.</summary>
    public const string Incomplete = "incomplete";

    /// <summary>1 if a restore, copy or repair ran to its end, and its result lacks data. Its state may be failed.</summary>
    public const string Partial = "partial";

    /// <summary>1 if the backup's post-command failed. That changes neither the state nor the status.</summary>
    public const string PostCommandFailed = "postCommandFailed";

    /// <summary>The time between attempts: retry delays and pauses.</summary>
    public const string Waited = "waitedMilliseconds";

    private const string WaitingSince = "waitingSinceUnixMilliseconds";
    private const string LastAttempt = "milliseconds";

    public static RunStatus StatusOf(JobState state, int attempts, IReadOnlyDictionary<string, long> figures) =>
        state switch
        {
            JobState.Waiting => attempts > 0 ? RunStatus.Retrying : RunStatus.Queued,
            JobState.Running => RunStatus.Running,
            JobState.Paused => RunStatus.Paused,
            JobState.Resuming => RunStatus.Resuming,
            JobState.Completed or JobState.Failed when figures.GetValueOrDefault(Partial) > 0 => RunStatus.Incomplete,
            JobState.Completed => figures.GetValueOrDefault(Incomplete) > 0
                ? RunStatus.Incomplete
                : RunStatus.Completed,
            JobState.Failed => RunStatus.Failed,
            JobState.Missed => RunStatus.Missed,
            JobState.Skipped => figures.ContainsKey(Cancelled) ? RunStatus.Cancelled : RunStatus.Skipped,
            _ => throw new ArgumentOutOfRangeException(nameof(state)),
        };

    /// <summary>How long the attempts of a finished run worked; null if it is open, never started, or that is unknown.</summary>
    public static TimeSpan? DurationOf(
        DateTimeOffset? started,
        DateTimeOffset? ended,
        int retried,
        IReadOnlyDictionary<string, long> figures
    )
    {
        if (ended - started is not { } elapsed)
            return null;
        if (figures.TryGetValue(Waited, out var waited) || retried == 0)
            return TimeSpan.FromMilliseconds(Math.Max(0, elapsed.TotalMilliseconds - waited));

        // The first release recorded no waits.
        return figures.TryGetValue(LastAttempt, out var last) ? TimeSpan.FromMilliseconds(last) : null;
    }

    /// <summary>Replaces the figures of the previous attempt with those of the next.</summary>
    internal static ImmutableSortedDictionary<string, long> Replace(
        this ImmutableSortedDictionary<string, long> figures,
        ImmutableSortedDictionary<string, long> next
    ) => figures.TryGetValue(Waited, out var waited) ? next.SetItem(Waited, waited) : next;

    internal static ImmutableSortedDictionary<string, long> StartWait(
        this ImmutableSortedDictionary<string, long> figures,
        DateTimeOffset now
    ) => figures.ContainsKey(WaitingSince) ? figures : figures.Add(WaitingSince, now.ToUnixTimeMilliseconds());

    internal static ImmutableSortedDictionary<string, long> EndWait(
        this ImmutableSortedDictionary<string, long> figures,
        DateTimeOffset now
    ) =>
        figures.TryGetValue(WaitingSince, out var since)
            ? figures
                .Remove(WaitingSince)
                .SetItem(
                    Waited,
                    (figures.TryGetValue(Waited, out var waited) ? waited : 0)
                        + Math.Max(0, now.ToUnixTimeMilliseconds() - since)
                )
            : figures;
}
