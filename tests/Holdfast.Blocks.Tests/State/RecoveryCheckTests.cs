using Holdfast.Blocks.State;
using Holdfast.Blocks.Tests.Disks;
using Holdfast.Blocks.Tests.Iscsi;
using Holdfast.Blocks.Tests.Support;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Tests.State;

/// <summary>The periodic checks of a running recovery.</summary>
[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class RecoveryCheckTests
{
    private const string PinId = "0123456789abcdef";

    [Fact]
    public async Task A_missing_pin_is_a_problem_until_it_is_written_and_does_not_return_after_its_removal()
    {
        await using var world = await DiskWorld.CreateAsync();
        using var keeper = KeeperOf(world);

        await using (await VaultLock.ExcludeAsync(world.Vault, TimeProvider.System, default))
            await keeper.CheckAsync(default);
        Assert.Equal("recovery.not-pinned", Assert.Single(world.Problems.Current).Code);
        await keeper.CheckAsync(default);
        Assert.Empty(world.Problems.Current);

        Assert.True(await SnapshotPins.RemoveAsync(world.Vault, PinId, default));
        await keeper.CheckAsync(default);
        Assert.Single(await SnapshotPins.ListAsync(world.Vault, default));

        await keeper.RemoveAsync(default);
        await keeper.CheckAsync(default);
        Assert.Empty(await SnapshotPins.ListAsync(world.Vault, default));
    }

    [Fact]
    public async Task A_snapshot_that_was_forgotten_without_its_pin_stays_a_problem()
    {
        await using var world = await DiskWorld.CreateAsync();
        using var keeper = KeeperOf(world);
        await SnapshotFiles.RemoveAsync(world.Vault, world.Snapshot, default);

        await keeper.CheckAsync(default);
        await keeper.CheckAsync(default);

        Assert.Contains("was forgotten", Assert.Single(world.Problems.Current).Message);
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_full_vault_is_a_problem_and_a_read_only_one_is_not()
    {
        await using var world = await DiskWorld.CreateAsync();
        var (space, locks) = (world.Space, Directory.CreateDirectory(world.Space["vault/locks"]).FullName);
        (await space.RunAsync("mount", "-t", "tmpfs", "-o", "nr_inodes=1", "tmpfs", locks)).Succeeded();

        await ServedTarget.StartAsync(space, "full", "latest");
        (await space.RunAsync("mount", "-o", "remount,ro", locks)).Succeeded();
        await ServedTarget.StartAsync(space, "read-only", "latest");

        var running = await space.Control.ListAsync(default);
        Assert.Equal("recovery.not-pinned", Assert.Single(running[0].Problems).Code);
        Assert.Empty(running[1].Problems);
    }

    [Fact]
    public async Task Damage_stops_being_a_problem_when_the_pack_is_restored()
    {
        await using var world = await DiskWorld.CreateAsync();
        var source = new PinnedBlobSource(world.Vault, world.Problems);
        Directory.Move(world.Space["vault/data"], world.Space["data"]);
        await Assert.ThrowsAsync<HoldfastException>(() =>
            source.LoadAsync(BlobKind.Tree, world.Snapshot.Tree, default)
        );

        await source.RetryFailedAsync(default);
        Assert.Equal("recovery.data-damaged", Assert.Single(world.Problems.Current).Code);
        Directory.Move(world.Space["data"], world.Space["vault/data"]);
        await source.RetryFailedAsync(default);

        Assert.Empty(world.Problems.Current);
    }

    private static PinKeeper KeeperOf(DiskWorld world) =>
        new(
            world.Vault,
            new(PinId, "recovery test", DateTimeOffset.UnixEpoch, [world.Snapshot.LastingId]),
            world.Problems,
            TimeProvider.System,
            Assert.Fail
        );
}
