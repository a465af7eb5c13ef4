using System.Globalization;
using Holdfast.Protection.Backups;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// The record that a restore replaces the source. It takes a timeline number before the server has archived anything.
/// It is stored as a WAL snapshot without files, which older versions read and retention keeps.
/// </summary>
/// <param name="Timeline">The timeline that the replacement starts.</param>
/// <param name="Time">When it was restored.</param>
/// <param name="Known">The last segment of each timeline at that time: the WAL that the user chose from.</param>
public sealed record TimelineReservation(uint Timeline, DateTimeOffset Time, IReadOnlyList<WalSegment> Known)
{
    private const string TimelineFact = "reserved-timeline";
    private const string KnownFact = "known-wal";

    /// <summary>Reads it; null for any other snapshot.</summary>
    public static TimelineReservation? Of(DatabaseSnapshot entry) =>
        uint.TryParse(entry.Facts.Detail(TimelineFact), CultureInfo.InvariantCulture, out var timeline)
        && PostgresLog.TrySegmentBytes(entry.Facts, out var bytes)
            ? new(
                timeline,
                entry.Snapshot.Time,
                [
                    .. entry
                        .Facts.AllDetails(KnownFact)
                        .Select(name => WalSegment.TryParse(name, bytes))
                        .OfType<WalSegment>(),
                ]
            )
            : null;

    /// <summary>The lowest timeline number above all that the snapshots hold or reserve.</summary>
    public static uint NextTimeline(IEnumerable<DatabaseSnapshot> chain) =>
        1
        + chain
            .SelectMany(entry =>
                WalRange
                    .In(entry)
                    .Select(range => range.Timeline)
                    .Concat(entry.Facts.AllDetails("file").Select(name => WalFiles.HistoryOf(name) ?? 1))
                    .Append(Of(entry)?.Timeline ?? 1)
            )
            .Max();

    /// <summary>Reserves the next free timeline, no lower than <paramref name="least"/>.</summary>
    internal static async Task<uint> ReserveAsync(
        VaultRepository vault,
        PostgresChain chain,
        PostgresRestorePlan plan,
        uint least,
        string dataFolder,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        var (now, bytes, source) = (time.GetLocalNow(), plan.Base.SegmentBytes, plan.Snapshot.Facts);
        var empty = await Tree.Empty.SaveAsync(vault, cancellationToken);
        var wal = TreeEditor.Folder(plan.Log[0].Node, "wal", empty.Id, now);
        var root = await new Tree([wal]).SaveAsync(vault, cancellationToken);
        await vault.FlushAsync(cancellationToken);
        var known = chain
            .Segments.Keys.GroupBy(segment => segment.Timeline)
            .Select(timeline => KeyValuePair.Create(KnownFact, timeline.MaxBy(segment => segment.Number).Name(bytes)))
            .ToList();

        var all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
        while (true)
        {
            var timeline = Math.Max(least, NextTimeline(Current()));
            var facts = source with
            {
                Type = DatabaseBackupType.Log,
                Details =
                [
                    .. new PostgresLog { SegmentBytes = bytes, Segments = [] }.Format(),
                    new(TimelineFact, timeline.ToString(CultureInfo.InvariantCulture)),
                    new(ArchiveHealth.DataFolderFact, dataFolder),
                    .. known,
                ],
            };
            facts = await ChainSequence.AssignAsync(vault, facts, all, cancellationToken);
            var snapshot = DatabaseSnapshots.Make(facts, new(root.Id, new(), true), ["/wal"], null, now, now);
            await new SnapshotRecorder().WriteAsync(vault, held, snapshot, cancellationToken);

            // Of two restores that race for a number, at least one sees the other's record and moves on.
            all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
            if (Current().Count(entry => Of(entry)?.Timeline == timeline) <= 1)
                return timeline;
        }

        IReadOnlyList<DatabaseSnapshot> Current() => DatabaseCatalog.ChainOf(all, source.Name, source.Id);
    }
}
