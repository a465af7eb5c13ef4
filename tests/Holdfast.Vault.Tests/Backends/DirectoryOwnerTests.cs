using Holdfast.Linux.Native;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class DirectoryOwnerTests
{
    private const uint Server = 54321;

    [RootFact]
    public async Task What_root_writes_belongs_to_the_owner_of_the_vault()
    {
        using var scratch = new TempDirectory();
        await (await TestVault.InitAsync(new DirectoryBackend(scratch["vault"]))).DisposeAsync();
        Array.ForEach(Directory.GetDirectories(scratch["vault/data"]), Directory.Delete);
        Assert.All(Entries(), path => Assert.Equal(0, LibC.chown(path, Server, Server)));

        await using var vault = await TestVault.OpenAsync(new DirectoryBackend(scratch["vault"]));
        await TestVault.BackUpAsync(vault, Some.Noon, TestVault.Piece(1));

        Assert.NotEmpty(Directory.GetDirectories(scratch["vault/data"]));
        Assert.All(Entries(), path =>
        {
            Assert.Equal(0, LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var status));
            Assert.Equal((Server, Server), (status.User, status.Group));
        });

        string[] Entries() => Directory.GetFileSystemEntries(scratch["vault"], "*", SearchOption.AllDirectories);
    }
}
