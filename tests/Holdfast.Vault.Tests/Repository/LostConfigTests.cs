using Holdfast.Vault.Backends;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Repository;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class LostConfigTests
{
    [Theory]
    [InlineData(VaultFileKind.Key)]
    [InlineData(VaultFileKind.Snapshot)]
    [InlineData(VaultFileKind.Index)]
    public async Task Init_refuses_the_remains_of_a_vault_and_writes_nothing(VaultFileKind kind)
    {
        var backend = new MemoryBackend();
        await backend.CreateAsync(default);
        await backend.SaveAsync(new(kind, new string('a', 64)), "remains"u8.ToArray(), default);

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => TestVault.InitAsync(backend));

        Assert.Equal("vault.exists", refused.Code);
        Assert.Null(await backend.LengthAsync(VaultFile.Config, default));
        var keys = await backend.ListAsync(VaultFileKind.Key, default).CountAsync();
        Assert.Equal(kind == VaultFileKind.Key ? 1 : 0, keys);
    }
}
