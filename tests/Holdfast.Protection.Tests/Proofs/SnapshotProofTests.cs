using Holdfast.Protection.Proofs;
using Holdfast.Protection.Tests.Trees;

namespace Holdfast.Protection.Tests.Proofs;

[Collection(nameof(ResticCollection))]
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class SnapshotProofTests(ResticVault vault)
{
    [Fact]
    public async Task Everything_is_taken_away_whatever_it_is_called()
    {
        var folder = vault.NewFolder("named");
        SampleTree.Make(folder); // It has names that are no Unicode text.
        var backup = await vault.BackupAsync(folder, "tree");
        await vault.Vault.LoadIndexAsync(CancellationToken.None);
        var scratch = Path.Combine(vault.NewFolder("scratch"), "proof");

        var evidence = await new SnapshotProof(vault.Vault, TimeProvider.System).RunAsync(new() { Tree = backup.Tree, Scratch = scratch }, CancellationToken.None);

        Assert.True(evidence.IsProven);
        Assert.False(Directory.Exists(scratch));
    }
}
