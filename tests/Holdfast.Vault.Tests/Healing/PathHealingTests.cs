using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Backends;
using Holdfast.Vault.Tests.Snapshots;
using Holdfast.Vault.Tests.Vaults;
using Holdfast.Vault.Trees;

namespace Holdfast.Vault.Tests.Healing;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class PathHealingTests
{
    private static readonly byte[] Ledger = TestVault.Piece(1, 9 << 20);

    private readonly StillClock _clock = new(Some.Noon);

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_vault_heals_from_one_that_cuts_files_differently(bool losesTrees, bool losesIndex)
    {
        await using var vault = await BackUpAsync(Ledger);
        await using var other = await BackUpAsync(Ledger);
        var lost = vault.Index.All.Where(blob => losesTrees || blob.Kind == BlobKind.Data).ToList();
        Assert.Contains(lost, blob => !other.CanReuse(blob.Kind, blob.Id));
        await RemovePacksAsync(vault, lost);
        foreach (var file in losesIndex ? await TestVault.FilesAsync(vault.Backend, VaultFileKind.Index) : [])
            await vault.Backend.RemoveAsync(file, default);

        var report = await HealAsync(vault, other);

        Assert.Empty(report.After.Errors());
        Assert.Equal(Ledger.Length, (await TestVault.ReadAllAsync(vault)).Sum(blob => blob.Length));
    }

    [Fact]
    public async Task A_range_that_has_changed_since_is_not_stored()
    {
        await using var vault = await BackUpAsync(Ledger);
        await using var other = await BackUpAsync([.. Ledger[..^1], (byte)~Ledger[^1]]);
        var lost = vault.Index.All.Where(blob => blob.Kind == BlobKind.Data).ToList();
        await RemovePacksAsync(vault, lost);

        var report = await HealAsync(vault, other);

        Assert.Equal("/folder/ledger", Assert.Single(Assert.Single(report.After.Losses).Files));
        Assert.Single(lost, blob => !vault.CanReuse(blob.Kind, blob.Id));
        Assert.Equal(
            lost.Count,
            vault.Index.All.Where(one => one.Kind == BlobKind.Data).CountBy(one => one.Id).Count()
        );
    }

    private static async Task RemovePacksAsync(VaultRepository vault, List<PackedBlob> blobs)
    {
        foreach (var pack in blobs.Select(blob => blob.Pack).Distinct())
            await vault.Backend.RemoveAsync(new(VaultFileKind.Pack, pack.ToString()), default);
    }

    private static async Task<VaultRepository> BackUpAsync(byte[] content)
    {
        var vault = await TestVault.InitAsync(new MemoryBackend());
        var chunker = new Chunker(vault.Config.ChunkerPolynomial);
        List<BlobId> blobs = [];
        for (var rest = content.AsMemory(); !rest.IsEmpty; )
        {
            var length = chunker.FindCut(rest.Span) is > 0 and var cut ? cut : rest.Length;
            blobs.Add((await vault.SaveAsync(BlobKind.Data, rest[..length], default)).Id);
            rest = rest[length..];
        }

        Node file = new()
        {
            Name = "ledger",
            Type = NodeType.File,
            Size = (ulong)content.Length,
            Content = blobs,
        };
        var inner = await new Tree([file]).SaveAsync(vault, default);
        Node folder = new()
        {
            Name = "folder",
            Type = NodeType.Directory,
            Subtree = inner.Id,
        };
        var root = await new Tree([folder]).SaveAsync(vault, default);
        await vault.FlushAsync(default);
        await SnapshotFiles.SaveAsync(
            vault,
            new()
            {
                Time = Some.Noon,
                Tree = root.Id,
                Paths = ["/folder"],
            },
            default
        );
        return vault;
    }

    private async Task<HealReport> HealAsync(VaultRepository vault, VaultRepository other)
    {
        await using var held = await VaultLock.ShareAsync(vault, _clock, default);
        var source = new HealSource("other", (work, stop) => work(other, stop));
        return await new VaultHealer(vault, _clock).RunAsync(new CheckOptions(), [source], held, default);
    }
}
