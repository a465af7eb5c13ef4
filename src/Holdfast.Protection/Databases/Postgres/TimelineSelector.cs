using System.Globalization;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Chooses the timeline when the user named none, or refuses if the choice would drop commits. Pure.</summary>
internal sealed class TimelineSelector
{
    /// <summary>The error code of the refusal.</summary>
    public const string Diverged = "database.timelines-diverged";

    private readonly PostgresChain _chain;
    private readonly RecoveryTarget _target;
    private readonly long _segmentBytes;
    private readonly List<Branch> _branches;

    public TimelineSelector(PostgresChain chain, RecoveryTarget target)
    {
        (_chain, _target, _segmentBytes) = (chain, target, chain.Bases[0].Base.SegmentBytes);
        var segments = chain.Segments.ToLookup(entry => entry.Key.Timeline);
        _branches =
        [
            .. from number in segments
                .Select(timeline => timeline.Key)
                .Union(chain.Histories.Keys)
                .Union(chain.Bases.Select(each => each.Base.Timeline))
                .Order()
            let history = chain.Histories.GetValueOrDefault(number)
            select new Branch(
                number,
                number == 1 ? TimelineHistory.First : history.History,
                segments[number].Max(entry => (ulong?)entry.Key.Number),
                segments[number].Any() ? segments[number].Max(entry => entry.Value?.WrittenAt) : history.File?.WrittenAt
            ),
        ];
    }

    /// <param name="named">The base backup that the user named, or null. It rules out timelines it is not on.</param>
    /// <exception cref="HoldfastException"><see cref="Diverged"/></exception>
    public uint Select(PostgresBase? named)
    {
        if (named is not null && _target is RecoveryTarget.Consistent)
            return named.Timeline;

        var since = (named ?? _chain.Bases[0].Base).StopTime;
        var candidates = _branches.Where(IsCandidate).ToList();
        if (candidates.Exists(branch => !_chain.IsWithdrawn(branch.Number)))
            candidates.RemoveAll(branch => _chain.IsWithdrawn(branch.Number));
        var newest = candidates[^1];
        if (newest.History is not { } path)
            return newest.Number; // The planner reports the missing history.

        var reservation = _chain.Reservations.LastOrDefault(each => path.Covers(each.Timeline, default));
        var reused = _chain.Reused.Where(reuse => reuse.Time >= since && !(reservation?.Time > reuse.Time)).ToList();
        if (reused.Count == 0 && !candidates.SkipLast(1).Any(other => Competes(other, path, reservation)))
            return newest.Number;

        throw new HoldfastException(
            ErrorKind.Conflict,
            Diverged,
            $"The timelines of this database have diverged: {string.Join("; ", candidates.Select(Describe))}."
                + string.Concat(reused.Select(reuse => " " + reuse.Description)),
            "Choose one with --timeline. Production is usually the one that was written last.",
            details: new(ReusedTimelines: [.. reused.Select(reuse => reuse.Summary)])
        );

        // A timeline that no base leads to and that ended before the oldest base is only a leftover of retention.
        bool IsCandidate(Branch branch) =>
            named is not null
                ? branch.Includes(named)
                    || (branch.History is null && branch.Number > named.Timeline && !(branch.WrittenAt < since))
                : _chain.Bases.Any(each => branch.Includes(each.Base)) || !(branch.WrittenAt < since);
    }

    /// <summary>Whether another timeline has WAL off the path that the user may have meant.</summary>
    private bool Competes(Branch other, TimelineHistory path, TimelineReservation? reservation)
    {
        if (other.LastSegment is not { } last)
            return false;
        var end = new Lsn((last + 1) * (ulong)_segmentBytes);
        if (path.Covers(other.Number, end) || (IsSupersededByFailover(other, path) && IsTargetAfter(other, end)))
            return false;
        if (other.History is { } history && IsTargetBefore(ForkOf(path, history), path))
            return false;

        // The user left this WAL behind on purpose, and nothing was added since. A target inside it is still open.
        if (reservation?.Known.Any(known => known.Timeline == other.Number && known.Number >= last) != true)
            return true;
        return _target switch
        {
            RecoveryTarget.Moment moment => moment.Time < reservation.Time,
            RecoveryTarget.Place place => Lsn.TryParse(place.Position) < end,
            RecoveryTarget.Transaction => true,
            _ => false,
        };
    }

    /// <summary>
    /// A replicated role claims its timelines in order, so production continued on the higher one. A restore between
    /// the two was somebody's choice, and its reservation decides.
    /// </summary>
    private bool IsSupersededByFailover(Branch other, TimelineHistory path) =>
        _chain.MemberTimelines.Any(first => first <= other.Number)
        && _chain.MemberTimelines.Any(later =>
            later > other.Number
            && path.Covers(later, default)
            && !_chain.Reservations.Any(each => each.Timeline > other.Number && each.Timeline <= later)
        );

    // A target inside abandoned WAL may mean the commits that the failover lost.
    private bool IsTargetAfter(Branch other, Lsn end) =>
        _target switch
        {
            RecoveryTarget.Moment moment => moment.Time > other.WrittenAt,
            RecoveryTarget.Place place => Lsn.TryParse(place.Position) >= end,
            RecoveryTarget.Transaction => false,
            _ => true,
        };

    private bool IsTargetBefore(Lsn fork, TimelineHistory path) =>
        _target switch
        {
            RecoveryTarget.Place place => Lsn.TryParse(place.Position) < fork,
            RecoveryTarget.Moment moment => _chain.Segments.Any(entry =>
                entry.Key.Number < fork.SegmentNumber(_segmentBytes)
                && entry.Value?.WrittenAt > moment.Time
                && path.TimelinesOf(entry.Key.Number, _segmentBytes).First() == entry.Key.Timeline
            ),
            _ => false,
        };

    private static Lsn ForkOf(TimelineHistory one, TimelineHistory other)
    {
        Lsn fork = default;
        foreach (
            var (left, right) in Steps(one)
                .Zip(Steps(other))
                .TakeWhile(pair => pair.First.Timeline == pair.Second.Timeline)
        )
        {
            fork = left.Until < right.Until ? left.Until : right.Until;
            if (left.Until != right.Until)
                break;
        }

        return fork;

        static IEnumerable<(uint Timeline, Lsn Until)> Steps(TimelineHistory history) =>
            history.Switches.Append((history.Timeline, new Lsn(ulong.MaxValue)));
    }

    private string Describe(Branch branch)
    {
        var origin = branch.History?.Switches is [.., var fork] ? $"forked from {fork.Timeline} at {fork.Until}, " : "";
        var written = branch.LastSegment is null
            ? "no WAL"
            : $"last written {branch.WrittenAt?.ToString("u", CultureInfo.InvariantCulture) ?? "at an unknown time"}";
        var bases = _chain.Bases.Count(each => each.Base.Timeline == branch.Number);
        return $"timeline {branch.Number} ({origin}{written}, base backups: {bases})";
    }

    private sealed record Branch(uint Number, TimelineHistory? History, ulong? LastSegment, DateTimeOffset? WrittenAt)
    {
        public bool Includes(PostgresBase backup) =>
            backup.Timeline == Number || History?.Covers(backup.Timeline, backup.Stop) == true;
    }
}
