using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Databases;

/// <summary>Creates several files of a snapshot, and fills them pack by pack, so that it needs few requests.</summary>
/// <remarks>The files stay open, because the owner of their directory could replace a name with a link.</remarks>
internal sealed class PackedFileWriter(IBlobSource source, DatabaseRestoreMeter? meter) : IDisposable
{
    private const int PacksAtOnce = 4;

    private readonly List<FileStream> _files = [];
    private readonly Dictionary<BlobId, List<(SafeFileHandle File, long Offset)>> _places = [];

    /// <summary>Creates a file, which must not exist.</summary>
    public async Task AddAsync(Node node, string path, CancellationToken cancellationToken)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = (UnixFileMode)NodeMode.ToLinux(node.Mode),
            BufferSize = 0,
            PreallocationSize = (long)node.Size,
        };
        _files.Add(new(path, options));
        var (file, size) = (_files[^1].SafeFileHandle, 0L);
        foreach (var id in node.Content ?? [])
        {
            if (!_places.TryGetValue(id, out var places))
                _places[id] = places = new(1);
            places.Add((file, size));

            // Loading a blob that the source does not know gives the source's own error.
            size += source.TryGetLength(BlobKind.Data, id, out var length)
                ? length
                : (await source.LoadAsync(BlobKind.Data, id, cancellationToken)).Length;
        }

        if ((ulong)size != node.Size)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "tree.damaged",
                $"'{path}' has {size} bytes in the vault, not {node.Size}.",
                "See what is affected: holdfast vault check"
            );
        }
    }

    public async Task FillAsync(CancellationToken cancellationToken)
    {
        var vault = source as VaultRepository;
        List<PackedBlob> packed = [];
        foreach (var id in _places.Keys)
        {
            if (vault is not null && vault.Index.TryFind(BlobKind.Data, id, out var blob))
                packed.Add(blob);
            else
                await LoadAsync(id, cancellationToken);
        }

        ParallelOptions parallel = new()
        {
            MaxDegreeOfParallelism = PacksAtOnce,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(packed.GroupBy(blob => blob.Pack), parallel, ReadAsync);

        async ValueTask ReadAsync(IGrouping<BlobId, PackedBlob> pack, CancellationToken token)
        {
            try
            {
                await vault!.ReadPackAsync(
                    pack.Key,
                    [.. pack],
                    (blob, data) => WriteAsync(blob.Id, data, token),
                    token
                );
            }
            catch (HoldfastException error) when (error.Kind is ErrorKind.Conflict or ErrorKind.NotFound)
            {
                // Other packs may have copies.
                foreach (var blob in pack)
                    await LoadAsync(blob.Id, token);
            }
        }
    }

    public void Dispose() => _files.ForEach(file => file.Dispose());

    private async Task LoadAsync(BlobId id, CancellationToken cancellationToken) =>
        await WriteAsync(id, await source.LoadAsync(BlobKind.Data, id, cancellationToken), cancellationToken);

    private ValueTask WriteAsync(BlobId id, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        foreach (var (file, offset) in _places[id])
        {
            cancellationToken.ThrowIfCancellationRequested();
            RandomAccess.Write(file, content.Span, offset);
            meter?.Add(content.Length);
        }

        return ValueTask.CompletedTask;
    }
}
