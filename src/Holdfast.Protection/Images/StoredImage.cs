using System.Text.Json;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Images;

/// <summary>An image in a vault: how it is cut and where its segments are. The content lists are read when they are needed.</summary>
public sealed class StoredImage
{
    private readonly BlobId[] _segments;
    private readonly BlobId[]? _blobs;

    private StoredImage(BlobId tree, ImageInfo info, BlobId[] segments, BlobId[]? blobs = null)
    {
        _blobs = blobs;
        Tree = tree;
        Info = info;
        _segments = segments;
    }

    /// <summary>Gets the tree of its directory.</summary>
    public BlobId Tree { get; }

    /// <summary>Gets what is known of it.</summary>
    public ImageInfo Info { get; }

    /// <summary>Gets how it is cut.</summary>
    public ImageLayout Layout => Info.Layout;

    /// <summary>Opens the image whose directory has this tree.</summary>
    /// <exception cref="HoldfastException"><c>image.not-one</c>, <c>image.damaged</c>, <c>image.too-new</c>, or what reading a blob answers.</exception>
    public static async Task<StoredImage> OpenAsync(IBlobSource source, BlobId tree, CancellationToken cancellationToken)
    {
        var (segments, parts) = await ImageTrees.LoadImageAsync(source, tree, cancellationToken);
        var bytes = new List<byte>();
        foreach (var part in parts) bytes.AddRange(await source.LoadAsync(BlobKind.Data, part, cancellationToken));
        var info = Parse([.. bytes]);
        // The next backup of the chain opens this file, and removes it when it is done.
        if (info.State is { } state && !SnapshotName.TryParse(state.Name, out _)) throw new HoldfastException(ErrorKind.Conflict, "image.damaged", $"The image's {ImageInfo.FileName} has an invalid reference copy name, '{ByteText.ToPrintable(state.Name)}'.", "Check where this snapshot came from, and back up the volume again.");
        if (info.Layout.Segments != segments.Length) throw new HoldfastException(ErrorKind.Conflict, "image.damaged", $"The image has {segments.Length} segments; expected {info.Layout.Segments}.", "Run 'holdfast vault check'.");
        return new(tree, info, segments);
    }

    /// <summary>Gets whether its segments are trees in the vault, which another image can share.</summary>
    internal bool HasSegmentTrees => _blobs is null;

    /// <summary>An image that is stored as a file. Its trees are only names.</summary>
    /// <param name="blobs">All its blobs, none where it is zero.</param>
    internal static StoredImage OfBlobs(string name, ImageLayout layout, BlobId[] blobs) => new(
        BlobId.Of(System.Text.Encoding.UTF8.GetBytes(name)), new() { Length = layout.Length, BlobSize = layout.BlobSize, SegmentSize = layout.SegmentSize },
        [.. Enumerable.Range(0, layout.Segments).Select(segment => BlobId.Of(BitConverter.GetBytes(segment)))], blobs);

    /// <summary>The tree of a segment.</summary>
    internal BlobId SegmentTree(int segment) => _segments[segment];

    /// <summary>The blobs of a segment, none where it is zero.</summary>
    internal async Task<BlobId[]> LoadSegmentAsync(IBlobSource source, int segment, CancellationToken cancellationToken) =>
        _blobs?.AsSpan((int)(Layout.RangeOf(segment).Offset / Layout.BlobSize), Layout.BlobsOf(segment)).ToArray()
        ?? SegmentContent.Decode(Layout, segment, await ImageTrees.LoadSegmentAsync(source, _segments[segment], cancellationToken));

    private static ImageInfo Parse(byte[] json)
    {
        try
        {
            var info = JsonSerializer.Deserialize(json, ImageJson.Default.ImageInfo) ?? throw new JsonException();
            if (info.Version > 1) throw new HoldfastException(ErrorKind.Conflict, "image.too-new", $"The image has format version {info.Version}; only version 1 is supported.", "Update Holdfast.");
            // Lengths that no image has are refused here too.
            return info is { Layout.Segments: >= 0, MapTrust: not null, State: null or { Name: not null } } ? info : throw new JsonException();
        }
        catch (Exception malformed) when (malformed is JsonException or OverflowException or HoldfastException { Code: "image.bad-layout" })
        {
            throw new HoldfastException(ErrorKind.Conflict, "image.damaged", $"The image's {ImageInfo.FileName} is malformed.", "Run 'holdfast vault check'.", malformed);
        }
    }
}
