using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

internal sealed partial class VolumeFileSystem
{
    private const uint OwnerReadAndWrite = 0x180;

    public override async ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name)
    {
        var lookup = About(request, Operation.Lookup) with { Options = RequestOptions.Delegate };
        if (Cache.FindName(lookup.File, name) is { } cached)
            return cached;
        var ticket = Cache.Ticket;
        var reply = await calls.SubmitAsync(new(lookup, new(name), request));
        if (reply.Error == Errno.NoSuchFile)
        {
            Cache.StoreName(ticket, lookup.File, name, null);
            return FuseEntry.Missing(TimeSpan.Zero);
        }

        // For a file that it knows, the kernel would keep old ACLs beside these attributes.
        var file = Checked(reply).File;
        var isNew = nodes.Find(file) is null;
        var node = nodes.Add(file, reply.Attributes);
        var status = KernelTimeouts.StatusOf(
            reply.Attributes,
            Cache.Store(ticket, Description.Of(file, reply)) && isNew
        );
        return KernelTimeouts.EntryOf(node, file, status, Cache.StoreName(ticket, lookup.File, name, file));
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
            var create = Creation(request, Operation.MakeNode, creation) with
            {
                Handle = NewHandle(),
                Flags = flags & AccessModeBits,
            };
            var (reply, mayCacheName) = await ChangeAsync(new(create, new(name), request), name);
            if (reply.Error != Errno.Exists || (flags & LibC.Exclusive) != 0)
                return (EntryOf(Checked(reply), mayCacheName), Opened(create.Handle));
            if (await OpenExistingAsync(request, name, flags) is { } existing)
                return existing;
        }
    }

    public override ValueTask<FuseEntry> MakeNodeAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        AddNameAsync(new(Creation(request, Operation.MakeNode, creation), new(name), request), name);

    public override ValueTask<FuseEntry> MakeDirectoryAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        AddNameAsync(new(Creation(request, Operation.MakeDirectory, creation), new(name), request), name);

    public override ValueTask<FuseEntry> SymlinkAsync(FuseRequest request, byte[] name, byte[] target) =>
        AddNameAsync(new(About(request, Operation.Symlink), Pair(name, target), request), name);

    public override ValueTask<FuseEntry> LinkAsync(FuseRequest request, byte[] name, ulong existingNode) =>
        AddNameAsync(
            new(About(request, Operation.Link) with { Other = nodes[existingNode] }, new(name), request),
            name
        );

    public override async ValueTask RenameAsync(
        FuseRequest request,
        byte[] name,
        ulong newDirectory,
        byte[] newName,
        uint flags
    )
    {
        var rename = About(request, Operation.Rename) with { Other = nodes[newDirectory], Flags = (int)flags };
        Checked((await ChangeAsync(new(rename, Pair(name, newName), request), name, newName)).Reply);
    }

    public override async ValueTask UnlinkAsync(FuseRequest request, byte[] name) =>
        Checked((await ChangeAsync(new(About(request, Operation.Unlink), new(name), request), name)).Reply);

    public override async ValueTask RemoveDirectoryAsync(FuseRequest request, byte[] name) =>
        Checked((await ChangeAsync(new(About(request, Operation.RemoveDirectory), new(name), request), name)).Reply);

    public override async ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    )
    {
        var listing = About(request, Operation.ReadDirectory) with { Offset = offset, Length = entries.Capacity };
        if (Cache.TryList(listing.File, offset, entries))
            return;
        if (Cache.ContinuesListing(listing.File, offset))
        {
            var (ticket, call) = (
                Cache.Ticket,
                new Call(listing with { Operation = Operation.ListDirectory }, default, request)
            );
            var reply = Checked(await calls.SubmitAsync(call));
            Cache.StoreListing(ticket, listing.File, offset, call.Result.Span, isLast: reply.Count != 0);
            if (Cache.TryList(listing.File, offset, entries))
                return;
        }

        var reading = new Call(listing, default, request);
        var read = await calls.SubmitAsync(reading);
        var records = read.Error == Errno.Stale ? default : ResultOf(reading, read); // A deleted directory is empty.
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

    private async ValueTask<FuseEntry> AddNameAsync(Call call, byte[] name)
    {
        var (reply, mayCacheName) = await ChangeAsync(call, name);
        return EntryOf(Checked(reply), mayCacheName);
    }

    private FuseEntry EntryOf(in Reply reply, bool mayCacheName = false) =>
        KernelTimeouts.EntryOf(nodes.Add(reply.File, reply.Attributes), reply.File, StatusOf(reply), mayCacheName);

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
        if (!file.IsRegularFile || !(request.User == 0 || isOwner))
            throw new FuseException(Errno.Stale);

        if ((flags & LibC.Truncate) != 0)
        {
            var options = request.User == 0 ? 0 : RequestOptions.ClearSetId;
            var (truncated, _) = await ChangeAsync(
                new(new(Operation.Truncate, found.File) { Options = options }, default, request)
            );
            if (truncated.Error == Errno.Stale)
                return null;
            found.Attributes = Checked(truncated).Attributes;
        }

        var open = new Request(Operation.Open, found.File) { Handle = NewHandle(), Flags = flags & AccessModeBits };
        var opened = await calls.SubmitAsync(new(open, default, request));
        if (opened.Error == Errno.Stale)
            return null;
        found.Attributes = found.Attributes with { Size = Math.Max(found.Attributes.Size, Checked(opened).Offset) };
        return (EntryOf(found), Opened(open.Handle));
    }
}
