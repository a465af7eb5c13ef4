using Holdfast.Demo.Campaign;
using Holdfast.Demo.Replication;
using Xunit;

namespace Holdfast.Lab.Tests;

/// <summary>The database campaign's verdict means something only if its checks can fail.</summary>
[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class DatabaseCheckerTests
{
    [PostgresFact]
    [Tier(Tier.Lab)]
    public async Task Promoting_a_stale_standby_by_hand_shows_as_lost_commits_and_two_primaries()
    {
        await using var lab = await LabNetwork.CreateAsync(
            DatabaseSite.Equip(new LabOptions { HandleSignals = false })
        );
        var database = new ManualDatabase(lab);
        await database.CreateAsync([], checksums: false);
        using var load = await WriteLoad.StartAsync(database, WritePace.Steady);
        var (primary, stale) = (database.Hosts[0], database.Hosts[2]);
        await database.WaitAsync(
            async () => await database.TryQueryAsync(stale, "table ledger") is not null,
            "the table arrives"
        );
        await lab.PartitionAsync(primary, stale);
        await load.WaitCommittingAsync();
        Assert.Empty(await load.FindLostAsync(primary));
        Assert.Empty(load.Ledger.FindDoublePrimaries());

        // Without its synchronous standby, the old primary acknowledges nothing. It still counts as writable.
        await primary.PullCableAsync();
        await database.QueryAsync(stale, "select pg_promote()");

        await database.WaitAsync(
            () => Task.FromResult(load.Ledger.FindDoublePrimaries().Count > 0),
            "two primaries show"
        );
        Assert.NotEmpty(await load.FindLostAsync(stale));
    }

    [Fact]
    public void A_late_answer_from_the_old_primary_is_no_overlap_but_a_late_request_is()
    {
        var ledger = new Ledger();
        var (old, next) = (new Postmaster("a", "1"), new Postmaster("b", "1"));
        void Accept(Postmaster server, int sent, int answered) =>
            ledger.Accepted(server, TimeSpan.FromSeconds(sent), TimeSpan.FromSeconds(answered));

        Accept(old, sent: 1, answered: 2);
        Accept(old, sent: 3, answered: 6);
        Accept(next, sent: 4, answered: 5);
        Assert.Empty(ledger.FindDoublePrimaries());

        Accept(old, sent: 7, answered: 8);
        Assert.Single(ledger.FindDoublePrimaries());
    }

    [Fact]
    public void A_seed_fixes_the_faults_and_every_kind_occurs_before_any_repeats()
    {
        static List<(string Kind, int Choice)> Deal(int seed) =>
            [
                .. new CampaignPlan(seed, CampaignFaults.All.Count, [])
                    .Deal()
                    .Select(fault => (fault.Kind, fault.Random.Next())),
            ];

        Assert.Equal(Deal(1), Deal(1));
        Assert.NotEqual(Deal(1), Deal(2));
        Assert.Equal(CampaignFaults.All.Keys.Order(), Deal(1).Select(fault => fault.Kind).Order());
    }
}
