using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>Keeps the kernel's caches within the mount's delegations: answers recalls, and returns everything.</summary>
internal sealed class DelegationClient(CallQueue calls, NodeTable nodes, VolumeClientOptions options) : IDisposable
{
    private static readonly TimeSpan PageDropLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RefreshLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReleaseDelay = TimeSpan.FromMilliseconds(100);

    private readonly WorkerPool _notifying = new();
    private readonly WorkerPool _refreshing = new();
    private readonly FileTaskQueue _sizeChanges = new();

    // The files of which the kernel may have pages, each with the number of its latest read.
    private readonly Dictionary<FileId, long> _paged = [];
    private long _reads;
    private int _pagedSinceReturn;
    private long _returns;
    private bool _hasCached;
    private FuseMount _mount = null!;

    public MetadataCache Metadata { get; } = new(nodes, options.Time);

    public MovedDirectories Moves { get; private set; } = null!;

    /// <summary>Gets whether the server recalls what this mount caches.</summary>
    public bool IsEnabled { get; private set; }

    private FuseNotifier Kernel => _mount.Notifier;

    /// <summary>Called before the first connection.</summary>
    public void OnMounted(FuseMount mount) => (_mount, Moves) = (mount, new(mount, calls, nodes, options));

    /// <summary>Called when a connection has ended. The next server does not know what the last one granted.</summary>
    public void OnDisconnected()
    {
        lock (Metadata.Lock)
            Clear();
    }

    /// <summary>Called when a server has accepted the session, and counts it as the holder of everything.</summary>
    public void OnResumed(bool grantsDelegations)
    {
        lock (Metadata.Lock)
        {
            IsEnabled = grantsDelegations;
            Clear();
            if (grantsDelegations)
                _ = DropKernelCachesAsync(_returns, [.. _paged.Keys]);
        }
    }

    /// <summary>Returns all delegations if they take too much memory, here or on the server.</summary>
    public void Trim()
    {
        if (Metadata.Weight + _pagedSinceReturn < options.MaxCacheWeight)
            return;
        lock (Metadata.Lock)
        {
            if (!IsEnabled || calls.State != VolumeClientState.Online)
                return;
            calls.Post(new(Operation.ReturnDelegations));
            OnResumed(grantsDelegations: true);
        }
    }

    /// <summary>Opens a small delegated file without the server, which is told before the file can be deleted.</summary>
    public bool TryOpenLocally(ulong handle, FileId file)
    {
        lock (Metadata.Lock)
            return Metadata.IsProtected(file) && calls.WithState(s => s.TryOpen(handle, file));
    }

    /// <summary>Called before a read for the page cache is sent.</summary>
    public void NotePages(FileId file)
    {
        lock (Metadata.Lock)
        {
            _pagedSinceReturn += _paged.ContainsKey(file) ? 0 : 1;
            _paged[file] = ++_reads;
        }
    }

    /// <summary>Called when the kernel has forgotten a file, and with it its pages.</summary>
    public void ForgetPages(FileId file)
    {
        lock (Metadata.Lock)
            _paged.Remove(file);
    }

    /// <summary>Drops the pages that one of this mount's direct writes has bypassed. A length of 0 means all.</summary>
    public Task DropOwnPagesAsync(FileId file, long offset = 0, long length = 0)
    {
        lock (Metadata.Lock)
            return _paged.ContainsKey(file) ? DropPagesAsync(file, offset, length) : Task.CompletedTask;
    }

    /// <summary>Makes sure that the kernel takes the size in a reply, if another node has extended the file.</summary>
    /// <remarks>
    /// The kernel ignores a reply that crosses a notification, but passes it on to <c>stat</c>. A mapping of that size
    /// would end in SIGBUS. Extending is such a notification itself, so it must not hide new permissions.
    /// </remarks>
    public async ValueTask ExtendAsync(ulong node, FileId file, FuseAttributes attributes)
    {
        if (IsEnabled && attributes.IsRegularFile && nodes.HasOnlyGrown(node, attributes))
            await ExtendAsync(file, attributes.Size);
    }

    /// <summary>Raises the kernel's size of a file, at which <c>copy_file_range</c> and others stop unasked.</summary>
    public async Task ExtendAsync(FileId file, long size)
    {
        await DropOwnPagesAsync(file); // The old last page may be waiting for its recall.
        await _notifying.RunAsync(() =>
        {
            // The file may have been closed, and its node ID must not pass to another one meanwhile.
            if (nodes.Hold(file) is not { } node)
                return;
            if (Kernel.Extend(node, size))
                nodes.NoteSize(node, size, atLeast: true);
            if (nodes.Forget(node, 1) is not null)
                ForgetPages(file);
        });
    }

    /// <summary>Starts to answer a recall. It runs on the receiving loop, and leaves it before anything waits.</summary>
    public async Task AnswerAsync(Recall recall)
    {
        var isKept = false;
        switch (recall.Kind)
        {
            case RecallKind.Metadata:
                (var attributesLeft, var nameLeft, isKept) = Metadata.Recall(recall.File, recall.Name);
                calls.RegisterOpenFiles();
                await Task.WhenAll(DropAttributesAsync(recall.File, attributesLeft), DropNameAsync(recall, nameLeft));
                break;
            case RecallKind.Pages:
                await DropPagesAsync(recall.File, 0, 0);
                break;
            case RecallKind.Size:
                await _sizeChanges.RunAsync(recall.File, () => ExtendAsync(recall.File, recall.Size));
                break;
            case RecallKind.Refresh:
                await _sizeChanges.RunAsync(recall.File, () => RefreshAsync(recall.File));
                break;
            case RecallKind.Location:
                await Moves.FollowAsync(recall, () => Metadata.IsRemovingName);
                break;
            case RecallKind.Mapping:
                isKept = !await TryReleaseMappingAsync(recall.File);
                break;
        }

        calls.Post(new(Operation.RecallDone) { Offset = recall.Id, Flags = isKept ? 1 : 0 });
    }

    public void Dispose()
    {
        _notifying.Dispose();
        _refreshing.Dispose();
        Moves.Dispose();
    }

    private async Task RefreshAsync(FileId file)
    {
        if (nodes.Find(file) is not { } node)
            return;
        var refreshed = _refreshing.RunAsync(() => _mount.Refresh(node, KernelTimeouts.GenerationOf(file)));

        // The kernel may wait for a change of this node that waits for the other one.
        await refreshed.CompletesWhileRunningAsync(RefreshLimit, options.Time);
        if (refreshed.Exception?.InnerException is { } error and not FuseException { Number: Errno.Stale })
            options.Log(
                $"The size of a file that another node changed is outdated until its next stat: {error.Message}."
            );
    }

    /// <summary>Dropping the pages writes back those that a mapping has changed, and only that reveals them.</summary>
    private async Task<bool> TryReleaseMappingAsync(FileId file)
    {
        if (IsWritten())
            await Task.Delay(ReleaseDelay, options.Time); // The kernel releases a file after its close has returned.
        var lastRequest = calls.LastId;
        if (IsWritten() || !await DropPagesAsync(file, 0, 0))
            return false;
        calls.WithState(state => state.Mappable.NoteDrop(file, lastRequest));
        return !IsWritten();

        bool IsWritten() => calls.WithState(state => state.Mappable.IsWritten(file));
    }

    private void Clear()
    {
        _hasCached |= Metadata.Weight > 0;
        Metadata.Clear();
        calls.RegisterOpenFiles();
        (_returns, _pagedSinceReturn) = (_returns + 1, 0);
    }

    private async Task DropKernelCachesAsync(long number, FileId[] paged)
    {
        var expired = _hasCached ? Task.Delay(KernelTimeouts.Lifetime, options.Time) : Task.CompletedTask;
        foreach (var file in paged.TakeWhile(_ => number == Volatile.Read(ref _returns)))
            await DropPagesAsync(file, 0, 0);
        await expired;
        lock (Metadata.Lock)
        {
            if (number != _returns)
                return;
            _hasCached = false;
            calls.Post(new(Operation.CachesDropped));
        }
    }

    // The kernel lacks the node while the caller of its first lookup has not run again.
    private async Task DropAttributesAsync(FileId file, TimeSpan left)
    {
        var begun = options.Time.GetTimestamp();
        while (
            nodes.Find(file) is { } node && !Kernel.DropAttributes(node) && options.Time.GetElapsedTime(begun) < left
        )
            await Task.Delay(TimeSpan.FromMilliseconds(1), options.Time);
    }

    /// <summary>
    /// The kernel first waits for this node's change in the directory, which may itself wait for a recall from the
    /// other changer. The name's timeout ends such a cycle.
    /// </summary>
    private async Task DropNameAsync(Recall recall, TimeSpan left)
    {
        if (left <= TimeSpan.Zero || nodes.Find(recall.File) is not { } directory)
            return;
        await _notifying
            .RunAsync(() => Kernel.DropName(directory, recall.Name))
            .WaitAsync(left, options.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<bool> DropPagesAsync(FileId file, long offset, long length)
    {
        var lastRead = Volatile.Read(ref _reads);
        if (nodes.Find(file) is not { } node)
            return true;

        // Only dirty shared mappings of one file on two nodes can wait for each other.
        var dropped = _notifying.RunAsync(() => Kernel.DropPages(node, offset, length));
        if (!await dropped.CompletesWhileRunningAsync(PageDropLimit, options.Time))
        {
            options.Log("The kernel has not dropped the old pages of a changed file yet. A mapping may show them.");
            return false;
        }

        lock (Metadata.Lock)
        {
            if (length == 0 && _paged.GetValueOrDefault(file) <= lastRead)
                _paged.Remove(file);
        }

        return true;
    }
}
