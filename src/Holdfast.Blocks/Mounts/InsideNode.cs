using Holdfast.Blocks.Disks;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Linux.Fuse;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>A file or directory inside an image.</summary>
internal sealed class InsideNode : MountNode
{
    private readonly View _view;
    private readonly string _path;
    private readonly Node _node;

    private InsideNode(View view, string path, Node node)
        : base(KeyOf(0, ImageFileTree.IdentityOf(path, node))) => (_view, _path, _node) = (view, path, node);

    public override FuseAttributes Attributes => AttributesOf(_node, (long)Math.Min(_node.Size, long.MaxValue - 511));

    public override string LinkTarget => _node.LinkTarget;

    public override IReadOnlyList<ExtendedAttribute> ExtendedAttributes => _node.ExtendedAttributes;

    public static InsideNode Root(OpenedImage image, string only, DateTimeOffset time, Action<string> warn) =>
        new(
            new(image, only, warn),
            "",
            ImageNodes.Directory("") with
            {
                ModifiedAt = new(time.ToUnixTimeSeconds(), 0, 0),
            }
        );

    public override async ValueTask<IDirectoryListing> ListAsync(CancellationToken cancellationToken) =>
        new Listing(this, await _view.ListAsync(_path).WaitAsync(cancellationToken));

    public override ValueTask<IFileContent> OpenAsync(CancellationToken cancellationToken) =>
        new(new Content(_view.Image, _path, Attributes.Size));

    private sealed class View(OpenedImage image, string only, Action<string> warn)
    {
        // Every lookup of a name needs the tree of its directory.
        private readonly LoadCache<string, Tree> _listings = new(64);

        public OpenedImage Image => image;

        public Task<Tree> ListAsync(string path) => _listings.Start(path, async token =>
            {
                var nodes = (await image.ListAsync(path, token))
                    .Where(node => IsShown($"{path}/{node.Name}/"))
                    .ToList();
                foreach (var node in nodes.Where(node => node.IsUnreadable))
                    warn(ImageNodes.LeftOut($"{path}/{node.Name}", node));
                return new([.. nodes.Where(node => !node.IsUnreadable)]);
            });

        private bool IsShown(string directory) =>
            directory.StartsWith($"{only}/", StringComparison.Ordinal)
            || $"{only}/".StartsWith(directory, StringComparison.Ordinal);
    }

    private sealed class Listing(InsideNode directory, Tree tree) : IDirectoryListing
    {
        public int Count => tree.Nodes.Count;

        public (string Name, MountNode Node) this[int index] => (tree.Nodes[index].Name, Wrap(tree.Nodes[index]));

        public MountNode? Find(string name) => tree.Find(name) is { } node ? Wrap(node) : null;

        private InsideNode Wrap(Node node) => new(directory._view, $"{directory._path}/{node.Name}", node);
    }

    private sealed class Content(OpenedImage image, string path, long length) : IFileContent
    {
        private RangeSet? _data;

        public long Length => length;

        public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var wanted = (int)Math.Clamp(length - offset, 0, buffer.Length);
            for (var done = 0; done < wanted; done += HelperRequest.ChunkBytes)
            {
                var count = Math.Min(wanted - done, HelperRequest.ChunkBytes);
                (await image.ReadAsync(path, offset + done, count, cancellationToken)).CopyTo(buffer[done..]);
            }

            return wanted;
        }

        public async ValueTask<(long Length, bool IsHole)> GetExtentAsync(
            long offset,
            CancellationToken cancellationToken
        ) => (_data ??= await image.FindDataAsync(path, length, cancellationToken)).ExtentAt(offset, length - offset);
    }
}
