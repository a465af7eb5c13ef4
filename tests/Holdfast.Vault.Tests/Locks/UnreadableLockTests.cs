using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Locks;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class UnreadableLockTests
{
    private readonly StillClock _clock = new(Some.Noon);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unreadable_lock_blocks_exclusive_locks_until_all_locks_are_removed(bool isEncrypted)
    {
        await using var vault = await TestVault.InitAsync(new MemoryBackend());
        var (file, noise) = BackendContract.Make(VaultFileKind.Lock, 160);
        await (
            isEncrypted
                ? vault.SaveUnpackedAsync(file.Kind, noise, default)
                : vault.Backend.SaveAsync(file, noise, default)
        );

        Assert.Equal(0, await VaultLock.UnlockAsync(vault, all: false, _clock, default));
        var error = await Assert.ThrowsAsync<HoldfastException>(() => VaultLock.ExcludeAsync(vault, _clock, default));
        await (await VaultLock.ShareAsync(vault, _clock, default)).DisposeAsync();

        Assert.Equal("lock.unreadable", error.Code);
        Assert.Equal(1, await VaultLock.UnlockAsync(vault, all: true, _clock, default));
        await using var held = await VaultLock.ExcludeAsync(vault, _clock, default);
    }

    [Fact]
    public async Task An_empty_file_is_not_a_lock()
    {
        await using var vault = await TestVault.InitAsync(new MemoryBackend());
        await vault.Backend.SaveAsync(BackendContract.Make(VaultFileKind.Lock, 1).File, default, default);

        Assert.Empty(await VaultLock.FindUnreadableAsync(vault, default));
    }

    [Fact]
    public async Task The_owner_of_an_exclusive_lock_stops_when_it_is_damaged()
    {
        var fault = Fault.None;
        await using var vault = await TestVault.InitAsync(new FaultyBackend(new MemoryBackend(), _ => fault));
        await using var held = await VaultLock.ExcludeAsync(vault, _clock, default);

        fault = Fault.FlippedBit;

        Assert.Equal(
            "lock.lost",
            (await Assert.ThrowsAsync<HoldfastException>(() => held.EnsureHeldAsync(default))).Code
        );
    }

    [Fact]
    public async Task A_lock_refreshed_between_listing_and_reading_is_still_found()
    {
        var storage = new MemoryBackend();
        await using var owner = await TestVault.InitAsync(storage);
        var record = LockOwner.Record(exclusive: true, Some.Noon);
        var first = await LockFiles.SaveAsync(owner, record, default);
        await using var reader = await TestVault.OpenAsync(new FaultyBackend(storage, RefreshBeforeRead));

        var (name, _) = Assert.Single(await LockFiles.ListAsync(reader, default));

        Assert.NotEqual(first, name);

        Fault RefreshBeforeRead(BackendCall call)
        {
            if (call.Operation == BackendOperation.Load && call.File.Name == first)
            {
                Assert.True(LockFiles.SaveAsync(owner, record, default).IsCompletedSuccessfully);
                Assert.True(LockFiles.RemoveAsync(owner, first, default).IsCompletedSuccessfully);
            }

            return Fault.None;
        }
    }
}
