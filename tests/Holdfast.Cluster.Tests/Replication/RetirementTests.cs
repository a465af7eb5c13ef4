using Holdfast.Cluster.Data;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

/// <summary>Replication rule 17. The deleted role ended on a and b, after c and d had left it.</summary>
[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class RetirementTests
{
    private const int Released = DeletedDatabase.RetirementFormat - 1;
    private const int Present = DeletedDatabase.RetirementFormat;

    [Theory]
    [InlineData(Released)]
    [InlineData(Present)]
    public void Members_that_had_left_are_promoted_only_by_force(int format)
    {
        var scene = Declared(Continuing, "cd").AfterDeleting(Deleted(format)).Standby("c").Standby("d", lag: 9);

        var waiting = scene.WaitingOf("db").Sentence;
        Assert.Contains("/var/lib/postgresql/holdfast/db on node a", waiting);
        Assert.Contains("holdfast database promote db --node c --force", waiting);

        // The more advanced copy does not win over the chosen one either.
        Assert.Equal("d", scene.Record(_ => PromotionRules.Force(scene.View, Db, N("d"))).NextOwner());
    }

    [Theory]
    [InlineData(Released)]
    [InlineData(Present)]
    public void The_last_primary_continues_without_force(int format) =>
        Assert.Equal(
            "a",
            Declared(Continuing, "ac").AfterDeleting(Deleted(format)).Standby("a", lag: -200).Standby("c").NextOwner()
        );

    [Theory]
    [InlineData(-200, 2, true)]
    [InlineData(0, 2, false)]
    [InlineData(-200, 3, false)]
    public void A_standby_continues_only_from_where_the_role_ended(long lag, int timeline, bool isPromoted)
    {
        var scene = Declared(Continuing, "bc").AfterDeleting(Deleted(Present)).Standby("b", lag, timeline).Empty("c");

        Assert.Equal(isPromoted, scene.Judge("b").Kind is not null);
    }

    [Fact]
    public void After_a_crash_only_a_recorded_copy_continues()
    {
        var scene = Declared(Continuing, "bc").AfterDeleting(Running().InFormat(Present));

        Assert.NotNull(scene.Standby("b").Empty("c").Judge("b").Kind);
        Assert.Null(scene.Empty("b").Standby("c").Judge("c").Kind);
    }

    [Fact]
    public void A_stale_record_vouches_for_no_copy()
    {
        var stale = Running().Standby("c", timeline: 7).InFormat(Present);

        Assert.Null(Declared(Continuing, "ab").AfterDeleting(stale).Standby("a").Standby("b").Judge("a").Kind);
    }

    [Fact]
    public void Another_directory_on_the_node_of_the_last_primary_is_not_trusted()
    {
        var elsewhere = Deleted(Released)
            .Role("db", role =>
                role with
                {
                    Resources =
                    [
                        role.Resources[0] with
                        {
                            Properties = role.Resources[0].Properties.Add("data", PropertyValue.Of("/srv/new")),
                        },
                    ],
                }
            );

        Assert.Null(Declared(Continuing, "ab").AfterDeleting(elsewhere).Standby("a").Standby("b").Judge("a").Kind);
    }

    [Fact]
    public void Copies_without_a_record_wait_unless_the_configuration_names_their_database()
    {
        var scene = Declared(Continuing, "ab").Standby("a").Standby("b");
        var expected = DataRecords.Expect(Db, scene.View.Roles[Db].Value.Resources[0], DataKind.Database, "system");
        var named = scene with
        {
            View = scene.View with { Data = scene.View.Data.Add(expected.Unit(), new(expected, 1)) },
        };

        Assert.Contains("no record shows", scene.WaitingOf("db").Sentence);
        Assert.NotNull(named.Judge("a").Kind);
    }

    [Fact]
    public void A_restored_copy_is_promoted_on_a_timeline_that_no_earlier_role_used()
    {
        var deleted = Running().Record(record => record with { Timeline = 9 }).InFormat(Present);
        var scene = Declared(Continuing with { IsRestored = true }, "cd")
            .AfterDeleting(deleted)
            .OwnedBy("db", "c")
            .Standby("c")
            .Empty("d");

        var copy = scene.View.CopyOn(Db, N("c"))!;
        Assert.Equal(
            10,
            PromotionRules.Claim(scene.View, Db, copy, scene.Judge("c").Kind!.Value, new(1, 1), Noon).Timeline
        );
    }

    [Fact]
    public void Retired_members_outlast_later_roles_of_the_name()
    {
        var second = Running(members: "ab").AfterDeleting(Deleted(Present)).InFormat(Present);

        var retired = RetirementRules.Remember(second.View, Db)!.Retirement!.Retired;
        Assert.Equal(["c", "d"], retired.Select(member => member.Node.Value));
    }

    [Fact]
    public void A_forced_choice_that_was_never_promoted_does_not_replace_the_record()
    {
        var scene = Declared(Continuing, "cd").Standby("c").Standby("d");

        Assert.Null(RetirementRules.Remember(scene.Record(_ => PromotionRules.Force(scene.View, Db, N("c"))).View, Db));
    }

    [Fact]
    public void A_primary_that_was_restored_to_before_its_clean_stop_is_refused() =>
        Assert.Contains("has lost WAL", Running().StoppedCleanly("b").Standby("a").Judge("a").Refusal);

    private static Scene Deleted(int format) =>
        Running(Continuing, "abcd")
            .Role("db", role => role with { PossibleOwners = [N("a"), N("b")] })
            .StoppedCleanly("b")
            .InFormat(format);
}
