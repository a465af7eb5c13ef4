using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Takes a change through its steps: recognize a retry, recall delegations, apply, describe.</summary>
internal sealed class ChangeRunner(Export export, MetadataChanges metadata, RecentLookups lookups, WorkerPool workers)
{
    private Delegations Delegations => export.Delegations;

    /// <param name="closed">Ends a wait for a recall. The client then retries on its next connection.</param>
    public async ValueTask<(Reply, Payload)> RunAsync(
        Session session,
        Request request,
        Payload payload,
        CancellationToken closed
    )
    {
        var seat = session.Seat;
        var record = seat[request.Slot];
        var isRetry = record.RequestId == request.Id && record.State != ChangeState.None;
        if (!isRetry && export.Refuses(session, request.Operation))
            return (new() { Error = Errno.Busy }, default);

        ChangeTarget[] targets = [];
        if (session.IsAwaited) // An interrupted append. The last server made its recalls, and no client answers yet.
            record = export.Data.Apply(seat, request, payload.Span);
        else if (!isRetry || record.State == ChangeState.Appending)
            (record, targets) = await ApplyAsync(seat, request, payload, closed);
        else if (request is { Operation: Operation.MakeNode, Handle: not 0 } && record.Error == 0)
            export.Open.Add(seat.Number, request.Handle, record.File);

        if (request.Operation.ChangesData() && !session.IsAwaited)
        {
            var recalled = Delegations.RecallPages(seat.Number, request.File);
            if (!request.Has(RequestOptions.Writeback))
                await WaitAsync(recalled, closed);
        }

        return Describe(seat, request, record, targets);
    }

    private async ValueTask<(ChangeRecord, ChangeTarget[])> ApplyAsync(
        Seat seat,
        Request request,
        Payload payload,
        CancellationToken closed
    )
    {
        while (true)
        {
            var targets = metadata.TargetsOf(request, payload.Span);
            var recalled = Delegations.BeginChange(seat.Number, targets);
            try
            {
                await WaitAsync(recalled, closed);
                NoteClientCaches(seat, request, targets);
                var record = request.Operation.ChangesData()
                    ? export.Data.Apply(seat, request, payload.Span)
                    : metadata.TryApply(seat, request, payload.Span, targets);
                if (record is not null)
                    return (record.Value, targets);
            }
            finally
            {
                Delegations.EndChange(targets);
            }
        }
    }

    private void NoteClientCaches(Seat seat, in Request request, ChangeTarget[] targets)
    {
        // The kernel takes a cached name along into the other directory.
        if (request.Operation == Operation.Rename)
        {
            Delegations.Add(seat.Number, request.File, isOfPages: false);
            Delegations.Add(seat.Number, request.Other, isOfPages: false);
        }

        // The client may have found the name without asking.
        if (request.Operation == Operation.Unlink && targets is [_, var file])
            lookups.Add(file.File, seat.Number);
    }

    private async ValueTask WaitAsync(Task recalled, CancellationToken closed)
    {
        if (recalled.IsCompleted)
            return;
        await recalled.WaitAsync(closed);
        await workers.SwitchTo();
    }

    /// <summary>For a client that caches, the payload has every file whose metadata was changed.</summary>
    private (Reply, Payload) Describe(Seat seat, in Request request, ChangeRecord record, ChangeTarget[] targets)
    {
        var reply = record.ToReply();
        if (record.Error != 0)
            return (reply, default);
        var caches = request.Operation.ChangesMetadata() && Delegations.IsAttached(seat.Number);
        var result = request.Operation == Operation.Truncate ? request.File : record.File;
        List<Description> changed = [];
        if (result != default)
        {
            var isNewDirectory = request.Operation == Operation.MakeDirectory;
            changed.Add(DescribeOr(result, record.Mode, caches ? seat : null, isNewDirectory));
            reply.Attributes = changed[0].Attributes;
        }

        if (!caches)
            return (reply, default);
        foreach (var (file, _) in targets)
        {
            if (!changed.Exists(known => known.File == file))
                changed.Add(file == request.File ? DescribeOr(file, 0, seat) : new(file));
        }

        Description[] named = [.. changed.Select(one => one with { File = export.Tree.ForClient(one.File) })];
        return (reply, new(MemoryMarshal.AsBytes(named.AsSpan()).ToArray()));
    }

    private Description DescribeOr(FileId file, uint mode, Seat? grantee, bool mayBeEmpty = false)
    {
        try
        {
            return export.Queries.Describe(file, grantee, mayBeEmpty);
        }
        catch (FuseException)
        {
            // The change was made, and another node has deleted the file since.
            export.State.Probe();
            return new(file, new() { Mode = mode == 0 ? DirectoryCalls.RegularFile : mode });
        }
    }
}
