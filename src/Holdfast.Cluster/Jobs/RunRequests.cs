namespace Holdfast.Cluster.Jobs;

/// <summary>Decides which run serves a user's request to run a job now. Pure.</summary>
public static class RunRequests
{
    /// <summary>A request this soon after a run's start is a second click.</summary>
    public static readonly TimeSpan RepeatWindow = TimeSpan.FromSeconds(10);

    /// <summary>Ends a retry's delay, and queues a run unless another one serves.</summary>
    /// <param name="id">The ID for a new run.</param>
    /// <param name="isFresh">Whether only a run that has not begun yet may serve.</param>
    public static (string Run, LedgerVerdict Verdict) Decide(
        JobLedger ledger,
        string id,
        DateTimeOffset now,
        bool isFresh
    )
    {
        if (ledger.Find(id) is not null)
            return (id, new LedgerVerdict.Already());

        var open = ledger.Open?.Id == ledger.Cancelled ? null : ledger.Open;
        var run = ledger.Requests.LastOrDefault()
            ?? (open is not null && (open.Attempt is null || (!isFresh && IsStarting(open, now))) ? open.Id : id);
        var next = run == id && ledger.Requests.IsEmpty ? ledger with { Requests = [id] } : ledger;

        // Its start is in the past by the owner's clock too.
        if (open is { NotBefore: not null } && open.NotBefore != open.Started)
            next = next with
            {
                Runs = next.Runs.Replace(open, open with { NotBefore = open.Started ?? now, RetryRequested = now }),
            };
        return (run, ReferenceEquals(next, ledger) ? new LedgerVerdict.Already() : new LedgerVerdict.Changed(next));
    }

    private static bool IsStarting(JobRun run, DateTimeOffset now) =>
        run.NotBefore is not null || (now - (run.RetryRequested ?? run.Started))?.Duration() < RepeatWindow;
}
