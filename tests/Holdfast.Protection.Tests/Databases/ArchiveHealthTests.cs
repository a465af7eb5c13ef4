using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Tests.Databases;

public sealed class ArchiveHealthTests
{
    private const long SegmentBytes = 1 << 20;
    private static readonly DateTimeOffset Noon = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);

    // A WAL job with an empty spool completes, and so satisfies the RPO, only if this check passes.
    [Fact]
    public void A_timeline_reservation_does_not_count_as_archived_WAL()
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
        var backup = Entry(DatabaseBackupType.Full, Noon, [.. position.Format()]);
        var segment = new PostgresLog { SegmentBytes = SegmentBytes, Segments = [new WalSegment(1, 6)] };
        var empty = new PostgresLog { SegmentBytes = SegmentBytes, Segments = [] };
        var later = Noon.AddHours(1);
        var wal = Entry(DatabaseBackupType.Log, later, [.. segment.Format()]);
        var reservation = Entry(DatabaseBackupType.Log, later, [.. empty.Format(), new("reserved-timeline", "2")]);

        ArchiveHealth.RequireWorking("orders", [backup, wal], later);
        var refused = Assert.Throws<HoldfastException>(() =>
            ArchiveHealth.RequireWorking("orders", [backup, reservation], later)
        );

        Assert.NotNull(TimelineReservation.Of(reservation));
        Assert.Equal("database.archive-failing", refused.Code);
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
