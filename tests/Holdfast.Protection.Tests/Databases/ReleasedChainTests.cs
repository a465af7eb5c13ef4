using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>Chains that only the first release could write, rebuilt here on a real server.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed class ReleasedChainTests(DatabaseLab lab) : IClassFixture<DatabaseLab>
{
    [Fact]
    public async Task Each_of_two_servers_that_wrote_one_timeline_can_be_restored()
    {
        await lab.BackupAsync("reused");
        var first = lab.StartOn(await lab.RestoreAsync("reused", RecoveryTarget.Latest));
        var second = lab.StartOn(await lab.RestoreAsync("reused", RecoveryTarget.Latest));
        first.Ask("insert into orders (what) values ('first')");

        // It stays well ahead of the second server, whose background writer can start another segment at any time.
        for (var segment = 0; segment < 4; segment++)
        {
            first.Ask("select txid_current()");
            first.Archive();
        }

        first.Ask("insert into orders (what) values ('again')");
        var before = (await lab.LogAsync("reused", first))!.Saved.Snapshot.ShortId;
        second.Ask("insert into orders (what) values ('second')");
        var (snapshot, facts) = (await lab.LogAsync("elsewhere", second))!.Saved;
        var renamed = snapshot.Facts with { Unknown = (facts with { Name = "reused" }).Format() };
        await SnapshotFiles.ReplaceAsync(lab.Vault, snapshot, snapshot with { Facts = renamed }, default);
        var timeline = RecoveryTarget.Latest with { Timeline = 2 };
        var until = DatabaseCatalog.Until(await lab.ChainAsync("reused"), before);

        var refused = await Assert.ThrowsAsync<HoldfastException>(() =>
            lab.RestoreAsync("reused", RecoveryTarget.Latest)
        );
        var later = await lab.RestoreAsync("reused", timeline);
        var earlier = await lab.Engine("reused")
            .RestoreAsync(
                new()
                {
                    Vault = lab.Vault,
                    Chain = until,
                    Folder = lab.NewFolder(),
                    Target = timeline,
                },
                default
            );

        Assert.Equal(TimelineSelector.Diverged, refused.Code);
        Assert.Contains($"--until-snapshot {before}", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, Assert.Single(refused.Details!.ReusedTimelines!).UntilSnapshot);
        Assert.Equal(refused.Details.ReusedTimelines, later.ReusedTimelines);
        Assert.Equal("second", lab.StartOn(later).Ask("select what from orders"));
        Assert.Equal("first\nagain", lab.StartOn(earlier).Ask("select what from orders order by id"));

        // The second server's base backup ends in a segment that the first one has already stored.
        File.Delete(CopyMarker.PathIn(second.Data));
        var conflict = await Assert.ThrowsAsync<HoldfastException>(() => lab.BackupAsync("reused", server: second));
        Assert.Equal("database.log-differs", conflict.Code);
    }

    [Fact]
    public async Task A_job_verifies_production_when_a_drill_has_archived_into_the_chain()
    {
        await lab.BackupAsync("drilled");
        await lab.LogAsync("drilled", lab.StartOn(await lab.RestoreAsync("drilled", RecoveryTarget.Latest)));
        var newest = await lab.BackupAsync("drilled");
        var rehearsal = new DatabaseRehearsal(lab.Engine("drilled"), lab.Vault, TimeProvider.System);

        var proof = await rehearsal.ProveLatestAsync(await lab.ChainAsync("drilled"), lab.NewFolder(), default);

        Assert.True(proof.IsProven, proof.Failure);
        Assert.Equal(newest.Saved.Snapshot.Id, proof.Base);
        Assert.Matches("timeline 1 .* timeline 2 ", Assert.Single(proof.Warnings));
    }

    [Fact]
    public async Task A_base_with_a_symlink_in_place_of_data_is_refused()
    {
        var snapshot = (await lab.BackupAsync("linked")).Saved.Snapshot;
        var link = new Node
        {
            Name = "1",
            Type = NodeType.SymbolicLink,
            LinkTarget = lab.Server.Data + "/base/1",
        };
        var root = await TreeEditor.PutAsync(lab.Vault, lab.Vault, snapshot.Tree, [("data/base", link)], default);
        await lab.Vault.FlushAsync(default);
        await SnapshotFiles.ReplaceAsync(lab.Vault, snapshot, snapshot with { Tree = root }, default);

        var refused = await Assert.ThrowsAsync<HoldfastException>(() =>
            lab.RestoreAsync("linked", RecoveryTarget.Latest)
        );

        Assert.Contains("/data/base/1 was a symlink", refused.Message, StringComparison.Ordinal);
    }
}
