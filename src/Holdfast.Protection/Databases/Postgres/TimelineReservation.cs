using System.Globalization;
using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;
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
    private const string WithdrawnFact = "withdrawn";

    /// <summary>Gets whether the replacement was given up, so that its source is in service again.</summary>
    public bool IsWithdrawn { get; init; }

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
            {
                IsWithdrawn = entry.Facts.Detail(WithdrawnFact) is not null,
            }
            : null;

    /// <summary>
    /// Repeats a reservation once the source has stopped, which abandons the WAL that it wrote during the restore.
    /// </summary>
    /// <param name="withdraw">Whether the replacement has stopped instead, and its WAL is abandoned.</param>
    /// <exception cref="HoldfastException"><c>database.not-found</c>, or an error of the vault.</exception>
    public static async Task RenewAsync(
        VaultRepository vault,
        string name,
        string? id,
        uint timeline,
        bool withdraw,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        var all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
        var chain = DatabaseCatalog.ChainOf(all, name, id);
        var earlier = chain.LastOrDefault(entry => Of(entry)?.Timeline == timeline);
        if (earlier is null || !PostgresLog.TrySegmentBytes(earlier.Facts, out var bytes))
            throw new HoldfastException(
                ErrorKind.NotFound,
                "database.not-found",
                $"The vault has no reservation of timeline {timeline} for '{name}'."
            );

        var ends = chain.SelectMany(WalRange.In).Select(range => new WalSegment(range.Timeline, range.Last));
        var folder = earlier.Facts.Detail(ArchiveHealth.DataFolderFact)!;
        var facts = FactsOf(earlier.Facts, bytes, timeline, folder, ends);
        if (withdraw)
            facts = facts with { Details = [.. facts.Details, new(WithdrawnFact, "true")] };
        await WriteAsync(vault, held, facts, earlier.Snapshot.Tree, all, time.GetLocalNow(), cancellationToken);
    }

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

        var all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
        while (true)
        {
            var timeline = Math.Max(least, NextTimeline(Current()));
            var facts = FactsOf(source, bytes, timeline, dataFolder, chain.Segments.Keys);
            await WriteAsync(vault, held, facts, root.Id, all, now, cancellationToken);

            // Of two restores that race for a number, at least one sees the other's record and moves on.
            all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
            if (Current().Count(entry => Of(entry)?.Timeline == timeline) <= 1)
                return timeline;
        }

        IReadOnlyList<DatabaseSnapshot> Current() => DatabaseCatalog.ChainOf(all, source.Name, source.Id);
    }

    private static DatabaseFacts FactsOf(
        DatabaseFacts source,
        long segmentBytes,
        uint timeline,
        string dataFolder,
        IEnumerable<WalSegment> known
    ) =>
        source with
        {
            Type = DatabaseBackupType.Log,
            Details =
            [
                .. new PostgresLog { SegmentBytes = segmentBytes, Segments = [] }.Format(),
                new(TimelineFact, timeline.ToString(CultureInfo.InvariantCulture)),
                new(ArchiveHealth.DataFolderFact, dataFolder),
                .. from segment in known
                group segment by segment.Timeline into same
                select KeyValuePair.Create(KnownFact, same.MaxBy(one => one.Number).Name(segmentBytes)),
            ],
        };

    private static async Task WriteAsync(
        VaultRepository vault,
        VaultLock held,
        DatabaseFacts facts,
        BlobId tree,
        IReadOnlyList<DatabaseSnapshot> all,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        facts = await ChainSequence.AssignAsync(vault, facts, all, cancellationToken);
        var snapshot = DatabaseSnapshots.Make(facts, new(tree, new(), true), ["/wal"], null, now, now);
        await new SnapshotRecorder().WriteAsync(vault, held, snapshot, cancellationToken);
    }
}
