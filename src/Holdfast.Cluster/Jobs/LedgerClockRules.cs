namespace Holdfast.Cluster.Jobs;

/// <summary>Keeps a schedule going after a clock was wrong (ADR 104).</summary>
public static class LedgerClockRules
{
    /// <summary>A smaller step back only delays the next run, so that no time is due twice.</summary>
    private static readonly TimeSpan LargeStep = TimeSpan.FromMinutes(10);

    /// <summary>Returns a time far in the future that would hold up the schedule; null if there is none.</summary>
    public static DateTimeOffset? FindTimeAhead(this JobLedger ledger, DateTimeOffset now) =>
        IsAhead(ledger.Handled, now) ? ledger.Handled
        : ledger.Open?.NotBefore is { } retry && IsAhead(retry - RetryPolicy.LongestBackOff, now) ? retry
        : null;

    /// <summary>Continues the schedule from the present. The recorded runs keep their times.</summary>
    public static LedgerVerdict Rewind(this JobLedger ledger, DateTimeOffset now) =>
        ledger.FindTimeAhead(now) is null
            ? new LedgerVerdict.Already()
            : new LedgerVerdict.Changed(
                ledger with
                {
                    Handled = ledger.Handled > now ? now : ledger.Handled,
                    Runs = [.. ledger.Runs.Select(run => run.NotBefore > now ? run with { NotBefore = now } : run)],
                }
            );

    /// <summary>Returns when the last run ended; null if a wrong clock dated that in the future.</summary>
    public static DateTimeOffset? LastEndedAsOf(this JobLedger ledger, DateTimeOffset now) =>
        ledger.Runs.FirstOrDefault(run => run is { IsOpen: false, Started: not null })?.Ended is { } ended
        && !IsAhead(ended, now)
            ? ended
            : null;

    /// <summary>Whether a recorded time is too far in the future to be right.</summary>
    public static bool IsAhead(DateTimeOffset time, DateTimeOffset now) => time - now > LargeStep;

    /// <summary>Returns the id of a new run. After a rewind, a time can be due again while its first run is listed.</summary>
    public static string FreeId(this JobLedger ledger, DateTimeOffset due)
    {
        var id = JobRun.IdOf(due);
        for (var number = 2; ledger.Find(id) is not null; number++)
            id = $"{JobRun.IdOf(due)}-{number}";
        return id;
    }
}
