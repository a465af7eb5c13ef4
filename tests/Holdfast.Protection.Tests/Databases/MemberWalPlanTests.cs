using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>The member is on timeline 3, which left timeline 1 inside segment 5. Segments are written TIMELINE:NUMBER.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class MemberWalPlanTests
{
    private const long Bytes = 1 << 20;

    [Theory]
    [InlineData("1:3", "1:3 1:4 3:5", "", "1:4 3:5")] // Another member has stored a part.
    [InlineData("1:3 1:4", "1:5 1:6 2:5 3:5", "", "3:5")] // The rest of timeline 1, and timeline 2, are off the path.
    [InlineData("1:3 1:4 1:5 1:6 1:7", "3:5 3:6", "", "3:5 3:6")] // The former primary stored diverged WAL.
    [InlineData("1:3", "3:5", "1:1 1:4 1:5 3:5 3:6 3:7", "1:4 3:5")] // Only finished segments come from pg_wal.
    public void Only_missing_segments_on_the_members_history_are_stored(
        string vault,
        string spool,
        string live,
        string stored
    )
    {
        var plan = Plan([Base(1, 2), Log(vault)], spool, live);

        Assert.Equal(Segments(stored), plan.Segments);
        Assert.Equal((Segments(stored)[^1], null), (plan.Last, plan.Gap));
    }

    [Theory]
    [InlineData("1:3", "3:5", 0, "0/400000")]
    [InlineData("1:3 1:4 1:5 1:6", "3:6", 0, "0/500000")] // Diverged WAL does not fill it.
    [InlineData("1:3 1:4", "3:5", 6, "0/600000")] // The server finished a segment that arrived nowhere.
    public void A_gap_is_reported(string vault, string spool, ulong finished, string position) =>
        Assert.Contains(
            position,
            Plan([Base(1, 2), Log(vault)], spool, finished: finished).Gap,
            StringComparison.Ordinal
        );

    [Fact]
    public void Only_a_base_backup_on_the_members_history_closes_a_gap()
    {
        Assert.Null(Plan([Base(1, 2), Base(3, 6)], "3:7").Gap);
        Assert.Contains("0/300000", Plan([Base(1, 2), Base(1, 6)], "3:7").Gap, StringComparison.Ordinal);
        Assert.Contains("No base backup", Plan([Base(1, 6)], "3:7").Gap, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1:3 1:4 3:5 3:6", "3:7", "")]
    [InlineData("1:3 3:5 3:6", "3:7", "1:4 1:4")]
    [InlineData("1:4 1:5 3:6", "3:7", "1:3 3:5")]
    [InlineData("1:3 3:5 3:6", "1:4 3:7", "")] // This member fills it.
    [InlineData("1:3 1:4 3:5", "", "")] // The base backup's last segment is not spooled yet.
    public void A_gap_before_the_newest_base_backup_is_still_found(string vault, string spool, string gap)
    {
        var plan = Plan([Base(1, 2), Log(vault), Base(3, 6)], spool);

        Assert.Null(plan.Gap);
        Assert.Equal(Segments(gap), plan.EarlierGap is var (first, last) ? [first, last] : []);
    }

    [Fact]
    public void The_segments_of_a_base_backup_are_stored_again_because_retention_may_remove_it() =>
        Assert.Equal(Segments("1:3 1:4"), Plan([Base(1, 2), Base(1, 3)], "1:3 1:4").Segments);

    [Theory]
    [InlineData(3, "1 0/500100", true)]
    [InlineData(1, "", true)]
    [InlineData(3, "1 0/500200", false)]
    [InlineData(2, "1 0/500100", false)]
    [InlineData(5, "1 0/500100\n3 0/700000", false)]
    public void A_history_continues_only_its_own_beginning(uint timeline, string text, bool continues) =>
        Assert.Equal(
            continues,
            TimelineHistory.Parse(4, "1 0/500100\n3 0/700000").Continues(TimelineHistory.Parse(timeline, text))
        );

    private static MemberWalPlan Plan(DatabaseSnapshot[] chain, string spool, string live = "", ulong finished = 0) =>
        MemberWalPlan.Of(
            new(
                TimelineHistory.Parse(3, "1 0/500100"),
                Bytes,
                Segments(spool).ToHashSet(),
                Segments(live).ToHashSet(),
                finished
            ),
            chain
        );

    private static WalSegment[] Segments(string text) =>
        [
            .. from each in text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            select new WalSegment((uint)(each[0] - '0'), (ulong)(each[2] - '0')),
        ];

    private static DatabaseSnapshot Log(string segments) =>
        Snapshot(
            DatabaseBackupType.Log,
            new PostgresLog { SegmentBytes = Bytes, Segments = Segments(segments) }.Format()
        );

    private static DatabaseSnapshot Base(uint timeline, ulong segment) =>
        Snapshot(
            DatabaseBackupType.Full,
            new PostgresBase
            {
                Timeline = timeline,
                Start = new((segment * Bytes) + 40),
                Stop = new((segment * Bytes) + 400),
                StopTime = default,
                ReadFrom = default,
                ServerStart = null,
                NextTransaction = 1,
                SegmentBytes = Bytes,
                Role = "postgres",
            }.Format()
        );

    private static DatabaseSnapshot Snapshot(
        DatabaseBackupType type,
        IReadOnlyList<KeyValuePair<string, string>> details
    ) =>
        new(
            new Snapshot
            {
                Id = new string('a', 64),
                Time = default,
                Tree = default(BlobId),
            },
            new DatabaseFacts
            {
                Engine = PostgresEngine.EngineName,
                Id = "7",
                Name = "orders",
                Type = type,
                Details = details,
            }
        );
}
