using System.Collections.Concurrent;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>
/// Presents the files inside an image as the trees and blobs of a snapshot, so that the code for listing, dumping
/// and restoring snapshots reads them unchanged. Trees are made when they are loaded.
/// </summary>
public sealed class ImageFileTree : IRestoreSource
{
    private const int ChunkBytes = HelperRequest.ChunkBytes;
    private const long MaxFileBytes = 4L << 40;
    private const int ChunksPerPack = 16;

    private static readonly BlobId Unavailable = new(Enumerable.Repeat((byte)0xFF, BlobId.Length).ToArray());

    private readonly HelperClient _helper;
    private readonly Func<string, bool> _wantsContent;
    private readonly Action<string>? _warn;
    private readonly ConcurrentDictionary<BlobId, string> _directories = [];
    private readonly ConcurrentDictionary<string, BlobId[]> _contents = [];
    private readonly ConcurrentDictionary<BlobId, Chunk> _chunks = [];
    private int _chunkCount;

    private ImageFileTree(OpenedImage image, Func<string, bool> wantsContent, Action<string>? warn = null)
    {
        (_helper, _wantsContent, _warn) = (image.Helper, wantsContent, warn);
        Root = AddDirectory("");
    }

    public BlobId Root { get; }

    public bool IsNear => true;

    private bool IsForRestore => _warn is not null;

    /// <summary>Returns a tree whose files have no content.</summary>
    public static ImageFileTree ForListing(OpenedImage image) => new(image, _ => false);

    /// <summary>Returns a tree that has the content at and below a path. Its blob IDs are not hashes.</summary>
    public static ImageFileTree ForDump(OpenedImage image, string path)
    {
        var prefix = ByteText.ToPrintable(Normalize(path)) + "/";
        return new(image, file => (ByteText.ToPrintable(file) + "/").StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Returns a tree with the selected content, hashed because a restore compares by hash.</summary>
    public static ImageFileTree ForRestore(
        OpenedImage image,
        string directory,
        RestoreSelection selection,
        Action<string> warn
    )
    {
        var top = Normalize(directory);
        return new(
            image,
            file =>
                file.StartsWith(top + "/", StringComparison.Ordinal) && selection.Select(file[top.Length..]).IsSelected,
            warn
        );
    }

    public bool TryGetLength(BlobKind kind, BlobId id, out int length)
    {
        var found = _chunks.TryGetValue(id, out var chunk);
        length = chunk.Length;
        return found;
    }

    public bool TryFind(BlobId id, out PackedBlob blob)
    {
        var found = _chunks.TryGetValue(id, out var chunk);
        var pack = BlobId.Of(BitConverter.GetBytes(chunk.Number / ChunksPerPack));
        blob = new(BlobKind.Data, id, pack, 0, 0, (uint)chunk.Length);
        return found;
    }

    public async Task<byte[]> LoadAsync(BlobKind kind, BlobId id, CancellationToken cancellationToken)
    {
        if (kind == BlobKind.Tree)
            return await LoadTreeAsync(id, cancellationToken);
        var chunk = _chunks[id];
        return await SendAsync(new(HelperOperation.Read, chunk.Path, chunk.Offset, chunk.Length), cancellationToken);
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

    private static string Normalize(string path) =>
        string.Concat(path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(name => "/" + name));

    private static BlobId IdOf(string text) => BlobId.Of(ByteText.Encode(text));

    private static HoldfastException Unreadable(string path, string cause) =>
        new(
            ErrorKind.Conflict,
            "inside.unreadable",
            $"'/{ByteText.ToPrintable(path.TrimStart('/'))}' in the image cannot be read: {cause}.",
            "Check the vault with 'holdfast vault check', and the file system with dmesg."
        );

    private BlobId AddDirectory(string path)
    {
        var id = IdOf(path + "/");
        _directories[id] = path;
        return id;
    }

    private async Task<byte[]> LoadTreeAsync(BlobId id, CancellationToken cancellationToken)
    {
        var directory = _directories[id];
        List<Node> nodes = [];
        foreach (
            var node in TreeJson
                .Parse(await SendAsync(new(HelperOperation.List, directory), cancellationToken), id)
                .Nodes
        )
        {
            var path = $"{directory}/{node.Name}";
            nodes.Add(
                node.Type switch
                {
                    NodeType.Directory => node with { Subtree = AddDirectory(path) },
                    NodeType.File when _wantsContent(path) => node with
                    {
                        Content = await ContentOfAsync(path, (long)node.Size, cancellationToken),
                    },
                    _ => node,
                }
            );
        }

        using var text = TreeJson.Write(nodes);
        return text.Written.ToArray();
    }

    private async Task<BlobId[]> ContentOfAsync(string path, long length, CancellationToken cancellationToken)
    {
        if (_contents.TryGetValue(path, out var known))
            return known;
        try
        {
            if (length > MaxFileBytes)
                throw Unreadable(path, "it is larger than 4 TiB; copy it from 'holdfast mount --inside'");
            var ids = new BlobId[(length + ChunkBytes - 1) / ChunkBytes];
            var hashes =
                !IsForRestore || length == 0
                    ? null
                    : await SendAsync(new(HelperOperation.Hash, path, Length: length), cancellationToken);
            for (var i = 0; i < ids.Length; i++)
            {
                var offset = (long)i * ChunkBytes;
                ids[i] = hashes is null
                    ? IdOf($"{offset}{path}")
                    : new(hashes.AsSpan(i * BlobId.Length, BlobId.Length));
                var number = Interlocked.Increment(ref _chunkCount);
                _chunks.TryAdd(ids[i], new(path, offset, (int)Math.Min(ChunkBytes, length - offset), number));
            }

            return _contents[path] = ids;
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Conflict && IsForRestore)
        {
            // A blob that does not exist makes the restore fail this file, leave its target alone, and go on.
            _warn!(error.Message);
            return _contents[path] = [Unavailable];
        }
    }

    private async Task<byte[]> SendAsync(HelperRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await _helper.SendAsync(request, cancellationToken);
        }
        catch (HelperException error)
        {
            throw Unreadable(request.Path, error.Message);
        }
    }

    private readonly record struct Chunk(string Path, long Offset, int Length, int Number);
}
