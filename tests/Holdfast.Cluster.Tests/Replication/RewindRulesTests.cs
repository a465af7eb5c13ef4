using System.Collections.Immutable;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class RewindRulesTests
{
    [Theory]
    [InlineData(RewindPhase.Restoring, PlacementPhase.Assigned)]
    [InlineData(RewindPhase.Switching, PlacementPhase.Releasing)]
    public void The_primary_stops_only_once_the_copy_is_restored(RewindPhase phase, PlacementPhase expected) =>
        Assert.Equal(expected, Rewinding(phase).Planned().PlacementOf("db").Phase);

    [Fact]
    public void A_new_claim_voids_a_restored_copy()
    {
        var scene = Rewinding(RewindPhase.Switching);

        Assert.False(scene.Record(old => old with { Timeline = 3 }).View.RewindOf(Db)!.IsRunning());
        Assert.False(scene.Record(old => old with { Epoch = new(1, 99) }).View.RewindOf(Db)!.IsRunning());
    }

    [Fact]
    public void No_former_standby_is_promoted_after_a_rewind()
    {
        var scene = Running();
        var restored = new CopyState(new(N("a"), "restored"), "system", new(3, 100));
        var view = scene.Record(old => RewindRules.Complete(scene.View, Db, restored, old.Epoch)).View;

        Assert.Null(PromotionRules.Judge(view, Db, view.CopyOn(Db, N("b"))!, ChangeKind.NodeLost).Kind);
        Assert.Equal(PromotionKind.Restart, PromotionRules.Judge(view, Db, restored, ChangeKind.NodeLost).Kind);
    }

    [Fact]
    public void A_rewind_explains_its_own_timeline_and_discards_no_copy_that_is_held()
    {
        var scene = Running().Standby("c", timeline: 1).Report("c", report => report with { Problem = "It diverged." });
        var restored = new CopyState(new(N("a"), "restored"), "system", new(4, 100));

        Assert.Equal([Copy("b")], RewindRules.Complete(scene.View, Db, restored, default).Discarded.AsEnumerable());
        Assert.Equal(
            [3, 4],
            DivergenceRules.ExplainedTimelines(Rewinding(RewindPhase.Done, restored).View, Db).ToList()
        );
        Assert.Empty(DivergenceRules.ExplainedTimelines(Rewinding(RewindPhase.Failed, restored).View, Db));
    }

    private static Scene Rewinding(RewindPhase phase, CopyState? restored = null)
    {
        var scene = Running();
        var rewind = new RewindRecord
        {
            Id = "id",
            Epoch = scene.PlacementOf("db").Epoch,
            Timeline = 2,
            Job = R("wal"),
            Source = ImmutableSortedDictionary<string, string>.Empty,
            Phase = phase,
            Restored = restored,
        };
        return scene with { View = scene.View with { Rewinds = scene.View.Rewinds.Add(Db, new(rewind, 1)) } };
    }
}
