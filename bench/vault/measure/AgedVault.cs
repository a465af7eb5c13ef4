using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Bench.Vault;

/// <summary>Fills a vault with years of daily backups of the paths /items/0 to /items/99.</summary>
/// <remarks>Snapshots, trees and index files are real. Data packs are sparse files, which no step reads.</remarks>
internal static class AgedVault
{
    public const int Items = 100;
    public const int BlobsPerSnapshot = 200;

    private const uint BlobBytes = 80_000;
    private const int HeaderEntryBytes = 37;
    private const int HeaderOverheadBytes = 36;

    /// <returns>The IDs of the snapshots, oldest first.</returns>
    public static async Task<List<string>> FillAsync(string directory, string passwordFile, int snapshots)
    {
        using var password = VaultPassword.FromFile(passwordFile);
        await using var backend = new DirectoryBackend(directory);
        await using var vault = await VaultRepository.OpenAsync(backend, password, default);
        var random = new Random(1);
        var now = TimeProvider.System.GetUtcNow();
        List<string> ids = [];
        for (var age = snapshots / Items; age > 0; age--)
        {
            var time = now.AddDays(-age);
            var packs = Enumerable.Range(0, Items).Select(_ => CreatePack(directory, random)).ToList();
            var index = Task.Run(() => vault.SaveIndexAsync(packs, [], default));
            ids.AddRange(await Task.WhenAll(packs.Select((pack, item) => SaveSnapshotAsync(vault, pack, item, time))));
            await index;
        }

        await vault.FlushAsync(default);
        return ids;
    }

    private static PackedBlob[] CreatePack(string directory, Random random)
    {
        var pack = NewId(random);
        var parent = Directory.CreateDirectory(Path.Join(directory, "data", pack.ToString()[..2]));
        using (var file = File.Create(Path.Join(parent.FullName, pack.ToString())))
            file.SetLength((BlobsPerSnapshot * (BlobBytes + HeaderEntryBytes)) + HeaderOverheadBytes);

        var blobs = new PackedBlob[BlobsPerSnapshot];
        for (var i = 0u; i < blobs.Length; i++)
            blobs[i] = new(BlobKind.Data, NewId(random), pack, i * BlobBytes, BlobBytes, 0);
        return blobs;
    }

    private static async Task<string> SaveSnapshotAsync(
        VaultRepository vault,
        PackedBlob[] content,
        int item,
        DateTimeOffset time
    )
    {
        Node file = new()
        {
            Name = "data",
            Type = NodeType.File,
            Size = (ulong)content.Sum(blob => blob.ContentLength),
            Content = Array.ConvertAll(content, blob => blob.Id),
        };
        var items = await SaveDirectoryAsync(vault, "items", await SaveDirectoryAsync(vault, $"{item}", file));
        Snapshot snapshot = new()
        {
            Time = time,
            Tree = (await new Tree([items]).SaveAsync(vault, default)).Id,
            Hostname = $"job-{item}",
            Paths = [$"/items/{item}"],
        };
        return (await SnapshotFiles.SaveAsync(vault, snapshot, default)).Id;
    }

    private static async Task<Node> SaveDirectoryAsync(VaultRepository vault, string name, Node entry) =>
        new()
        {
            Name = name,
            Type = NodeType.Directory,
            Subtree = (await new Tree([entry]).SaveAsync(vault, default)).Id,
        };

    private static BlobId NewId(Random random)
    {
        Span<byte> bytes = stackalloc byte[BlobId.Length];
        random.NextBytes(bytes);
        return new(bytes);
    }
}
