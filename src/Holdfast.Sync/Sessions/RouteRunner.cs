using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Gives a route a link whenever both of its endpoints are connected.</summary>
internal sealed class RouteRunner(SessionContext context, Route route)
{
    /// <summary>Runs the work on a link. A resident session starts it again on a new link after every error.</summary>
    public async Task<T> RunAsync<T>(Func<Link, Task<T>> work, CancellationToken cancellationToken)
    {
        for (var failures = 0; ; )
        {
            var ends = await AcquireAsync(cancellationToken);
            var start = context.Now;
            using (
                var lost = CancellationTokenSource.CreateLinkedTokenSource(
                    cancellationToken,
                    ends.Left.Lost,
                    ends.Right.Lost
                )
            )
            {
                try
                {
                    return await RunLinkAsync(ends, work, lost.Token);
                }
                catch (Exception) when (lost.IsCancellationRequested)
                {
                    // The slot knows why the connection ended.
                }
                catch (Exception exception) when (context.IsResident && !SessionContext.IsFatal(exception))
                {
                    // A completed pass proves nothing: the error may come from a transfer in the background.
                    failures = context.Now - start > context.LongestRetryDelay ? 0 : failures;
                    await BlameAsync(ends, exception, lost.Token);
                }
                finally
                {
                    route.Suspend();
                    ends.Left.Release();
                    ends.Right.Release();
                }
            }

            route.IsIdle = false;
            cancellationToken.ThrowIfCancellationRequested();
            if (route.Error is not null)
                await Task.Delay(context.RetryDelay(failures++), context.Options.Time, cancellationToken);
        }
    }

    private async Task<Pair<Connection>> AcquireAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = context.Changed.Next;
            route.Slots.Left.ThrowIfGivenUp();
            route.Slots.Right.ThrowIfGivenUp();
            if ((route.Slots.Left.Current, route.Slots.Right.Current) is ({ } left, { } right) && left.TryAcquire())
            {
                if (right.TryAcquire())
                    return new(left, right);
                left.Release();
            }

            await context.Changed.WaitAsync(changed, null, cancellationToken);
        }
    }

    private async Task<T> RunLinkAsync<T>(
        Pair<Connection> ends,
        Func<Link, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        AccessCheck.RequireSupport(context, ends);
        foreach (var end in (Connection[])[ends.Left, ends.Right])
            end.Root ??= await end.Endpoint.ReadRootAsync(end.Description, cancellationToken);

        // One after the other, so that a mistyped source does not create the destination.
        await ends.Left.OpenAsync(RequestFor(Side.Left, ends), cancellationToken);
        await ends.Right.OpenAsync(RequestFor(Side.Right, ends), cancellationToken);
        if (ends.Left.Info.Replica == ends.Right.Info.Replica)
        {
            // Through a share, it may be one directory. On local disks, the overlap check has ruled that out.
            if (ends.Left.Description.DiskId == 0 || ends.Right.Description.DiskId == 0)
                throw SyncErrors.Overlap(ends.Left.Name, ends.Right.Name);
            context.Log.Warn(ends.Right.Name, SyncPath.Root, SessionProblems.Cloned(ends.Left.Name));
            if (context.Mode != SessionMode.Preview)
                await RebuildIndexAsync(ends.Right, cancellationToken);
        }

        await context.Changed.WaitUntilAsync(() => ends.Left.IsScanned && ends.Right.IsScanned, cancellationToken);

        // The states must be at least as new as the cursors, or they would look rolled back.
        await Task.WhenAll(
            ends.Left.UpdateStateAsync(cancellationToken),
            ends.Right.UpdateStateAsync(cancellationToken)
        );
        var cursors = await CursorStore.LoadAsync(context, ends, cancellationToken);
        if (cursors.RolledBack is { } side && context.Mode != SessionMode.Preview)
        {
            // It would give out counters a second time, and its new edits would pass for old ones.
            context.Log.Warn(ends[side].Name, SyncPath.Root, SessionProblems.RolledBack);
            await RebuildIndexAsync(ends[side], cancellationToken);
        }

        if (cursors.RolledBack is { } behind)
            context.Log.Warn(ends[behind].Name, SyncPath.Root, SessionProblems.RolledBackInPreview);

        Link? link = null;
        try
        {
            return await TaskGroup.RunAsync(
                tasks => work(link = new(context, route, ends, cursors, tasks)),
                cancellationToken
            );
        }
        finally
        {
            link?.Dispose();
        }
    }

    // Ends with the cancellation of the link. The next one has a new connection.
    private async Task RebuildIndexAsync(Connection end, CancellationToken cancellationToken)
    {
        await context.Changed.WaitUntilAsync(() => end.IsScanned, cancellationToken);
        await end.Endpoint.ResetIndexAsync(cancellationToken);
        end.Slot.Rebuilt = end.Description;
        end.Drop(null);
        await context.Changed.WaitUntilAsync(() => false, cancellationToken);
    }

    private OpenRequest RequestFor(Side side, Pair<Connection> ends)
    {
        var options = context.Options;
        var root = ends[side].Description.Exists ? null : ends.Left.Root;
        if (root is not null && options.Transfer is { } transfer)
            root = transfer.Access.Apply(root, EntryKind.Directory, current: null, parent: null);
        return new()
        {
            SyncId = options.SyncId ?? SyncSession.DeriveSyncId(ends.Left.Description, ends.Right.Description),
            Epoch = options.Epoch,
            Writable = options.Rule == SyncRule.MultiWay || side == Side.Right,
            NarrowsLostGroups = options.Rule == SyncRule.MultiWay,
            CreateRoot = options.CreateRoots && ends[side].Slot.Index > 0,
            RootMetadata = root,
            DryRun = context.Mode == SessionMode.Preview,
            Watch = context.Mode == SessionMode.Watch,
        };
    }

    // An error in a relayed stream may come from either side. Only the one at fault reconnects, so that a broken
    // destination does not disturb the others.
    private async Task BlameAsync(Pair<Connection> ends, Exception error, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(ProbeAsync(ends.Left), ProbeAsync(ends.Right));
        if (!answers[0] || !answers[1])
            return;

        route.Error = error.Message;
        ends.Right.Drop(null);
        if (context.Options.Endpoints.Count == 2)
            ends.Left.Drop(null);

        async Task<bool> ProbeAsync(Connection connection)
        {
            try
            {
                await connection.UpdateStateAsync(cancellationToken);
                return true;
            }
            catch (Exception exception)
            {
                if (!cancellationToken.IsCancellationRequested)
                    connection.Drop(exception);
                return false;
            }
        }
    }
}
