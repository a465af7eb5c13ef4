using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Tests.Backends;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DirectoryIdsTests
{
    [Fact]
    public async Task Only_vault_files_are_listed_and_a_lost_directory_is_not_an_empty_one()
    {
        using var directory = new TempDirectory();
        await using var backend = new DirectoryBackend(directory.Path);
        await backend.CreateAsync(default);
        var id = BlobId.Of([1]);
        foreach (var kind in (VaultFileKind[])[VaultFileKind.Snapshot, VaultFileKind.Pack])
            await backend.SaveAsync(new(kind, id.ToString()), new byte[] { 1 }, default);
        Directory.CreateDirectory(directory[$"snapshots/{BlobId.Of([2])}"]);
        await File.WriteAllTextAsync(directory[$"snapshots/{BlobId.Of([3])}-tmp-1"], "");

        Assert.Equal(id, Assert.Single(await backend.ListIdsAsync(VaultFileKind.Snapshot, default)));

        Directory.Delete(directory["snapshots"], recursive: true);
        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            backend.ListIdsAsync(VaultFileKind.Snapshot, default)
        );
        Assert.Equal("vault.directory-missing", error.Code);
    }
}
