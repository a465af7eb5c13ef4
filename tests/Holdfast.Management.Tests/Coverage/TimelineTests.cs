using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Policies;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Tests.Policies;
using Holdfast.Model.Presence;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class TimelineTests
{
    private const string Disk = "disk:shop/data";
    private static readonly CatalogFacts Live = new() { Consistency = "live", Cluster = "1" };
    private static readonly ProtectedThing Shop = new(ThingKind.Tree, "/srv/shop", null, "shop", ["/srv/shop"], []);

    private readonly CoverageWorld _world = new();
    private readonly Dictionary<string, ILookup<string, DateTimeOffset>> _logs = [];

    public TimelineTests()
    {
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop", "policy=gold", $"thing={Shop.Key}");
        _world.PolicyItems.Add((PolicySamples.Gold, Shop));
    }

    private IReadOnlyList<TimelinePoint> Points => Assert.Single(Describe(Disk).Lanes).Points;

    [Fact]
    public void Each_point_has_its_state_and_the_newest_sound_one_is_that_of_the_verdict()
    {
        _world.Snapshot(hoursAgo: 0.5, inTrash: true);
        _world.Snapshot(Live with { Cluster = "2" }, hoursAgo: 0.7);
        _world.Snapshot(Live with { Incomplete = true }, hoursAgo: 1);
        _world.Snapshot(Live with { SafetyCopy = true }, hoursAgo: 2);
        _world.Snapshot(hoursAgo: 3);
        var sound = _world.Snapshot(hoursAgo: 4);
        _world.Snapshot(hoursAgo: 5, proof: new("failed", Now));
        _world.Forks.Add(new(["host:nightly"], Now.AddHours(-4)) { At = Now.AddHours(-2.5) });
        ExpectedPoint lost = new("0badc0de", Now.AddHours(-6), new("nightly", ["/srv/shop"], [], []));
        _world.Vaults[0] = _world.Vaults[0] with { Expected = new("id", [lost.Vanished(Now)], [], []) };

        var detail = Describe(Disk);

        Assert.Equal(
            "Incomplete Ineligible Abandoned Sound Damaged Missing",
            string.Join(' ', detail.Lanes[0].Points.Select(point => point.State))
        );
        Assert.Equal(sound, detail.Coverage!.Copies[0].Snapshot);
        Assert.Equal([new(Now.AddHours(-4), Now.AddHours(-2.5))], detail.Forks);
    }

    [Fact]
    public void No_point_is_sound_in_a_vault_that_is_damaged_or_cannot_be_listed()
    {
        _world.Snapshot();

        _world.Vaults[0] = _world.Vaults[0] with { Damage = new(Now, 1, "A pack is missing.") };
        Assert.Equal(PointState.Damaged, Assert.Single(Points).State);
        _world.Vaults[0] = _world.Vaults[0] with { Problem = "It does not answer." };
        Assert.Equal(PointState.Unconfirmed, Assert.Single(Points).State);
    }

    [Fact]
    public void Points_are_suspect_only_while_their_change_is_open()
    {
        var good = _world.Snapshot(hoursAgo: 3);
        _world.Snapshot(Live with { Suspicion = new(Now.AddHours(-3), good) }, hoursAgo: 2);

        Assert.Equal([(PointState.Suspect, false), (PointState.Sound, true)], States());
        Assert.Equal(good, Points[0].Previous);

        _world.Snapshot(hoursAgo: 1);
        Assert.All(States(), state => Assert.Equal((PointState.Sound, false), state));

        IEnumerable<(PointState, bool)> States() => Points.Select(point => (point.State, point.PrecedesSuspectChange));
    }

    [Fact]
    public void A_policys_key_leads_to_its_item_whose_vault_has_a_lane_before_the_first_backup()
    {
        var detail = Describe(Shop.Key);

        Assert.Equal((Disk, "far"), (detail.Id, Assert.Single(detail.Lanes).Vault));
        Assert.Equal([Shop.Key], detail.Coverage!.PolicyItems);
        Assert.Null(CoverageRules.Find(_world.Input, _world.Evaluate(), "tree:/other"));
    }

    [Fact]
    public void The_pages_have_every_point_once()
    {
        for (var hours = 1; hours <= CoverageRules.PointsPerPage + 5; hours++)
            _world.Snapshot(hoursAgo: hours);

        var first = Describe(Disk);
        var second = Describe(Disk, first.Older);

        Assert.Equal(CoverageRules.PointsPerPage, first.Lanes[0].Points.Count);
        Assert.Equal((5, null), (second.Lanes[0].Points.Count, second.Older));
    }

    [Fact]
    public void A_log_is_drawn_only_after_the_base_backups_that_have_one_and_ends_at_its_gap()
    {
        string[] keys = ["run=database", "database=orders", "schedule=every 1d"];
        _world.Job("base", "a", Far, [.. keys, "data=/var/lib/pg"]);
        _world.Job("log", "a", Far, [.. keys, "type=log", "spool=/var/spool/wal"]);
        _world.Runs = job => job with { WalSaved = job.IsWal ? Now : null };
        var facts = Live with { Consistency = "application", DatabaseBackup = "full" };
        foreach (var hours in (int[])[700, 48, 24])
            _world.Snapshot(facts, ["/data"], hours, host: "orders");
        _logs["orders"] = Enumerable.Range(0, 48).ToLookup(_ => Far, hours => Now.AddHours(-hours));
        ExpectedLog log = new("orders", Now.AddHours(-24), Now) { Gap = new(Now, Now.AddHours(-6), "It has a gap.") };
        _world.Vaults[0] = _world.Vaults[0] with { Expected = new("id", [], [log], []) };

        var lane = Assert.Single(Describe("database:/var/lib/pg@a").Lanes);

        Assert.Equal(
            [
                new(Now.AddHours(-24), Now.AddHours(-6), null),
                new(Now.AddHours(-48), Now.AddHours(-24), null),
                new(Now.AddHours(-6), Now, "It has a gap."),
            ],
            lane.Logs
        );
        Assert.All(lane.Points, point => Assert.Equal(("orders", null), (point.Database, point.Previous)));
    }

    private ItemDetail Describe(string id, DateTimeOffset? before = null)
    {
        var item = Assert.NotNull(CoverageRules.Find(_world.Input, _world.Evaluate(), id));
        return CoverageRules.Describe(_world.Input, id, item, _logs, before);
    }
}
