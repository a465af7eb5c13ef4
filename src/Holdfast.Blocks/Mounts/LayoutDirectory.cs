using Holdfast.Linux.Fuse;

namespace Holdfast.Blocks.Mounts;

/// <summary>A directory above the snapshots, such as <c>hosts/NAME</c>.</summary>
internal sealed class LayoutDirectory(UInt128 key, SnapshotCatalog catalog, MountSource source, string[] path)
    : MountNode(key)
{
    public override FuseAttributes Attributes => Synthetic(DirectoryType | 0b101_101_101, catalog.Mounted);

    public override bool IsVolatile => true;

    public override async ValueTask<IDirectoryListing> ListAsync(CancellationToken cancellationToken)
    {
        var entry = await catalog.GetAsync(cancellationToken);
        foreach (var name in path)
            entry = entry.Children.GetValueOrDefault(name) ?? new();
        return new Listing(this, entry.Children);
    }

    private MountNode Wrap(string name, LayoutEntry entry) =>
        entry switch
        {
            { Snapshot: { } one } => new SnapshotRoot(KeyOf(Key, $"{name}/{one.Id}"), source, one, one.Tree),
            { LinkTarget: { } target } => new Link(KeyOf(Key, $"{name}/{target}"), target, catalog.Mounted),
            _ => new LayoutDirectory(KeyOf(Key, name), catalog, source, [.. path, name]),
        };

    private sealed class Listing(LayoutDirectory directory, OrderedDictionary<string, LayoutEntry> entries)
        : IDirectoryListing
    {
        public int Count => entries.Count;

        public (string Name, MountNode Node) this[int index]
        {
            get
            {
                var (name, entry) = entries.GetAt(index);
                return (name, directory.Wrap(name, entry));
            }
        }

        public MountNode? Find(string name) =>
            entries.TryGetValue(name, out var entry) ? directory.Wrap(name, entry) : null;
    }

    private sealed class Link(UInt128 key, string target, DateTimeOffset time) : MountNode(key)
    {
        public override FuseAttributes Attributes => Synthetic(LinkType | 0b111_111_111, time, target.Length);

        public override string LinkTarget => target;
    }
}
