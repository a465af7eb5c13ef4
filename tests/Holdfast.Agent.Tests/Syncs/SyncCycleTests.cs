using Holdfast.Agent.Declarations;
using Holdfast.Agent.Syncs;
using Holdfast.Agent.Tests.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Nodes;
using static Holdfast.Agent.Tests.Syncs.SyncViews;

namespace Holdfast.Agent.Tests.Syncs;

/// <summary>Each sync is FROM, an arrow, TO and its excludes. An equals sign is the multi-way rule.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class SyncCycleTests
{
    [Theory]
    [InlineData("a:/x > b:/y", "b:/y > a:/x")]
    [InlineData("a:/x > b:/y", "b:/y > b:/z", "b:/z > a:/w", "a:/w > a:/x")]
    [InlineData("a:/x > b:/y", "b:/y/in > a:/x/in")]
    [InlineData("a:/x > b:/y", "b:/y > a:/x/back")]
    [InlineData("a:/x > b:/y", "b:/y/in > a:/x")]
    [InlineData("a:/x > b:/y", "b:/y/p > a:/x/q", "b:/y/q > a:/x/p")]
    [InlineData("a:/x > b:/y", "b:/y = b:/z", "b:/z > a:/x")]
    [InlineData("a:/x > b:/y", "a:/x = b:/y")]
    [InlineData("a:/x > b:/y /inbox *.tmp", "b:/y/in > a:/x/in")]
    public void The_sync_that_closes_a_cycle_is_refused_in_any_order(params string[] texts)
    {
        var syncs = Read(texts);

        Assert.All(syncs, last =>
            Assert.Contains(
                "form a cycle",
                Assert.Single(Relations(syncs.Where(sync => sync != last), last).Validate(last)).Message,
                StringComparison.Ordinal
            )
        );
    }

    [Theory]
    [InlineData("a:/x > b:/y", "b:/y > a:/z")]
    [InlineData("a:/x > b:/x", "b:/x > a:/xy")]
    [InlineData("a:/x/out > b:/y/in", "b:/y/out > a:/x/in")]
    [InlineData("a:/x > b:/y", "b:/y/p > a:/x/q")]
    [InlineData("a:/x > b:/y /in", "b:/y/in > a:/x/in")]
    [InlineData("a:/x > b:/y in/*", "b:/y/d/in > a:/x/d/in")]
    [InlineData("a:/x > b:/y back/", "b:/y > a:/x/back")]
    [InlineData("a:/x = b:/y", "b:/y > a:/z")]
    [InlineData("a:/x = b:/y", "b:/y = b:/z", "b:/z > a:/w")]
    public void Syncs_whose_files_never_return_are_accepted(params string[] texts)
    {
        var syncs = Read(texts);

        Assert.All(syncs, last => Assert.Empty(Relations(syncs.Where(sync => sync != last), last).Validate(last)));
    }

    [Fact]
    public void A_stored_cycle_is_reported_and_blocks_only_a_new_one()
    {
        var syncs = Read("a:/x > b:/y", "b:/y > a:/x/back", "a:/x > b:/copy", "b:/y > a:/x");
        var (stored, reader, another) = (syncs[..2], syncs[2], syncs[3]);
        var changed = stored[0] with { Sync = stored[0].Sync! with { KeepVersions = TimeSpan.FromDays(7) } };

        Assert.Empty(Relations(stored, reader).Validate(reader));
        Assert.Empty(Relations(stored, reader).Warnings(reader));
        Assert.Empty(Relations(stored, changed).Validate(changed));
        Assert.Contains(Relations(stored, changed).Findings(changed), found => found.Check is ("cycle", false, _));
        Assert.Single(Relations(stored, another).Validate(another));
    }

    [Fact]
    public void The_status_of_a_sync_warns_of_its_stored_cycle()
    {
        var syncs = Read("a:/x > b:/y", "b:/y > a:/x");
        var view = View().With(syncs[0]).With(syncs[1]);
        var job = new JobInfo("s0", "sync", "", default, "", "a", null, null, null);

        var status = SyncDescriptions.Describe(SyncInstance.Of(view, syncs[0]), job, new(view, _ => true), default);

        var warning = Assert.Single(status.Failures);
        Assert.Equal("sync.cycle", warning.Code);
        Assert.Contains(
            "s0 copies a:/x to b:/y; sync s1 copies b:/y to a:/x",
            warning.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Removing_the_exclude_that_prevented_a_cycle_is_refused()
    {
        var stored = Read("a:/x > b:/y /in", "b:/y/in > a:/x/in");
        var changed = stored[0] with { Sync = stored[0].Sync! with { Exclude = [] } };

        Assert.Single(Relations(stored, changed).Validate(changed));
    }

    [Fact]
    public void A_cycle_of_all_the_syncs_that_a_cluster_may_have_is_found()
    {
        const int Count = SyncSpec.MaxSyncs;
        var ring = Read([.. Enumerable.Range(0, Count).Select(index => $"a:/d{index} > a:/d{(index + 1) % Count}")]);

        Assert.Equal(Count, new SyncCycles(ring).Find(ring[0])!.Count);
    }

    private static SyncRelations Relations(IEnumerable<RoleSpec> stored, RoleSpec changed)
    {
        var view = stored.Aggregate(
            new ClusterView { Revision = 1 }
                .With(Node(A))
                .With(Node(B)),
            (known, sync) => known.With(sync)
        );
        return new(view, view.With(changed).Roles.ToDictionary(role => role.Key, role => role.Value.Value));
    }

    private static RoleSpec[] Read(params string[] texts) =>
        [
            .. from text in texts.Index()
            let words = text.Item.Split(' ')
            select JobWorld.Declared(
                $$"""
                kind: Sync
                name: s{{text.Index}}
                rule: {{(words[1] == "=" ? "multi-way" : "mirror\nsource: x")}}
                exclude: [{{string.Join(", ", words[3..].Select(pattern => $"'{pattern}'"))}}]
                endpoints:
                  x: { node: {{words[0][0]}}, path: {{words[0][2..]}} }
                  y: { node: {{words[2][0]}}, path: {{words[2][2..]}} }
                """
            ),
        ];
}
