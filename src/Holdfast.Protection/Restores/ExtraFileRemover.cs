using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Deletes what a snapshot lacks, entry by entry: a new directory can hold files that must stay.</summary>
internal sealed class ExtraFileRemover(
    TargetRoot target,
    RestoreRequest request,
    RestoreLog log,
    CancellationToken stop
)
{
    /// <summary>Whether an entry may be deleted. Reports one that is kept because the backup skipped it.</summary>
    public bool MayRemove(LinuxPath path)
    {
        stop.ThrowIfCancellationRequested();
        var snapshotPath = "/" + path.Text;
        if (!request.Selection.Select(snapshotPath).IsSelected || target.TryStat(path) is not { } stat)
            return false;

        log.Matches.Add(snapshotPath);
        if (stat.Type != NodeType.Socket && request.DeleteIn?.Skipped?.Contains(snapshotPath, stat) != true)
            return true;

        log.AddPreserved();
        log.Tell(snapshotPath, RestoreActionKind.Keep, 0);
        return false;
    }

    /// <summary>Deletes an entry, except for what must stay below it. Returns whether it is gone.</summary>
    /// <exception cref="LinuxError">Something cannot be deleted, or is a mount point.</exception>
    public bool Remove(LinuxPath directory, string name)
    {
        var path = directory.Child(name);
        var isDirectory = target.TryStat(path)?.Type == NodeType.Directory;
        if (isDirectory && !RemoveContent(directory, path))
            return false;

        if (!request.DryRun)
            target.Remove(directory, name, isDirectory ? LibC.AtRemoveDirectory : 0);
        log.Tell(SnapshotPaths.Join("/", path.Text), RestoreActionKind.Delete, 0);
        log.AddDeleted(1);
        return true;
    }

    private bool RemoveContent(LinuxPath parent, LinuxPath directory)
    {
        if (target.MountOf(directory) != target.MountOf(parent))
        {
            var cause = $"'{ByteText.ToPrintable(directory.Text)}' is a mount point, so nothing in it was deleted";
            throw new LinuxError(LinuxError.OtherMount, "remove", cause);
        }

        var isEmpty = true;
        foreach (var name in target.List(directory))
            isEmpty &= MayRemove(directory.Child(name)) && Remove(directory, name);
        return isEmpty;
    }
}
