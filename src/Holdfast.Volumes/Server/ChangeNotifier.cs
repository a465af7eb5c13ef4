using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>
/// Tells other sessions of changes to what a kernel uses without asking, whatever its timeouts say: the size of an
/// open file, and the parent of a directory. The tasks complete when the sessions have answered.
/// </summary>
internal sealed class ChangeNotifier(VolumeState state, ExportedTree tree, OpenFiles open, Delegations delegations)
{
    /// <summary>Returns the size of a file, or null if no other session has it open for reading.</summary>
    public long? WatchedSize(Seat changer, FileId file)
    {
        if (OtherReaders(changer, file) == 0)
            return null;
        try
        {
            using var lease = open.Use(file, write: false);
            return (long)lease.File.Stat().Size;
        }
        catch (FuseException error) when (error.Number == Errno.Stale)
        {
            state.Probe();
            return null;
        }
    }

    /// <param name="before">The size before the change, if it is known.</param>
    public Task NotifyOfSize(Seat changer, FileId file, long? before)
    {
        if (WatchedSize(changer, file) is not { } size)
            return Task.CompletedTask;
        if (before is null || size < before)
            return NotifyOfAttributes(changer, file);

        // A write within the size is visible only when the readers know of the growth before it.
        return size > before
            ? delegations.SendAsync(OtherReaders(changer, file), new(RecallKind.Size, file) { Size = size })
            : delegations.WhenAnswered(file, RecallKind.Size);
    }

    /// <summary>
    /// No notification lowers a size. And those of a growing file could hide new permissions, because the kernel
    /// ignores attributes that cross one.
    /// </summary>
    public Task NotifyOfAttributes(Seat changer, FileId file) =>
        delegations.SendAsync(OtherReaders(changer, file), new(RecallKind.Refresh, file));

    /// <summary>
    /// Reports the directories that a rename has moved. It reads the disk, so it also serves a retry.
    /// </summary>
    public Task NotifyOfRename(Seat changer, in Request rename, ReadOnlySpan<byte> names)
    {
        var (name, newName) = (Names.First(names).ToArray(), Names.Second(names).ToArray());

        // After an exchange, both names are still in use and must not be dropped.
        return rename.Flags == MetadataChanges.RenameExchange
            ? Task.WhenAll(
                NotifyOfMove(changer, FindDirectory(rename.Other, newName), rename.File, []),
                NotifyOfMove(changer, FindDirectory(rename.File, name), rename.Other, [])
            )
            : NotifyOfMove(changer, FindDirectory(rename.Other, newName), rename.File, name);
    }

    // The server does not know which kernels have the directory.
    private Task NotifyOfMove(Seat changer, FileId? directory, FileId formerParent, byte[] formerName) =>
        directory is { } moved
            ? delegations.SendAsync(
                ~Delegations.Bit(changer.Number),
                new(RecallKind.Location, moved) { FormerParent = tree.ForClient(formerParent), Name = formerName }
            )
            : Task.CompletedTask;

    private FileId? FindDirectory(FileId parent, byte[] name)
    {
        try
        {
            using var directory = tree.Locate(parent);
            using var found = directory.Find(Names.Component(name));
            return found is not null && FuseAttributes.From(found.Stat()).IsDirectory ? tree.Identify(found) : null;
        }
        catch (FuseException error) when (error.Number == Errno.Stale)
        {
            state.Probe();
            return null;
        }
    }

    private ulong OtherReaders(Seat changer, FileId file) => open.ReadersOf(file) & ~Delegations.Bit(changer.Number);
}
