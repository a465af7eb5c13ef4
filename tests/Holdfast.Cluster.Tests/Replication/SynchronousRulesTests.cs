using Holdfast.Cluster.Replication;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class SynchronousRulesTests
{
    private static readonly ReplicationRecord WithB = Running().View.ReplicationOf(Db)!;
    private static readonly ReplicationRecord Alone = WithB with { Synchronous = [] };
    private static readonly StandbyMember[] Up = [new(N("b"), "copy-b"), new(N("c"), "copy-c")];

    [Fact] // Replication rule 2.
    public void A_standby_is_recorded_only_after_it_is_named_in_effect_and_has_flushed()
    {
        var (named, lagging) = (Link("c") with { IsSynchronous = true }, Link("c", 50) with { IsSynchronous = true });
        Assert.Equal(
            [N("c")],
            Assert.IsType<SynchronousStep.Widen>(Next(Continuing, Alone, "", Link("c"))).Names.ToArray()
        );
        Assert.Null(Assert.IsType<SynchronousStep.Wait>(Next(Continuing, Alone, "c", Link("c"))).Lsn);
        var wait = Assert.IsType<SynchronousStep.Wait>(Next(Continuing, Alone, "c", lagging));

        // The target stays put while the primary writes on.
        var commit = Assert.IsType<SynchronousStep.Commit>(
            SynchronousRules.Next(Continuing, Alone, new([N("c")], [named], End + 999), Up, wait)
        );
        Assert.Equal((Copy("c"), End), (Assert.Single(commit.Record.Synchronous), commit.Record.FloorLsn));
    }

    [Fact] // Replication rule 3.
    public void A_name_is_removed_only_through_a_write_of_the_record()
    {
        foreach (var record in new[] { WithB, Alone })
        {
            var commit = Assert.IsType<SynchronousStep.Commit>(Next(Continuing, record, "b"));
            Assert.Empty(commit.Record.Synchronous);
            Assert.Empty(commit.Names);
        }
    }

    [Fact] // Replication rule 4.
    public void Names_are_quoted_and_all_are_required()
    {
        Assert.Equal("ANY 2 (\"any\", \"db-2\")", SynchronousRules.Setting([N("db-2"), N("any")]));
        Assert.Equal("", SynchronousRules.Setting([]));
    }

    [Fact] // Replication rule 5.
    public void With_block_the_last_standby_stays_until_another_replaces_it()
    {
        Assert.IsType<SynchronousStep.Settled>(Next(Blocking, WithB, "b"));
        Assert.Equal(
            [N("b"), N("c")],
            Assert.IsType<SynchronousStep.Widen>(Next(Blocking, WithB, "b", Link("c"))).Names.ToArray()
        );
        var commit = Assert.IsType<SynchronousStep.Commit>(
            Next(Blocking, WithB, "bc", Link("c") with { IsSynchronous = true })
        );
        Assert.Equal((Copy("c"), N("c")), (Assert.Single(commit.Record.Synchronous), Assert.Single(commit.Names)));
    }

    [Fact] // Replication rule 6.
    public void A_new_primary_names_its_recorded_standbys_and_with_block_at_least_one()
    {
        Assert.Equal(N("b"), Assert.Single(SynchronousRules.NamesAtPromotion(Continuing, WithB, Up)));
        Assert.Empty(SynchronousRules.NamesAtPromotion(Continuing, Alone, Up));
        Assert.Equal(
            N("c"),
            Assert.Single(SynchronousRules.NamesAtPromotion(Blocking, Alone, [new(N("b"), null), Up[1]]))
        );
    }

    [Fact] // Replication rule 8.
    public void Clients_are_admitted_once_every_recorded_standby_has_the_recovered_wal()
    {
        Assert.False(SynchronousRules.MayAdmitClients(WithB, [Link("b", 1), Link("c")], End));
        Assert.True(SynchronousRules.MayAdmitClients(WithB, [Link("b")], End));
    }

    [Fact]
    public void A_standby_that_lags_is_not_added_and_a_working_one_is_not_replaced()
    {
        Assert.IsType<SynchronousStep.Settled>(Next(Continuing, Alone, "", Link("c", 20 << 20)));
        Assert.IsType<SynchronousStep.Settled>(Next(Blocking, WithB, "b", Link("b", 500), Link("c")));
    }

    private static SynchronousStep Next(
        ReplicationSpec spec,
        ReplicationRecord record,
        string names,
        params StandbyLink[] links
    ) => SynchronousRules.Next(spec, record, new([.. names.Select(name => N($"{name}"))], [.. links], End), Up, null);
}
