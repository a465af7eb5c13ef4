using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

internal sealed partial class VolumeFileSystem
{
    private const uint OwnerReadAndWrite = 0x180;
    private const uint FileTypeBits = 0xF000;
    private const uint RegularFile = 0x8000;

    public override async ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name)
    {
        var reply = await calls.SubmitAsync(new(About(request, Operation.Lookup), new(name), request));
        return reply.Error == Errno.NoSuchFile ? FuseEntry.Missing(TimeSpan.Zero) : EntryOf(Checked(reply));
    }

    public override async ValueTask<byte[]> ReadLinkAsync(FuseRequest request) =>
        (await FetchAsync(request, About(request, Operation.ReadLink))).ToArray();

    public override async ValueTask<(FuseEntry Entry, FuseOpened Opened)> CreateAsync(
        FuseRequest request,
        byte[] name,
        FuseCreation creation,
        int flags
    )
    {
        while (true)
        {
            var create = Creation(request, Operation.MakeNode, creation) with { Handle = NewHandle() };
            var reply = await calls.SubmitAsync(new(create, new(name), request));
            if (reply.Error != Errno.Exists || (flags & LibC.Exclusive) != 0)
                return (EntryOf(Checked(reply)), Opened(create.Handle));
            if (await OpenExistingAsync(request, name, flags) is { } existing)
                return existing;
        }
    }

    public override async ValueTask<FuseEntry> MakeNodeAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        EntryOf(await RunAsync(request, Creation(request, Operation.MakeNode, creation), new(name)));

    public override async ValueTask<FuseEntry> MakeDirectoryAsync(
        FuseRequest request,
        byte[] name,
        FuseCreation creation
    ) => EntryOf(await RunAsync(request, Creation(request, Operation.MakeDirectory, creation), new(name)));

    public override async ValueTask<FuseEntry> SymlinkAsync(FuseRequest request, byte[] name, byte[] target) =>
        EntryOf(await RunAsync(request, About(request, Operation.Symlink), Pair(name, target)));

    public override async ValueTask<FuseEntry> LinkAsync(FuseRequest request, byte[] name, ulong existingNode) =>
        EntryOf(
            await RunAsync(request, About(request, Operation.Link) with { Other = _nodes[existingNode] }, new(name))
        );

    public override async ValueTask RenameAsync(
        FuseRequest request,
        byte[] name,
        ulong newDirectory,
        byte[] newName,
        uint flags
    )
    {
        var rename = About(request, Operation.Rename) with { Other = _nodes[newDirectory], Flags = (int)flags };
        await RunAsync(request, rename, Pair(name, newName));
    }

    public override async ValueTask UnlinkAsync(FuseRequest request, byte[] name) =>
        await RunAsync(request, About(request, Operation.Unlink), new(name));

    public override async ValueTask RemoveDirectoryAsync(FuseRequest request, byte[] name) =>
        await RunAsync(request, About(request, Operation.RemoveDirectory), new(name));

    public override async ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    )
    {
        var listing = About(request, Operation.ReadDirectory) with { Offset = offset, Length = entries.Capacity };
        var records = await FetchAsync(request, listing);
        while (!records.IsEmpty)
        {
            var record = new DirectoryRecord(records.Span);
            if (!entries.HasRoomFor(record.Name))
                break;
            var attributes = new FuseAttributes { Inode = record.Inode, Mode = record.Mode };
            entries.Add(record.Name, new(0, new(attributes, TimeSpan.Zero), TimeSpan.Zero), record.NextOffset);
            records = records[record.Length..];
        }
    }

    /// <summary>Succeeds at once, because every change of a directory is durable before it returns.</summary>
    public override ValueTask SyncDirectoryAsync(FuseRequest request, ulong handle, bool dataOnly) => default;

    private FuseEntry EntryOf(in Reply reply) =>
        new(_nodes.Add(reply.File), StatusOf(reply), TimeSpan.Zero, (uint)reply.File.Signature);

    private Request Creation(in FuseRequest request, Operation operation, FuseCreation creation) =>
        About(request, operation) with
        {
            Mode = creation.Mode,
            Umask = creation.Umask,
            Length = creation.Device,
        };

    /// <summary>
    /// Opens a file that another node created after the kernel's lookup, or returns null if it is gone.
    /// </summary>
    private async ValueTask<(FuseEntry, FuseOpened)?> OpenExistingAsync(FuseRequest request, byte[] name, int flags)
    {
        var found = await calls.SubmitAsync(new(About(request, Operation.Lookup), new(name), request));
        if (found.Error == Errno.NoSuchFile)
            return null;

        // The kernel checks no permission on a file that it believes to be new. ESTALE makes it start again, once.
        var file = Checked(found).Attributes;
        var isOwner = file.User == request.User && (file.Mode & OwnerReadAndWrite) == OwnerReadAndWrite;
        if ((file.Mode & FileTypeBits) != RegularFile || !(request.User == 0 || isOwner))
            throw new FuseException(Errno.Stale);

        if ((flags & LibC.Truncate) != 0)
        {
            var options = request.User == 0 ? 0 : RequestOptions.ClearSetId;
            var truncated = await calls.SubmitAsync(
                new(new(Operation.Truncate, found.File) { Options = options }, default, request)
            );
            if (truncated.Error == Errno.Stale)
                return null;
            found.Attributes = Checked(truncated).Attributes;
        }

        var open = new Request(Operation.Open, found.File) { Handle = NewHandle() };
        var opened = await calls.SubmitAsync(new(open, default, request));
        if (opened.Error == Errno.Stale)
            return null;
        Checked(opened);
        return (EntryOf(found), Opened(open.Handle));
    }
}
