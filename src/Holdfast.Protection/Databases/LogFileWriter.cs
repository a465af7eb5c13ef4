using Holdfast.Protection.Backups;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>Saves log files as the one directory of a snapshot, and compares the vault's copy with them.</summary>
internal sealed class LogFileWriter(VaultRepository vault, TimeProvider time)
{
    /// <summary>Saves the files' content, without a flush and without a tree.</summary>
    /// <returns>The counts, and the files by name.</returns>
    public async Task<(BackupResult Result, Tree Files)> SaveContentAsync(
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        var sink = new ContentSink(vault);
        var request = new BackupRequest
        {
            Sources = [.. paths.Select(path => new BackupSource("/" + Path.GetFileName(path)) { ReadFrom = path })],
            Zone = TimeZoneInfo.Utc,
        };
        var backup = new TreeBackup(vault, sink, new(vault.Config.ChunkerPolynomial), time);
        return (await backup.RunAsync(request, cancellationToken), sink.Root);
    }

    /// <summary>Saves the trees, without a flush.</summary>
    /// <returns>The snapshot's root.</returns>
    public async Task<BlobId> SaveTreesAsync(string directory, Tree files, CancellationToken cancellationToken)
    {
        var saved = await files.SaveAsync(vault, cancellationToken);
        var root = new Tree([TreeEditor.Folder(files.Nodes[0], directory, saved.Id, time.GetUtcNow())]);
        return (await root.SaveAsync(vault, cancellationToken)).Id;
    }

    /// <summary>Reads everything back, because the server will not provide these files again.</summary>
    /// <exception cref="HoldfastException"><c>database.log-unverified</c></exception>
    public async Task VerifyAsync(Tree stored, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        List<(BlobId Id, string Path, long Offset)> pieces = [];
        foreach (var path in paths)
        {
            var offset = 0L;
            foreach (var id in stored.Find(Path.GetFileName(path))?.Content ?? throw Unverified(path))
            {
                pieces.Add((id, path, offset));
                offset += vault.TryGetLength(BlobKind.Data, id, out var length) ? length : throw Unverified(path);
            }

            if (offset != new FileInfo(path).Length)
                throw Unverified(path);
        }

        var places = pieces.ToLookup(piece => piece.Id);
        await vault.ReadBackAsync(places.Select(blob => blob.Key), Compare, cancellationToken);

        ValueTask Compare(PackedBlob blob, ReadOnlyMemory<byte> content)
        {
            foreach (var (_, path, offset) in places[blob.Id])
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (!HasAt(path, offset, content.Span))
                    throw Unverified(path);
            }

            return ValueTask.CompletedTask;
        }
    }

    private static bool HasAt(string path, long offset, ReadOnlySpan<byte> content)
    {
        Span<byte> buffer = stackalloc byte[64 << 10];
        using var file = File.OpenHandle(path);
        for (var done = 0; done < content.Length; )
        {
            var read = RandomAccess.Read(file, buffer[..Math.Min(buffer.Length, content.Length - done)], offset + done);
            if (read == 0 || !content[done..].StartsWith(buffer[..read]))
                return false;
            done += read;
        }

        return true;
    }

    private static HoldfastException Unverified(string path) =>
        new(
            ErrorKind.Conflict,
            "database.log-unverified",
            $"'{path}' was read back from the vault and differs from the original.",
            "Nothing was removed. Run: holdfast vault check"
        );

    /// <summary>Holds back the tree and the flush, which would each leave another small file in the vault.</summary>
    private sealed class ContentSink(IBlobSink vault) : IBlobSink
    {
        public Tree Root { get; private set; } = Tree.Empty;

        public ValueTask<SavedBlob> SaveAsync(
            BlobKind kind,
            ReadOnlyMemory<byte> content,
            CancellationToken cancellationToken
        )
        {
            if (kind == BlobKind.Data)
                return vault.SaveAsync(kind, content, cancellationToken);
            var id = BlobId.Of(content.Span);
            Root = TreeJson.Parse(content.Span, id);
            return new(new SavedBlob(id, IsNew: false, AddedBytes: 0));
        }

        public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
