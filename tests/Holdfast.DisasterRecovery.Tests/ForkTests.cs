using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class ForkTests
{
    private static readonly DateTimeOffset Zero = new(2026, 5, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly LayoutVolume Shop = new("shop", "data", "/dev/sdb", "/srv/shop");
    private static readonly string Key = ForkHistory.KeyOfVolume(Shop.Id);

    // The oracle is the list of backups from which the present data descends.
    [Fact]
    public void A_point_is_abandoned_exactly_if_the_data_of_a_time_does_not_descend_from_it()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            Dictionary<int, int[]> ancestry = new() { [0] = [0] };
            List<int> backups = [0];
            List<Fork> forks = [];
            for (var now = 1; now < 25; now++)
            {
                var point = random.Next(3) == 0 ? backups[random.Next(backups.Count)] : now;
                ancestry[now] = point == now ? [.. ancestry[now - 1], now] : ancestry[point];
                if (point == now)
                    backups.Add(now);
                else
                    forks.Add(new(Key, At(point), At(now)));
            }

            var history = new ForkHistory(forks);
            foreach (var (asOf, expected) in ancestry)
                Assert.Equal(
                    expected,
                    backups.Where(one => one <= asOf && !history.Abandons([Key], At(one), At(asOf)))
                );
        }
    }

    [Fact]
    public void A_recovery_skips_an_abandoned_snapshot_of_its_own_volume_only()
    {
        var other = Shop with { Role = "wiki" };
        Snapshot[] snapshots = [SnapshotAt(1), SnapshotAt(2)];
        var selector = new SnapshotSelector(At(9)) { Forks = new([new(Key, At(1), At(3))]) };

        var selected = VolumeSnapshots.Select(selector, snapshots, Shop, null);

        Assert.Equal(snapshots[0], selected.Snapshot);
        Assert.Contains("gone back", Assert.Single(selected.Warnings));
        Assert.Equal(snapshots[1], VolumeSnapshots.Select(selector, snapshots, other, null).Snapshot);
        Assert.Equal(
            snapshots[1],
            VolumeSnapshots.Select(selector with { AsOf = At(2) }, snapshots, Shop, null).Snapshot
        );
    }

    [Fact]
    public void A_later_snapshot_repeats_the_fork()
    {
        var facts = new SnapshotFacts { Forks = [new("host:two words", At(1), At(3))] };
        var later = SnapshotAt(4) with { Facts = SnapshotFacts.Parse(facts.Format()) };

        var selector = new SnapshotSelector(At(9)).WithForksIn([later]);

        Assert.False(selector.Accepts(SnapshotAt(2) with { Hostname = "two words" }));
    }

    [Fact]
    public void Abandoned_points_do_not_displace_the_one_that_is_in_service()
    {
        RestorePoint[] points =
        [
            .. Enumerable
                .Range(1, 3)
                .Select(hour => new RestorePoint($"{hour}", At(hour), "job") { IsAbandoned = hour > 1 }),
        ];

        var kept = KeepPlanner.Decide(points, new() { Last = 1 }, At(9)).Where(decision => decision.Reasons.Count > 0);

        Assert.Equal(["3", "1"], kept.Select(decision => decision.Point.Id));
    }

    [Fact]
    public void The_point_that_was_recovered_stays_when_the_data_is_encrypted_again()
    {
        RestorePoint[] points =
        [
            new("recovered", At(1), "job"),
            new("rejected", At(2), "job") { IsAbandoned = true },
            new("encrypted", At(4), "job") { Suspicion = new(At(2), "rejected") },
        ];

        var decisions = KeepPlanner.Decide(points, new() { Last = 1 }, At(9));

        Assert.NotEmpty(decisions.Single(decision => decision.Point.Id == "recovered").Reasons);
    }

    private static DateTimeOffset At(int hour) => Zero.AddHours(hour);

    private static Snapshot SnapshotAt(int hour) =>
        new()
        {
            Id = new((char)('0' + hour), 64),
            Time = At(hour),
            Tree = default,
            Facts = new() { Volumes = [Shop.Id, "wiki/data"] },
        };
}
