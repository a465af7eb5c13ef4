using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

// Replication rule 15.
[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class ResumeRulesTests
{
    private static readonly WalPosition Shutdown = new(2, End + 100);

    [Fact]
    public void Only_the_recorded_primary_of_a_recorded_clean_stop_resumes()
    {
        var stopped = Stopped(format: 3);

        Assert.Equal(Shutdown, Expected(stopped, Copy("a")));
        Assert.Null(Expected(stopped, Copy("b")));
        Assert.Null(Expected(stopped, Copy("a") with { Id = "clone" }));
        Assert.Null(Expected(stopped.Record(record => ResumeRules.Claim(record, record.Epoch)), Copy("a")));
        Assert.Null(Expected(stopped.Standby("b", timeline: 3), Copy("a")));
        Assert.Null(Expected(stopped.OnlineOn("db", "b"), Copy("a")));
        Assert.Null(Expected(Stopped(format: 2), Copy("a")));
    }

    [Fact]
    public void A_start_prefers_the_resumable_member_to_a_preferred_owner()
    {
        var scene = Stopped(format: 3)
            .Report("a", report => report with { State = MemberState.Stopped, IsResumable = true, Position = Shutdown })
            .Standby("b", lag: -220)
            .Report("b", report => report with { ReplayLsn = End + 220 });
        var (view, role) = (scene.View, scene.View.Roles[Db]);
        var placement = view.Placements[Db];
        view = view with
        {
            Roles = view.Roles.SetItem(Db, role with { Value = role.Value with { PreferredOwners = [N("b")] } }),
            Placements = view.Placements.SetItem(
                Db,
                placement with
                {
                    Value = placement.Value with { Kind = ChangeKind.Stop },
                }
            ),
        };

        Assert.Equal("a", (scene with { View = view }).NextOwner());
    }

    private static WalPosition? Expected(Scene scene, DataCopy copy) =>
        ResumeRules.ExpectedShutdown(scene.View, Db, copy);

    private static Scene Stopped(int format) => Running().StoppedCleanly("b").InFormat(format);
}
