namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Finds the timeline that had a database's state at a given time (ADR 168). Pure.</summary>
internal static class FormerTimeline
{
    /// <exception cref="HoldfastException"><see cref="TimelineSelector.Diverged"/></exception>
    public static uint Find(PostgresChain chain, RecoveryTarget target, DateTimeOffset time)
    {
        var present = target.Timeline ?? new TimelineSelector(chain, RecoveryTarget.Latest).Select(named: null);
        if (!chain.Histories.TryGetValue(present, out var known))
            return present;

        var path = known.History.Switches.Select(step => step.Timeline).Append(present).ToList();
        var then = chain
            .Histories.Keys.Where(number => !chain.IsWithdrawn(number))
            .Union(path)
            .Where(number => number <= present && !(BeginningOf(chain, number) > time))
            .DefaultIfEmpty(path[0])
            .Max();
        if (!path.Contains(then))
            return RequireAlone(chain, then, path.Last(number => number < then), time);

        // After a failover, the next timeline has all of the WAL, while the former may lack its last segment.
        return target is RecoveryTarget.Moment
            ? path.First(number => number == present || (number >= then && IsLeftEarly(number)))
            : then;

        // A restore may have replayed all the WAL that it was given, while the vault has more.
        bool IsLeftEarly(uint number) =>
            known.History.LeftEarly.Contains(number)
            || chain.Reservations.Any(reservation => reservation.Timeline == path[path.IndexOf(number) + 1]);
    }

    private static DateTimeOffset? BeginningOf(PostgresChain chain, uint timeline) =>
        chain.Reservations.LastOrDefault(reservation => reservation.Timeline == timeline)?.Time
        ?? chain.Histories.GetValueOrDefault(timeline).File?.WrittenAt;

    // A copy that was started as a replacement has written beside production.
    private static uint RequireAlone(PostgresChain chain, uint timeline, uint earlier, DateTimeOffset time) =>
        chain.Segments.Any(segment => segment.Key.Timeline == earlier && segment.Value?.WrittenAt > time)
            ? throw new HoldfastException(
                ErrorKind.Conflict,
                TimelineSelector.Diverged,
                $"The timelines {earlier} and {timeline} of this database were both in use at {time.UtcDateTime:u}.",
                "Choose one with --timeline."
            )
            : timeline;
}
