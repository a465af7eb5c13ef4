using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

public enum BackupItemStatus
{
    New,
    Modified,
    Unchanged,
}

/// <summary>A saved file or directory, compared with the parent snapshot.</summary>
/// <param name="Path">Its path in the snapshot. That of a directory ends with a slash.</param>
public sealed record BackupItem(string Path, BackupItemStatus Status, long Size)
{
    internal static BackupItem Of(OpenDirectory directory, Node node)
    {
        var status =
            directory.Previous.FindInParent(node.Name) is not { } before ? BackupItemStatus.New
            : HasSameContent(before, node) ? BackupItemStatus.Unchanged
            : BackupItemStatus.Modified;
        var path = SnapshotPaths.Join(directory.Path, node.Name);
        return new(node.Type == NodeType.Directory ? path + "/" : path, status, (long)node.Size);
    }

    private static bool HasSameContent(Node before, Node node) =>
        before.Type == node.Type
        && before.Subtree == node.Subtree
        && before.LinkTarget == node.LinkTarget
        && (before.Content ?? []).SequenceEqual(node.Content ?? []);
}
