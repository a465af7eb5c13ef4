using Holdfast.DisasterRecovery.Tests.Steps;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class LateBackupTests(StepVault vault) : IClassFixture<StepVault>
{
    [Fact]
    public async Task A_backup_that_ends_after_the_index_was_read_is_not_taken_for_damage()
    {
        using var password = new VaultPassword("secret");
        await using var writer = await VaultRepository.OpenAsync(
            new DirectoryBackend(vault.Location),
            password,
            default
        );
        await writer.LoadIndexAsync(default);
        var tree = await new Tree([]).SaveAsync(writer, default);
        await writer.FlushAsync(default);
        await SnapshotFiles.SaveAsync(writer, vault.Image with { Tree = tree.Id }, default);
        using var context = new DisasterRecoveryContext
        {
            Vault = vault.Repository,
            VaultLocation = vault.Location,
            Time = TimeProvider.System,
            Say = Assert.Fail,
            Warn = Assert.Fail,
        };

        Assert.Contains(await context.SnapshotsAsync(default), snapshot => snapshot.Tree == tree.Id);
        Assert.True((await context.BlobsAsync(default)).TryFind(BlobKind.Tree, tree.Id, out _));
    }
}
