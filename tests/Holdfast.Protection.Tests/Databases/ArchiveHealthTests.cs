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
        var backup = BaseInSegmentFive();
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
        var logs = stored
            .Split(' ')
            .Select(each => new WalSegment((uint)(each[0] - '0'), (ulong)(each[2] - '0')))
            .Select(segment => new PostgresLog { SegmentBytes = SegmentBytes, Segments = [segment] })
            .Select(log => Entry(DatabaseBackupType.Log, Noon.AddMinutes(1), [.. log.Format()]));

        var error = Record.Exception(() =>
            ArchiveHealth.RequireWorking("orders", Spool, [BaseInSegmentFive(), .. logs], Noon.AddHours(1))
        );

        if (gap is null)
            Assert.Null(error);
        else
            Assert.Contains($"the segment at {gap} is not in the vault", error?.Message, StringComparison.Ordinal);
    }

    private static DatabaseSnapshot BaseInSegmentFive()
    {
        var position = new PostgresBase
        {
            Timeline = 1,
            Start = new(0x500028),
            Stop = new(0x500100),
            StopTime = Noon,
            ReadFrom = Noon,
            ServerStart = null,
            NextTransaction = 1,
            SegmentBytes = SegmentBytes,
            Role = "postgres",
        };
        return Entry(DatabaseBackupType.Full, Noon, [.. position.Format()]);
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
