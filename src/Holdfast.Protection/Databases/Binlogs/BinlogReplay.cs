namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Lets a temporary server apply the staged log, and undoes the side effects (ADR 167).</summary>
/// <param name="start">Where the base backup ends.</param>
internal sealed class BinlogReplay(
    BinlogEngine engine,
    SqlClient client,
    BinlogStaging log,
    ReplaySelection selection,
    BinlogPosition start
)
{
    private const int LongestCause = 600;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly LogApplier _applier = engine.ApplierOf(client);

    /// <summary>The options of a server that replays the relay logs in a directory.</summary>
    public static string[] ServerOptions(BinlogEngine engine, string directory, ReplaySelection selection) =>
        [
            .. engine.ApplierOptions(directory),
            "--relay-log-purge=0", // A failure is described from the files.
            $"--server-id={uint.MaxValue}",
            "--replicate-same-server-id",
            .. selection.Tables.Keys.Select(table => "--replicate-ignore-table=" + table),
        ];

    /// <returns>The last transaction that was applied, or null.</returns>
    /// <exception cref="HoldfastException">
    /// <c>database.replay-failed</c>, <c>database.skip-invalid</c>, <c>database.statements-logged</c>.
    /// </exception>
    public async Task<StagedTransaction?> RunAsync(bool isCopy, List<string> warnings, CancellationToken token)
    {
        selection.RequireSkipsAfter(start);
        if (!selection.AcceptsStatements && selection.LastStatement is { } statement && IsAfterBase(statement))
            throw StatementFormat.Refusal(client.Name, statement);
        var events = selection.EventChanges.Count == 0 ? [] : await ScheduledEvent.ListAsync(client, token);
        await _applier.BeginAsync(token);
        var runs = selection.Runs.FindAll(run => IsAfterBase(run.Last));
        foreach (var (from, last) in runs)
            await ApplyAsync(log.ToRelay(from.IsBefore(start) ? start : from), log.ToRelay(last.End), token);

        var replicated = selection.Replicated.Values.Where(IsAfterBase).ToList();
        replicated.Sort(
            (one, other) =>
                one == other ? 0
                : one.End.IsBefore(other.End) ? -1
                : 1
        );
        warnings.AddRange(await _applier.EndAsync(replicated.Select(one => one.Logged.Gtid!.Value), isCopy, token));
        if (selection.EventChanges.Count > 0)
            await RestoreEventsAsync(events, warnings, token);
        return runs is [.., var newest] ? newest.Last : null;
    }

    private bool IsAfterBase(StagedTransaction transaction) => start.IsBefore(transaction.End);

    private async Task ApplyAsync(BinlogPosition from, BinlogPosition until, CancellationToken token)
    {
        (BinlogPosition Position, string? Error)? stop;
        try
        {
            await _applier.StartAsync(from, until, token);
            while ((stop = await _applier.ReadStopAsync(token)) is null)
                await Task.Delay(PollInterval, engine.Options.Time, token);
        }
        catch (HoldfastException crashed) when (crashed.Code == "database.refused")
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.replay-failed",
                $"The temporary server for '{client.Name}' failed during the replay. {crashed.Message}",
                "Nothing was restored. Check the free space and memory, or choose an earlier target.",
                crashed
            );
        }

        var (position, error) = stop.Value;
        if (error is not null || position.IsBefore(until))
            throw Failure(position.IsBefore(from) ? from : position, error ?? "the applier stopped early.");
    }

    // An applier disables every event that it creates or alters, whatever the statement says.
    private async Task RestoreEventsAsync(List<ScheduledEvent> before, List<string> warnings, CancellationToken token)
    {
        Dictionary<string, EventStatus> wanted = new(StringComparer.OrdinalIgnoreCase);
        before.ForEach(scheduled => wanted[scheduled.FullName] = scheduled.Status);
        foreach (var transaction in selection.EventChanges.Where(IsAfterBase))
            transaction.EventChange!.ApplyTo(wanted);
        foreach (var scheduled in await ScheduledEvent.ListAsync(client, token))
        {
            var isKnown = wanted.TryGetValue(scheduled.FullName, out var status);
            if (scheduled.Status != EventStatus.DisabledOnReplica || (isKnown && status == scheduled.Status))
                continue;
            var statement = _applier.SetStatus(scheduled, status == EventStatus.Enabled);
            if (!isKnown || (await client.TryQueryAsync(statement, token)).Rows is null)
                warnings.Add(
                    $"The replay disabled the event {ControlCharacters.EscapeLine(scheduled.FullName)}. "
                        + "If the source ran it, enable it with ALTER EVENT."
                );
        }
    }

    private HoldfastException Failure(BinlogPosition position, string cause)
    {
        var skipped = selection.Skipped.Select(one => one.Start).ToHashSet();
        var (previous, failed) = log.Around(position, one => IsAfterBase(one) && !skipped.Contains(one.Start));
        var reachable = previous switch
        {
            null => "the end of the base backup (--immediate)",
            { Logged.Gtid: null } => $"{previous}, with --target-time",
            _ => $"{previous}, with --target-gtid {previous.Id}",
        };
        var table = failed?.Tables is [var first, ..] ? $" or --skip-table {ControlCharacters.EscapeLine(first)}" : "";
        return new(
            ErrorKind.Conflict,
            "database.replay-failed",
            $"The binary log of '{client.Name}' could not be replayed{(failed is null ? "" : $" at {failed}")}: "
                + cause[..Math.Min(cause.Length, LongestCause)],
            $"Nothing was restored. The last reachable point is {reachable}."
                + (failed is null ? "" : $" To go past the failure, add --skip-gtid {failed.Id}{table}.")
        );
    }
}
