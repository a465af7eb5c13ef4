using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>The content of a file that was saved before the walk, from another source than the file itself.</summary>
/// <param name="Counts">What was read and added for it.</param>
public sealed record PreparedContent(IReadOnlyList<BlobId> Content, long Size, BackupCounts Counts)
{
    /// <summary>Gets whether the walk has met the file.</summary>
    public bool IsInSnapshot { get; private set; }

    internal Node ToNode(BackupRun run, LinuxPath path, string name, in FileStat stat, PreviousDirectory previous)
    {
        var node = run.Nodes.ReadFile(ExtendedAttributes.Of(path), name, stat, Content, (ulong)Size);
        var before = previous.FindInParent(name);
        run.Counts.AddFile(before is null, before?.Content?.SequenceEqual(Content) != true, Size);
        run.Counts.AddContent(Counts);
        run.Meter.AddFile();
        run.Meter.AddBytes(Size);
        IsInSnapshot = true;

        // The content is older than the file's times. Without the inode, no later backup takes the two for the same.
        return node with
        {
            Inode = 0,
            Links = 1,
        };
    }
}
