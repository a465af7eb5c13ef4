using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Images;

/// <summary>Where an image is within a snapshot: at the path of the volume, as any file would be.</summary>
public static class ImagePlace
{
    /// <summary>Writes the directories above an image; the root of the snapshot.</summary>
    /// <param name="sink">The vault.</param>
    /// <param name="path">The absolute path of the device or image file.</param>
    /// <param name="image">The tree of the image.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static Task<BlobId> SaveAsync(IBlobSink sink, string path, BlobId image, CancellationToken cancellationToken) =>
        SaveAsync(sink, [(path, image)], cancellationToken);

    /// <summary>Writes the directories above several images; the root of the snapshot.</summary>
    public static async Task<BlobId> SaveAsync(IBlobSink sink, IReadOnlyList<(string Path, BlobId Image)> images, CancellationToken cancellationToken)
    {
        var root = await SaveBelowAsync([.. images.Select(one => (Parts(one.Path).ToArray(), one.Image))]);
        await sink.FlushAsync(cancellationToken);
        return root;

        async Task<BlobId> SaveBelowAsync(List<(string[] Names, BlobId Image)> below)
        {
            if (below is [([], var image)]) return image;
            List<(string, BlobId)> directories = [];
            foreach (var group in below.GroupBy(one => one.Names[0]).OrderBy(group => group.Key, Comparer<string>.Create(ByteText.Compare)))
                directories.Add((group.Key, await SaveBelowAsync([.. group.Select(one => (one.Names[1..], one.Image))])));
            return (await ImageTrees.SaveParentAsync(sink, directories, cancellationToken)).Id;
        }
    }

    /// <summary>The image at a path of a snapshot; null when there is nothing of that name.</summary>
    /// <exception cref="HoldfastException"><c>image.not-one</c>, <c>image.damaged</c>, <c>image.too-new</c>.</exception>
    public static async Task<StoredImage?> FindAsync(IBlobSource source, BlobId root, string path, CancellationToken cancellationToken)
    {
        var tree = root;
        foreach (var name in Parts(path))
        {
            if ((await Tree.LoadAsync(source, tree, cancellationToken)).Find(name)?.Subtree is not { } next) return null;
            tree = next;
        }

        return await StoredImage.OpenAsync(source, tree, cancellationToken);
    }

    private static IEnumerable<string> Parts(string path) => Path.GetFullPath(path).Split('/', StringSplitOptions.RemoveEmptyEntries);
}
