using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>Keeps the kernel's caches within the mount's delegations: answers recalls, and returns everything.</summary>
internal sealed class DelegationClient(CallQueue calls, NodeTable nodes, VolumeClientOptions options) : IDisposable
{
    private static readonly TimeSpan PageDropLimit = TimeSpan.FromSeconds(30);

    private readonly WorkerPool _notifying = new();

    // The files of which the kernel may have pages, each with the number of its latest read.
    private readonly Dictionary<FileId, long> _paged = [];
    private long _reads;
    private int _pagedSinceReturn;
    private long _returns;
    private bool _hasCached;

    public MetadataCache Metadata { get; } = new(nodes, options.Time);

    /// <summary>Gets or sets the way to the kernel. It is set before the first connection.</summary>
    public FuseNotifier Kernel { get; set; } = null!;

    /// <summary>Gets whether the server recalls what this mount caches.</summary>
    public bool IsEnabled { get; private set; }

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
        if (!IsEnabled || !attributes.IsRegularFile || !nodes.HasOnlyGrown(node, attributes))
            return;
        await DropOwnPagesAsync(file); // The old last page may be waiting for its recall.
        await _notifying.RunAsync(() => Kernel.Extend(node, attributes.Size));
        nodes.NoteSize(node, attributes.Size, atLeast: true);
    }

    /// <summary>Starts to answer a recall. It runs on the receiving loop, and leaves it before anything waits.</summary>
    public async Task AnswerAsync(Recall recall)
    {
        var hasOtherNames = false;
        if (recall.IsOfPages)
        {
            await DropPagesAsync(recall.File, 0, 0);
        }
        else
        {
            (var attributesLeft, var nameLeft, hasOtherNames) = Metadata.Recall(recall.File, recall.Name);
            calls.RegisterOpenFiles();
            await Task.WhenAll(DropAttributesAsync(recall.File, attributesLeft), DropNameAsync(recall, nameLeft));
        }

        calls.Post(new(Operation.RecallDone) { Offset = recall.Id, Flags = hasOtherNames ? 1 : 0 });
    }

    public void Dispose() => _notifying.Dispose();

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

    private async Task DropPagesAsync(FileId file, long offset, long length)
    {
        var lastRead = Volatile.Read(ref _reads);
        if (nodes.Find(file) is not { } node)
            return;

        // Only dirty shared mappings of one file on two nodes can wait for each other.
        var dropped = _notifying.RunAsync(() => Kernel.DropPages(node, offset, length));
        if (!await dropped.CompletesWhileRunningAsync(PageDropLimit, options.Time))
        {
            options.Log("The kernel has not dropped the old pages of a changed file yet. A mapping may show them.");
            return;
        }

        lock (Metadata.Lock)
        {
            if (length == 0 && _paged.GetValueOrDefault(file) <= lastRead)
                _paged.Remove(file);
        }
    }
}
