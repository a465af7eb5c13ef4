using Holdfast.Cluster.Replication;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Workers.Postgres;

namespace Holdfast.Workers.Tests.Postgres;

/// <summary>Replication rule 13: positions are compared only within a shared history.</summary>
[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class ForkTests
{
    [Theory]
    [InlineData(2, "1 0/10", 0x90, 2, "1 0/10", 0, 0)] // The same timeline.
    [InlineData(2, "1 0/10", 0x1F, 3, "1 0/10,2 0/20", 0, 0)] // Behind the fork.
    [InlineData(2, "1 0/10", 0x20, 3, "1 0/10,2 0/20", 2, 0x20)] // One record beyond it.
    [InlineData(1, "", 0x08, 5, "1 0/10,2 0/20", 0, 0)] // Several promotions behind.
    [InlineData(3, "1 0/10,2 0/18", 0x19, 4, "1 0/10,2 0/20", 2, 0x18)] // A lower LSN on an abandoned timeline.
    [InlineData(3, "1 0/10,2 0/20", 0x21, 5, "1 0/10,2 0/20,4 0/30", 2, 0x20)] // Two promotions at one position.
    public void A_copy_has_diverged_if_it_has_a_record_outside_the_primarys_history(
        uint timeline,
        string history,
        long lastRecord,
        uint primaryTimeline,
        string primaryHistory,
        int forkTimeline,
        long forkLsn
    )
    {
        var wal = new LocalWal(
            new(""),
            TimelineHistory.Parse(timeline, history.Replace(',', '\n')),
            lastRecord,
            lastRecord + 1
        );
        var fork = wal.ForkFrom(TimelineHistory.Parse(primaryTimeline, primaryHistory.Replace(',', '\n')));
        Assert.Equal(forkTimeline == 0 ? null : new WalPosition(forkTimeline, forkLsn), fork);
    }
}
