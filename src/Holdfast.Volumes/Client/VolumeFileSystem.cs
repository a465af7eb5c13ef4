using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>
/// Turns FUSE requests into calls, unless a delegation lets it answer. The kernel checks permissions.
/// </summary>
internal sealed partial class VolumeFileSystem(CallQueue calls, NodeTable nodes, DelegationClient delegations)
    : FuseFileSystem
{
    private const uint SetIdBits = 0xC00;

    private MetadataCache Cache => delegations.Metadata;

    public override void Forget(ulong node, ulong lookups)
    {
        if (nodes.Forget(node, lookups) is { } file)
            delegations.ForgetPages(file);
    }

    public override async ValueTask<FuseStatus> GetAttributesAsync(FuseRequest request, ulong? handle)
    {
        var query = About(request, Operation.GetAttributes) with { Options = RequestOptions.Delegate };
        if (Cache.FindAttributes(query.File) is not { } status)
        {
            var ticket = Cache.Ticket;
            var reply = await calls.SubmitAsync(new(query, default, request));
            if (reply.Error == Errno.Stale && nodes.FindDirectory(request.Node) is { } deleted)
                return KernelTimeouts.StatusOf(deleted with { Links = 0, Size = 0, Blocks = 0 }, mayCache: false);
            Checked(reply);
            status = KernelTimeouts.StatusOf(reply.Attributes, Cache.Store(ticket, Description.Of(query.File, reply)));
        }

        nodes.NoteAttributes(request.Node, status.Attributes);
        await delegations.Moves.WaitAsync(query.File);
        await delegations.ExtendAsync(request.Node, query.File, status.Attributes);
        return status;
    }

    public override async ValueTask<FuseStatus> SetAttributesAsync(FuseRequest request, FuseChanges changes)
    {
        var others = AttributeChanges.From(changes);
        if (changes.Size is { } size)
        {
            var truncation = About(request, Operation.Truncate) with
            {
                Handle = changes.Handle ?? 0,
                Length = size,
                Options = changes.ClearSetId ? RequestOptions.ClearSetId : 0,
            };
            var truncated = await RunAsync(request, truncation);
            nodes.NoteSize(request.Node, size, atLeast: false);
            if (changes.Modified is { Nanoseconds: FuseChanges.Now })
                others = AttributeChanges.From(changes with { Modified = null });
            if (others.IsEmpty)
                return StatusOf(truncated);
        }

        if (await TryDeferAsync(request, others) is { } deferred)
            return StatusOf(deferred);
        await PreventReplayAsync(request, isUndoneByWrite: others.SetsTimes || (changes.Mode & SetIdBits) > 0);
        var reply = await RunAsync(request, About(request, Operation.SetAttributes), Payload.Of(others));
        nodes.NoteAttributes(request.Node, reply.Attributes);
        return StatusOf(reply);
    }

    public override async ValueTask<byte[]?> GetXattrAsync(FuseRequest request, byte[] name)
    {
        var call = new Call(About(request, Operation.GetXattr), new(name), request);
        if (Cache.LacksXattrs(call.Request.File))
            return null;
        var reply = await calls.SubmitAsync(call);
        var isDeletedDirectory = reply.Error == Errno.Stale && nodes.FindDirectory(request.Node) is not null;
        return reply.Error == Errno.NoData || isDeletedDirectory ? null : ResultOf(call, reply).ToArray();
    }

    public override async ValueTask<byte[]> ListXattrsAsync(FuseRequest request) =>
        Cache.LacksXattrs(nodes[request.Node])
            ? []
            : (await FetchAsync(request, About(request, Operation.ListXattrs))).ToArray();

    public override async ValueTask SetXattrAsync(FuseRequest request, FuseXattr xattr)
    {
        await PreventReplayAsync(request, isUndoneByWrite: xattr.Name.AsSpan().SequenceEqual("security.capability"u8));
        var change = About(request, Operation.SetXattr) with
        {
            Flags = xattr.Flags,
            Options = xattr.ClearSetGroupId ? RequestOptions.ClearSetId : 0,
            User = xattr.ClearSetGroupId ? request.User : 0, // Servers of all versions let root keep the bit.
        };
        await RunAsync(request, change, Pair(xattr.Name, xattr.Value));
    }

    public override async ValueTask RemoveXattrAsync(FuseRequest request, byte[] name) =>
        await RunAsync(request, About(request, Operation.RemoveXattr), new(name));

    public override async ValueTask<FuseSpace> GetSpaceAsync(FuseRequest request) =>
        Wire.Read<FuseSpace>((await FetchAsync(request, new(Operation.GetSpace))).Span);

    // The kernel takes the attributes in the reply to a change even if a recall has overtaken it.
    private static FuseStatus StatusOf(in Reply reply) => KernelTimeouts.StatusOf(reply.Attributes, mayCache: false);

    private static Payload Pair(byte[] first, byte[] second) => new((byte[])[.. first, 0, .. second]);

    private static Reply Checked(Reply reply) => reply.Error == 0 ? reply : throw new FuseException(reply.Error);

    private static Memory<byte> ResultOf(Call call, in Reply reply) =>
        reply.Error == 0 ? call.Result : throw new FuseException(reply.Error);

    private Request About(in FuseRequest request, Operation operation) =>
        new(operation, nodes[request.Node]) { User = request.User, Group = request.Group };

    private async ValueTask<Reply> RunAsync(FuseRequest caller, Request request, Payload payload = default) =>
        Checked(
            request.Operation.IsChange()
                ? (await ChangeAsync(new(request, payload, caller))).Reply
                : await calls.SubmitAsync(new(request, payload, caller))
        );

    /// <summary>Every change must pass through here. The server recalls nothing from the session that makes it.</summary>
    /// <param name="name">The name that the change creates, removes or renames.</param>
    private async ValueTask<(Reply Reply, bool MayCacheName)> ChangeAsync(
        Call call,
        byte[]? name = null,
        byte[]? newName = null
    )
    {
        var request = call.Request;
        var ticket = Cache.BeginChange(request, name, newName);
        if (request.Operation is Operation.Unlink or Operation.Rename)
            calls.RegisterOpenFiles();
        var reply = await calls.SubmitAsync(call);
        return (reply, Cache.EndChange(ticket, request, name, reply, reply.Error == 0 ? call.Result.Span : []));
    }

    private async ValueTask<Memory<byte>> FetchAsync(
        FuseRequest caller,
        Request request,
        Payload payload = default,
        Memory<byte> buffer = default
    )
    {
        var call = new Call(request, payload, caller) { Result = buffer };
        return ResultOf(call, await calls.SubmitAsync(call));
    }

    /// <summary>
    /// Sets the attributes of a new file without a commit, if its writer's close will make one. Returns null if they
    /// need their own, also because another node has seen the file or the server is older.
    /// </summary>
    private async ValueTask<Reply?> TryDeferAsync(FuseRequest request, AttributeChanges changes)
    {
        var change = About(request, Operation.Allocate) with { Flags = Request.DeferredAttributesMode };
        var creator = calls.WithState(state => state.NewFiles.FindDeferring(change.File));
        if (creator is not { } handle || !_lastWriterOfHandle.ContainsKey(handle))
            return null;
        var (reply, _) = await ChangeAsync(new(change, Payload.Of(changes), request));
        if (reply.Error != Errno.NotSupported)
            return Checked(reply);
        calls.WithState(state => state.NewFiles.StopDeferring(change.File));
        return null;
    }

    /// <summary>Syncs before a change of attributes that a replay would undo.</summary>
    /// <param name="isUndoneByWrite">Whether it sets times, set-ID bits or capabilities.</param>
    private async ValueTask PreventReplayAsync(FuseRequest request, bool isUndoneByWrite)
    {
        var file = nodes[request.Node];
        if (
            calls.WithState(state =>
                state.HasDeferredAttributes(file) || (isUndoneByWrite && state.Unsynced.Contains(file))
            )
        )
            await SyncAsync(request, handle: 0, dataOnly: false);
    }
}
