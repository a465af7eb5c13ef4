using System.Buffers.Binary;
using System.Collections.Concurrent;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>
/// Presents the files inside an image as the trees and blobs of a snapshot, so that the code for listing, dumping
/// and restoring snapshots reads them unchanged. Trees are made when they are loaded.
/// </summary>
/// <remarks>The ID of a data blob is its place, not its hash, so that a restore reads a new file only once.</remarks>
public sealed class ImageFileTree : IRestoreSource
{
    private const int ChunkBytes = HelperRequest.ChunkBytes;
    private const long MaxFileBytes = 4L << 40;
    private const long PackBytes = 64 * ChunkBytes;
    private const long SmallestSparseFile = 16 * ChunkBytes;

    private readonly OpenedImage _image;
    private readonly Func<string, bool> _wantsContent;
    private readonly ConcurrentDictionary<BlobId, string> _directories = [];
    private readonly ConcurrentDictionary<string, Task<BlobId[]>> _contents = [];
    private readonly ConcurrentDictionary<long, string> _files = [];
    private readonly ConcurrentDictionary<BlobId, BlobId> _hashes = [];
    private long _lastFile;

    private ImageFileTree(OpenedImage image, Func<string, bool> wantsContent)
    {
        (_image, _wantsContent) = (image, wantsContent);
        Root = AddDirectory("");
    }

    public BlobId Root { get; }

    public bool IsNear => true;

    private bool KeepsHashes { get; init; }

    /// <summary>Gets what is told of the entries that are omitted. Without it, they are in the trees.</summary>
    private Action<string, Node>? OnLeftOut { get; init; }

    /// <summary>Returns a tree whose files have no content.</summary>
    public static ImageFileTree ForListing(OpenedImage image) => new(image, _ => false);

    /// <summary>Returns a tree that has the content at and below a resolved path.</summary>
    /// <param name="onLeftOut">Is told of each entry there that cannot be read.</param>
    public static ImageFileTree ForDump(OpenedImage image, string path, Action<string> onLeftOut)
    {
        return new(image, IsWanted)
        {
            OnLeftOut = (entry, node) =>
            {
                if (IsWanted(entry))
                    onLeftOut(ImageNodes.LeftOut(entry, node));
            },
        };

        bool IsWanted(string file) =>
            $"{ByteText.ToPrintable(file)}/".StartsWith($"{ByteText.ToPrintable(path)}/", StringComparison.Ordinal);
    }

    /// <summary>Returns a tree with the content that is selected in a resolved directory.</summary>
    public static ImageFileTree ForRestore(
        OpenedImage image,
        string directory,
        RestoreSelection selection,
        bool verify
    ) =>
        new(image, file =>
            file.StartsWith(directory + "/", StringComparison.Ordinal)
            && selection.Select(file[directory.Length..]).IsSelected
        )
        {
            KeepsHashes = verify,
        };

    public bool TryGetLength(BlobKind kind, BlobId id, out int length)
    {
        length = Chunk.Of(id).Length;
        return kind == BlobKind.Data;
    }

    public bool TryFind(BlobId id, out PackedBlob blob)
    {
        var chunk = Chunk.Of(id);
        var pack = chunk with { Offset = chunk.Offset / PackBytes, Length = 0 };
        blob = new(BlobKind.Data, id, pack.Id, 0, 0, (uint)chunk.Length);
        return true;
    }

    public BlobId HashOf(BlobId id, CancellationToken cancellationToken) =>
        Chunk.Of(id) is { IsHole: true } hole ? ZeroBlobs.IdOf(hole.Length)
        : _hashes.TryGetValue(id, out var hash) ? hash
        : _hashes[id] = BlobId.Of(ReadAsync(Chunk.Of(id), cancellationToken).GetAwaiter().GetResult());

    public async Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken)
    {
        if (kind == BlobKind.Tree)
            return await LoadTreeAsync(_directories[id], cancellationToken);
        var chunk = Chunk.Of(id);
        if (chunk.IsHole)
            return new byte[chunk.Length];
        var content = await ReadAsync(chunk, cancellationToken);
        if (KeepsHashes)
            _hashes[id] = BlobId.Of(content);
        return content;
    }

    public async Task ReadPackAsync(
        BlobId pack,
        IReadOnlyList<PackedBlob> blobs,
        Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
        CancellationToken cancellationToken
    )
    {
        foreach (var blob in blobs)
            await receive(blob, await LoadAsync(BlobKind.Data, blob.Id, cancellationToken));
    }

    /// <summary>Returns a text that only the hard links of one file share.</summary>
    internal static string IdentityOf(string path, Node node) =>
        node is { Links: > 1, Type: not NodeType.Directory } ? $"{node.DeviceId} {node.Inode} {node.Size}" : path;

    private Task<byte[]> ReadAsync(Chunk chunk, CancellationToken cancellationToken) =>
        _image.ReadAsync(_files[chunk.File], chunk.Offset, chunk.Length, cancellationToken);

    private BlobId AddDirectory(string path)
    {
        var id = BlobId.Of(ByteText.Encode(path + "/"));
        _directories[id] = path;
        return id;
    }

    private async Task<byte[]> LoadTreeAsync(string directory, CancellationToken cancellationToken)
    {
        List<Node> nodes = [];
        foreach (var listed in await _image.ListAsync(directory, cancellationToken))
        {
            var path = $"{directory}/{listed.Name}";
            var node = listed switch
            {
                { IsUnreadable: true } => listed,
                { Type: NodeType.Directory } => listed with { Subtree = AddDirectory(path) },
                { Type: NodeType.File } when _wantsContent(path) => await WithContentAsync(
                    path,
                    listed,
                    cancellationToken
                ),
                _ => listed,
            };
            if (node.IsUnreadable && OnLeftOut is { } report)
                report(path, node);
            else
                nodes.Add(node);
        }

        using var text = TreeJson.Write(nodes);
        return text.Written.ToArray();
    }

    private async Task<Node> WithContentAsync(string path, Node file, CancellationToken cancellationToken)
    {
        if (file.Size > MaxFileBytes)
            return ImageNodes.Damaged(file.Name, "is larger than 4 TiB; copy it from 'holdfast mount --inside'");
        try
        {
            var content = _contents.GetOrAdd(IdentityOf(path, file), _ =>
                CutAsync(path, (long)file.Size, CancellationToken.None)
            );
            return file with { Content = await content.WaitAsync(cancellationToken) };
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Conflict)
        {
            return file with { Error = error.Message };
        }
    }

    private async Task<BlobId[]> CutAsync(string path, long length, CancellationToken cancellationToken)
    {
        var number = Interlocked.Increment(ref _lastFile);
        _files[number] = path;
        var data =
            length < SmallestSparseFile
                ? RangeSet.All(length)
                : await _image.FindDataAsync(path, length, cancellationToken);
        var ids = new BlobId[(length + ChunkBytes - 1) / ChunkBytes];
        for (var i = 0; i < ids.Length; i++)
        {
            var offset = (long)i * ChunkBytes;
            var count = (int)Math.Min(ChunkBytes, length - offset);
            ids[i] = (data.Overlaps(new(offset, count)) ? new Chunk(number, offset, count) : new(0, 0, count)).Id;
        }

        return ids;
    }

    /// <param name="File">The number of the file; 0 for a hole.</param>
    private readonly record struct Chunk(long File, long Offset, int Length)
    {
        public bool IsHole => File == 0;

        public BlobId Id
        {
            get
            {
                Span<byte> id = stackalloc byte[BlobId.Length];
                // Dictionaries expect the first bytes of an ID to be well spread.
                BinaryPrimitives.WriteInt32LittleEndian(id, HashCode.Combine(File, Offset, Length));
                BinaryPrimitives.WriteInt64LittleEndian(id[8..], File);
                BinaryPrimitives.WriteInt64LittleEndian(id[16..], Offset);
                BinaryPrimitives.WriteInt32LittleEndian(id[24..], Length);
                return new(id);
            }
        }

        public static Chunk Of(BlobId blob)
        {
            Span<byte> id = stackalloc byte[BlobId.Length];
            blob.CopyTo(id);
            return new(
                BinaryPrimitives.ReadInt64LittleEndian(id[8..]),
                BinaryPrimitives.ReadInt64LittleEndian(id[16..]),
                BinaryPrimitives.ReadInt32LittleEndian(id[24..])
            );
        }
    }
}
