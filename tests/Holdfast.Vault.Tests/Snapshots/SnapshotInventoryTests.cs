using Holdfast.Vault.Backends;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Snapshots;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class SnapshotInventoryTests
{
    [Fact]
    public async Task A_snapshot_that_may_not_be_read_is_not_offered_for_removal()
    {
        await using var backend = new FaultyBackend(new MemoryBackend(), call =>
            call is { Operation: BackendOperation.Load, File.Kind: VaultFileKind.Snapshot }
                ? Fault.Forbidden
                : Fault.None
        );
        await using var vault = await TestVault.InitAsync(backend);
        await TestVault.BackUpAsync(vault, Some.Noon);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => SnapshotInventory.ReadAsync(vault, default));

        Assert.Equal("vault.unreadable", error.Code);
    }

    [Fact]
    public void A_prefix_of_both_a_damaged_and_a_readable_snapshot_is_ambiguous()
    {
        var inventory = new SnapshotInventory(
            [Some.Snapshot(1) with { Id = "ab1" }],
            [new(VaultFileKind.Snapshot, "ab2")]
        );

        Assert.Equal("snapshot.ambiguous", Assert.Throws<HoldfastException>(() => inventory.Split(["ab"])).Code);
    }
}
