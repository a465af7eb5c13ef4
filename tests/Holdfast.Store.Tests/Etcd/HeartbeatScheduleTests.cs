using Holdfast.Store.Etcd;

namespace Holdfast.Store.Tests.Etcd;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class HeartbeatScheduleTests
{
    [Theory]
    [InlineData("Good", 500, "Good", 100, 400)]
    [InlineData("Unchecked", 4999, "Good", 499, 1)]
    [InlineData("Unchecked", 5000, "Good", 100, null)]
    [InlineData("Unchecked", 500, "Good", 500, null)]
    [InlineData("Good", 500, "Good", null, null)]
    [InlineData("Down", 500, "Good", 100, null)]
    [InlineData("Leaderless", 500, "Good", 100, null)]
    [InlineData("Unchecked", 500, "Down", 100, null)]
    [InlineData("Unchecked", 500, "Unchecked", 100, null)]
    public void A_heartbeat_waits_only_while_the_preferred_member_delivers_commits(
        string health,
        int sinceCheck,
        string preferredHealth,
        int? sinceDelivery,
        int? expected
    )
    {
        var postponement = HeartbeatSchedule.Postponement(
            new() { Endpoints = [new("http://127.0.0.1")] },
            Enum.Parse<EndpointHealth>(health),
            TimeSpan.FromMilliseconds(sinceCheck),
            Enum.Parse<EndpointHealth>(preferredHealth),
            sinceDelivery * TimeSpan.FromMilliseconds(1)
        );

        Assert.Equal(expected, postponement?.TotalMilliseconds);
    }
}
