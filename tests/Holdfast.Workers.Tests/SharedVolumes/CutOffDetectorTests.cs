using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Workers.SharedVolumes;

namespace Holdfast.Workers.Tests.SharedVolumes;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class CutOffDetectorTests
{
    private readonly CutOffDetector _detector = new();

    [Fact]
    public void A_mount_that_misses_six_heartbeats_of_one_server_is_cut_off()
    {
        Assert.False(Miss(1, 2, 3, 4, 5, 6));
        Assert.True(Miss(7));
    }

    [Fact]
    public void A_server_whose_node_no_longer_renews_its_lease_is_waited_for() =>
        Assert.False(Miss(1, 2, 2, 2, 2, 2, 2, 2, 2, 2));

    [Fact]
    public void The_count_starts_again_with_a_connection_a_failed_server_or_a_move()
    {
        Assert.False(Miss(1, 2, 3, 4, 5, 6));
        Assert.False(_detector.IsCutOff(Config(7), isServed: true));
        Assert.False(Miss(8, 9, 10, 11, 12, null, 13, 14, 15, 16, 17));
        Assert.False(_detector.IsCutOff(Config(18, epoch: "1.2"), isServed: false));
    }

    private static VolumeConfig Config(long? heartbeat, string epoch = "1.1") =>
        new(VolumeConfig.CurrentVersion, "b", null, null, 7600, TimeSpan.Zero, new("a", "10.0.0.1", epoch, []), [])
        {
            ServerHeartbeat = heartbeat,
        };

    private bool Miss(params long?[] heartbeats) =>
        heartbeats.Any(heartbeat => _detector.IsCutOff(Config(heartbeat), isServed: false));
}
