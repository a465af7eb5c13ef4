using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Blocks.Hydration;

internal sealed unsafe partial class HydratingFileSystem
{
    private const int MaxLinkBytes = 4096;
    private const int ListingBytes = 4096;

    private static readonly byte[] ReservedPrefix = Encoding.ASCII.GetBytes(UnfinishedRestore.DirectoryName);

    private delegate int NameCall(int directory, byte* name);

    public override ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name)
    {
        using var directory = nodes.Locate(request.Node);
        return new(Lookup(directory, name));
    }

    public override void Forget(ulong node, ulong lookups)
    {
        try
        {
            nodes.Forget(node, lookups);
        }
        catch (LinuxError error)
        {
            problems.Report(HydrationErrors.WriteFailed(target, error));
        }
    }

    public override ValueTask<byte[]> ReadLinkAsync(FuseRequest request)
    {
        using var link = nodes.Locate(request.Node);
        var text = stackalloc byte[MaxLinkBytes];
        byte empty = 0;
        return new(
            new Span<byte>(text, (int)Check(LibC.readlinkat(link.Number, &empty, text, MaxLinkBytes))).ToArray()
        );
    }

    public override ValueTask<(FuseEntry Entry, FuseOpened Opened)> CreateAsync(
        FuseRequest request,
        byte[] name,
        FuseCreation creation,
        int flags
    )
    {
        flags = (flags & AccessModeAndSync) | LibC.Create | LibC.Exclusive | LibC.CloseOnExec;
        using var directory = LocateForNewName(request.Node, name);
        BackingHandle file;
        using (new FileCreator(request.User, request.Group, creation.Umask))
        {
            fixed (byte* entry = Terminated(name))
                file = new(LibC.openat(directory.Number, entry, flags, creation.Mode));
        }

        using (file)
        {
            using var located = file.Reopen(LibC.PathOnly);
            var created = EntryOf(located);
            _changed.Add(nodes[created.Node]);
            nodes[created.Node].NoteChange();
            return new((created, Opened(nodes[created.Node], file.Duplicate(), flags)));
        }
    }

    public override ValueTask<FuseEntry> MakeNodeAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        Make(request, name, creation.Umask, (at, entry) => LibC.mknodat(at, entry, creation.Mode, creation.Device));

    public override ValueTask<FuseEntry> MakeDirectoryAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        Make(request, name, creation.Umask, (at, entry) => LibC.mkdirat(at, entry, creation.Mode));

    public override ValueTask<FuseEntry> SymlinkAsync(FuseRequest request, byte[] name, byte[] target)
    {
        return Make(request, name, 0, Symlink);

        int Symlink(int at, byte* entry)
        {
            fixed (byte* text = Terminated(target))
                return LibC.symlinkat(text, at, entry);
        }
    }

    public override ValueTask<FuseEntry> LinkAsync(FuseRequest request, byte[] name, ulong existingNode)
    {
        const int Follow = 0x400;
        using var existing = nodes.Locate(existingNode);
        return Make(request, name, 0, Link);

        int Link(int at, byte* entry)
        {
            fixed (byte* path = existing.Path)
                return LibC.linkat(LibC.AtCurrentDirectory, path, at, entry, Follow);
        }
    }

    public override ValueTask RenameAsync(
        FuseRequest request,
        byte[] name,
        ulong newDirectory,
        byte[] newName,
        uint flags
    )
    {
        _changed.AddAll(); // Programs expect the sync of a file to cover its new name.
        using var from = nodes.Locate(request.Node);
        using var to = LocateForNewName(newDirectory, newName);
        fixed (
            byte* old = Terminated(name),
                entry = Terminated(newName)
        )
            Check(LibC.renameat2(from.Number, old, to.Number, entry, flags));
        return default;
    }

    public override ValueTask UnlinkAsync(FuseRequest request, byte[] name) => Remove(request, name, 0);

    public override ValueTask RemoveDirectoryAsync(FuseRequest request, byte[] name) =>
        Remove(request, name, LibC.AtRemoveDirectory);

    public override ValueTask<FuseOpened> OpenDirectoryAsync(FuseRequest request)
    {
        using var directory = nodes.Locate(request.Node);
        return new(new FuseOpened(nodes.AddOpen(nodes[request.Node], directory.Reopen(LibC.Directory))));
    }

    public override ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    )
    {
        var directory = nodes.GetOpen(handle).File;
        var listing = stackalloc byte[ListingBytes];
        Check(LibC.lseek(directory.Number, offset, 0));
        var end = listing + Check(LibC.getdents64(directory.Number, listing, ListingBytes));

        // struct linux_dirent64: inode, next offset, record length, type and name.
        for (var at = listing; at < end; at += *(ushort*)(at + 16))
        {
            var name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(at + 19);
            if (!entries.HasRoomFor(name))
                break;
            var attributes = new FuseAttributes { Inode = *(ulong*)at, Mode = (uint)at[18] << 12 };
            entries.Add(name, new(0, new(attributes, default), default), *(long*)(at + 8));
        }

        return default;
    }

    public override ValueTask SyncDirectoryAsync(FuseRequest request, ulong handle, bool dataOnly)
    {
        nodes.GetOpen(handle).File.Sync(dataOnly);
        return default;
    }

    public override ValueTask ReleaseDirectoryAsync(FuseRequest request, ulong handle) => ReleaseAsync(request, handle);

    private static byte[] Terminated(byte[] name) => [.. name, 0];

    private FuseEntry Lookup(BackingHandle directory, byte[] name)
    {
        fixed (byte* entry = Terminated(name))
        {
            var fd = LibC.openat(directory.Number, entry, LibC.PathOnly | LibC.NoFollow | LibC.CloseOnExec, 0);
            if (fd < 0 && Marshal.GetLastPInvokeError() == Errno.NoSuchFile)
                return FuseEntry.Missing(CacheTime);
            using var file = new BackingHandle(fd);
            return EntryOf(file);
        }
    }

    private FuseEntry EntryOf(BackingHandle file)
    {
        var node = nodes.Add(file);
        return new(node.Id, StatusOf(node, file), CacheTime);
    }

    // A file with the hidden directory's name could not be moved into the target.
    private BackingHandle LocateForNewName(ulong directory, byte[] name) =>
        directory == RootNode && name.AsSpan().StartsWith(ReservedPrefix)
            ? throw new FuseException(Errno.NotPermitted)
            : nodes.Locate(directory);

    private ValueTask<FuseEntry> Make(FuseRequest request, byte[] name, uint umask, NameCall make)
    {
        using var directory = LocateForNewName(request.Node, name);
        using (new FileCreator(request.User, request.Group, umask))
        {
            fixed (byte* entry = Terminated(name))
                Check(make(directory.Number, entry));
        }

        var made = Lookup(directory, name);
        _changed.Add(nodes[made.Node]);
        return new(made);
    }

    private ValueTask Remove(FuseRequest request, byte[] name, int flags)
    {
        using var directory = nodes.Locate(request.Node);
        fixed (byte* entry = Terminated(name))
            Check(LibC.unlinkat(directory.Number, entry, flags));
        return default;
    }
}
