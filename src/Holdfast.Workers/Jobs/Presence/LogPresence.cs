using Holdfast.Model.Points;
using Holdfast.Model.Presence;
using Holdfast.Protection.Databases;

namespace Holdfast.Workers.Jobs;

/// <summary>Compares the log after each database's newest base backup with how far it should reach. Pure.</summary>
/// <param name="databases">The oldest first.</param>
/// <param name="saved">For each database, a time from which on the vault must have a log snapshot.</param>
internal sealed class LogPresence(
    IEnumerable<DatabaseSnapshot> databases,
    IReadOnlyDictionary<string, DateTimeOffset> saved,
    DateTimeOffset now
)
{
    private readonly ILookup<string, DatabaseSnapshot> _byHost = databases
        .Where(entry => entry.Snapshot.Time <= now + Eligibility.VerdictSkew)
        .ToLookup(entry => entry.Snapshot.Hostname);

    private readonly HashSet<string> _withFutureBase =
    [
        .. from entry in databases
        where entry.IsBase && entry.Snapshot.Time > now + Eligibility.VerdictSkew
        select entry.Snapshot.Hostname,
    ];

    /// <param name="hasLostBase">Whether a base backup of the database is missing.</param>
    /// <returns>Null without a base backup.</returns>
    public ExpectedLog? Compare(string host, ExpectedLog? before, bool hasLostBase)
    {
        if (LogHead.Of(_byHost[host]) is not { } head)
            return null;
        var (start, last) = (head.Base.Snapshot.Time, head.LastLog?.Snapshot.Time);
        DateTimeOffset?[] known = [before?.Until, saved.TryGetValue(host, out var stored) ? stored : null];
        var expected = known.Where(time => time > head.BaseEnd && time <= now).Max();
        var isCut = expected is not null && !(last >= expected);
        var reason = head.Gap
            ?? (
                isCut
                    ? $"The log of '{host}' after {TimeText.Of(head.RestorableUntil)} is gone, "
                        + "so later commits cannot be restored."
                : !head.IsReached && last > head.BaseEnd
                    ? $"The newest base backup of '{host}' is of another database than its log, "
                        + "so later commits cannot be restored."
                : null
            );
        var hasSameBase = before?.Base == start;
        var since = (hasSameBase ? before!.Gap?.Since : null) ?? now;

        // A gap in what the server archived, or before a base backup that was forgotten, is no loss from the vault.
        var loss = before?.Loss is { } earlier && Persists(host, earlier) ? earlier : null;

        // A log job that follows a base backup from the future does not vouch for the log after this one.
        var reached = !isCut && _withFutureBase.Contains(host) ? before?.Until : expected;
        if (before is { Gap: null } && reason is not null && (hasSameBase || hasLostBase) && reached is { } until)
            loss ??= until <= head.BaseEnd || Reaches(host, start, until) ? null : new(now, start, until);
        return new(host, start, isCut ? expected : last)
        {
            Gap = reason is null ? null : new(since, head.RestorableUntil, reason),
            Loss = loss,
        };
    }

    private bool Persists(string host, LogLoss loss) =>
        now - loss.Since < ExpectedPoints.HoldPeriod
        && _byHost[host].Any(entry => entry.IsBase && entry.Snapshot.Time == loss.Base)
        && !Reaches(host, loss.Base, loss.Until);

    /// <summary>Whether a base backup leads to the first log snapshot from a time on.</summary>
    private bool Reaches(string host, DateTimeOffset start, DateTimeOffset until) =>
        _byHost[host].FirstOrDefault(entry => !entry.IsBase && entry.Snapshot.Time >= until) is { } end
        && LogHead.Of(_byHost[host].Where(one => one.Snapshot.Time <= (one.IsBase ? start : end.Snapshot.Time)))
            is { Gap: null };
}
