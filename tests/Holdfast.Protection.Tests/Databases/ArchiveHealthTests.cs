using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ArchiveHealthTests
{
    private const long SegmentBytes = 1 << 20;
    private static readonly DateTimeOffset Noon = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);
    private static readonly WalSpool Spool = new("/nonexistent");

    // A WAL job with an empty spool completes, and so satisfies the RPO, only if this check passes.
    [Fact]
    public void A_timeline_reservation_does_not_count_as_archived_WAL()
    {
        var backup = BaseIn(5);
        var segment = new PostgresLog { SegmentBytes = SegmentBytes, Segments = [new WalSegment(1, 6)] };
        var empty = new PostgresLog { SegmentBytes = SegmentBytes, Segments = [] };
        var later = Noon.AddHours(1);
        var wal = Entry(DatabaseBackupType.Log, later, [.. segment.Format()]);
        var reservation = Entry(DatabaseBackupType.Log, later, [.. empty.Format(), new("reserved-timeline", "2")]);

        ArchiveHealth.RequireWorking("orders", Spool, [backup, wal], later);
        var refused = Assert.Throws<HoldfastException>(() =>
            ArchiveHealth.RequireWorking("orders", Spool, [backup, reservation], later)
        );

        Assert.NotNull(TimelineReservation.Of(reservation));
        Assert.Equal("database.archive-failing", refused.Code);
    }

    // Each TIMELINE:SEGMENT is one WAL backup.
    [Theory]
    [InlineData("1:5 1:6 1:7", null)]
    [InlineData("1:2 1:6", null)] // The gap is before the base.
    [InlineData("1:6 1:7 2:7 2:8", null)] // A replacement.
    [InlineData("1:6 1:9 2:6 2:7", null)] // A replacement that was recovered to before the gap.
    [InlineData("1:6 2:6 1:7 1:8 3:9", null)] // Timeline 2 was abandoned.
    [InlineData("1:7", "0/600000")]
    [InlineData("1:6 1:8 1:9", "0/700000")]
    [InlineData("1:6 2:8", "0/700000")]
    [InlineData("1:6 1:7 1:8 2:6 2:8", "0/700000")] // The parent's segment holds other commits.
    [InlineData("2:6 1:7", "0/600000")] // So does the segment of a drill.
    public void A_gap_after_the_newest_base_fails_the_WAL_backup(string stored, string? gap)
    {
        var error = Record.Exception(() =>
            ArchiveHealth.RequireWorking("orders", Spool, [BaseIn(5), .. Logs(stored)], Noon.AddHours(1))
        );

        if (gap is null)
            Assert.Null(error);
        else
            Assert.Contains($"the segment at {gap} is not in the vault", error?.Message, StringComparison.Ordinal);
    }

    // The base backups are in segments 2 and 7. The second is on timeline 2.
    [Theory]
    [InlineData("1:3 1:4 2:5 2:6 2:7", true, null)]
    [InlineData("1:3 1:4", true, null)] // The rest may still be in the spool.
    [InlineData("1:3 1:5 2:6 2:7", true, "0/400000")]
    [InlineData("1:3 3:4 1:5 2:6 2:7", true, "0/400000")] // Timeline 3 does not lead to the second base.
    [InlineData("2:7", true, "0/300000")]
    [InlineData("2:7", false, null)] // Archiving began after the first base.
    [InlineData("1:4 2:6 2:7", false, "0/500000")]
    public void A_gap_between_two_bases_is_found(string stored, bool wasArchiving, string? position)
    {
        var later = BaseIn(7, timeline: 2);

        var gaps = ClosedWalGap.FindAll([BaseIn(2, spool: wasArchiving ? "/spool" : null), later, .. Logs(stored)]);

        if (position is null)
            Assert.Empty(gaps);
        else
            Assert.Contains($"has a gap at {position},", Assert.Single(gaps).Message, StringComparison.Ordinal);
        Assert.All(gaps, gap => Assert.Same(later, gap.NextBase));
    }

    [Fact]
    public void A_gap_that_failed_a_WAL_backup_is_found_after_the_next_base() =>
        Assert.Single(ClosedWalGap.FindAll([BaseIn(2), .. Logs("1:4"), BaseIn(5), .. Logs("1:5")]));

    [Fact]
    public void A_damaged_record_counts_as_missing_and_fails_nothing()
    {
        KeyValuePair<string, string>[] damaged = [new("segment-bytes", $"{SegmentBytes}"), new("wal", "3-?")];
        DatabaseSnapshot[] chain =
        [
            BaseIn(2, spool: "/spool"),
            Entry(DatabaseBackupType.Log, Noon, damaged),
            Entry(DatabaseBackupType.Full, Noon, damaged),
            BaseIn(5),
            .. Logs("1:4 1:5"),
        ];

        var gap = Assert.Single(ClosedWalGap.FindAll(chain));

        Assert.Contains("has a gap at 0/300000,", gap.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<DatabaseSnapshot> Logs(string stored) =>
        stored
            .Split(' ')
            .Select(each => new WalSegment((uint)(each[0] - '0'), (ulong)(each[2] - '0')))
            .Select(segment => new PostgresLog { SegmentBytes = SegmentBytes, Segments = [segment] })
            .Select(log => Entry(DatabaseBackupType.Log, Noon.AddMinutes(1), [.. log.Format()]));

    private static DatabaseSnapshot BaseIn(ulong segment, uint timeline = 1, string? spool = null)
    {
        var position = new PostgresBase
        {
            Timeline = timeline,
            Start = new((segment * SegmentBytes) + 0x28),
            Stop = new((segment * SegmentBytes) + 0x100),
            StopTime = Noon,
            ReadFrom = Noon,
            ServerStart = null,
            NextTransaction = 1,
            SegmentBytes = SegmentBytes,
            Role = "postgres",
        };
        KeyValuePair<string, string>[] archiving = spool is null ? [] : [new("spool", spool)];
        return Entry(DatabaseBackupType.Full, Noon, [.. position.Format(), .. archiving]);
    }

    private static DatabaseSnapshot Entry(
        DatabaseBackupType type,
        DateTimeOffset time,
        KeyValuePair<string, string>[] details
    ) =>
        new(
            new Snapshot
            {
                Id = new string('a', 64),
                Time = time,
                Tree = default,
                Paths = ["/data"],
                Hostname = "orders",
            },
            new DatabaseFacts
            {
                Engine = "postgresql",
                Id = "7",
                Name = "orders",
                Type = type,
                Details = details,
            }
        );
}
