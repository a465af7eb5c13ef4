using Holdfast.Contracts.Databases;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>What the first primary of a replicated database reports if it came from the planned backups.</summary>
/// <remarks>The restore itself fails if PostgreSQL misses a target, or stops before the last WAL record.</remarks>
/// <param name="Timeline">The first unused timeline. The restore begins it, and the first promotion another.</param>
/// <param name="Lsn">A position that the replay passes.</param>
internal sealed record ExpectedPrimary(string SystemId, uint Timeline, string Lsn)
{
    public static ExpectedPrimary Of(PostgresRestorePlan plan, IEnumerable<DatabaseSnapshot> chain)
    {
        // The last segment may hold only the rest of a record that was never completed.
        var bytes = plan.Base.SegmentBytes;
        var passed = plan
            .Log.Where(_ => plan.Target is RecoveryTarget.End)
            .Select(file => WalSegment.TryParse(file.Node.Name, bytes))
            .OfType<WalSegment>()
            .SkipLast(1)
            .Select(segment => new Lsn(segment.Number * (ulong)bytes));
        return new(
            plan.Snapshot.Facts.Id,
            TimelineReservation.NextTimeline(chain),
            passed.Append(plan.Base.Start).Max().ToString()
        );
    }

    /// <summary>Says how a started database differs from this point; null if it does not.</summary>
    public string? FindDifference(string? systemId, DatabasePromotion first) =>
        systemId != SystemId ? $"its system identifier is {systemId}, not {SystemId}"
        : first.Timeline <= Timeline ? $"it began on timeline {first.Timeline}, so its data was there before"
        : Holdfast.Lsn.TryParse(first.Lsn) < Holdfast.Lsn.TryParse(Lsn) ? $"its WAL ends at {first.Lsn}, before {Lsn}"
        : null;
}
