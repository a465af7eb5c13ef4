using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Takes a change through its steps: recognize a retry, recall delegations, apply, describe.</summary>
internal sealed class ChangeRunner(Export export, MetadataChanges metadata, RecentLookups lookups, WorkerPool workers)
{
    private readonly ChangeNotifier _notifier = new(export.State, export.Tree, export.Open, export.Delegations);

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

        // An interrupted append. No client answers recalls yet, so it runs again as a retry after the grace period.
        if (session.IsAwaited)
            return (export.Data.Apply(seat, request, payload.Span).ToReply(), default);

        ChangeTarget[] targets = [];
        Task? resized = null;
        if (request.Operation.ChangesData() && (!isRetry || record.State == ChangeState.Appending))
            (record, resized) = await ChangeDataAsync(session, request, payload, closed);
        else if (!isRetry)
            (record, targets) = await ChangeMetadataAsync(seat, request, payload, closed);
        else if (request is { Operation: Operation.MakeNode, Handle: not 0 } && record.Error == 0)
            export.Open.Add(seat.Number, request.Handle, record.File, request.Flags);

        if (request.Operation.ChangesData())
        {
            var recalled = Delegations.RecallPages(seat.Number, request.File);
            if (!request.Has(RequestOptions.Writeback))
            {
                await WaitAsync(resized ?? _notifier.NotifyOfSize(seat, request.File, before: null), closed);
                await WaitAsync(recalled, closed);
            }
        }

        if (request.Operation is Operation.SetAttributes or Operation.SetXattr && record.Error == 0)
            await WaitAsync(_notifier.NotifyOfAttributes(seat, request.File), closed);
        if (request.Operation == Operation.Rename && record.Error == 0)
            await WaitAsync(_notifier.NotifyOfRename(seat, request, payload.Span), closed);
        if (request is { Operation: Operation.MakeNode, Handle: not 0 } && record.Error == 0 && !isRetry)
            export.Data.AddNewFile(seat, record.File);

        return Describe(seat, request, record, targets);
    }

    /// <returns>The record, and a task that completes when the file's readers have its size.</returns>
    private async ValueTask<(ChangeRecord, Task)> ChangeDataAsync(
        Session session,
        Request request,
        Payload payload,
        CancellationToken closed
    )
    {
        var seat = session.Seat;
        ChangeTarget[] targets = [new(request.File)];
        var recalled = Delegations.BeginChange(seat.Number, targets);
        try
        {
            await WaitAsync(recalled, closed);
            return await export.Mappings.RunUnclaimedAsync(session, request.File, Apply, closed);
        }
        finally
        {
            Delegations.EndChange(targets);
        }

        (ChangeRecord, Task) Apply()
        {
            // The last server may have extended the file for this request, and failed before it told anybody.
            var before = request.Id < session.ResumeId ? null : _notifier.WatchedSize(seat, request.File);
            var record = export.Data.Apply(seat, request, payload.Span);
            return (record, _notifier.NotifyOfSize(seat, request.File, before));
        }
    }

    private async ValueTask<(ChangeRecord, ChangeTarget[])> ChangeMetadataAsync(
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
                if (metadata.TryApply(seat, request, payload.Span, targets) is { } record)
                    return (record, targets);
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
        var caches =
            (request.Operation.ChangesMetadata() || request.DefersAttributes) && Delegations.IsAttached(seat.Number);
        var result = request.Operation == Operation.Truncate || request.DefersAttributes ? request.File : record.File;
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
