using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// An open tree and its index, shared by all connections. One lock covers the index and every change to the tree. After
/// a failure of the root or the index, it closes itself and every call throws.
/// </summary>
internal sealed partial class Replica : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly ReplicaStorage _storage;
    private readonly HashSet<SyncPath> _newDirectories = [];
    private readonly HashSet<(long FileId, StatIdentity Stat)> _checkedLinks = [];
    private readonly HashSet<string> _reported = [];
    private readonly Lazy<Task> _closed;
    private CancellationTokenSource _superseded = new();
    private volatile Publication _published;
    private volatile HoldfastException? _failure;
    private long _epoch;

    private Replica(EndpointOptions options, OpenRequest request)
    {
        (Options, SyncId) = (options, request.SyncId);
        var filter = new SyncFilter(options.Excludes, options.ExcludesIgnoringCase) { Selection = options.Selection };
        _storage = new(options, request);
        Filter = options.OneFileSystem && !request.Writable ? filter.StayingOn(Root.Stat.Device) : filter;
        (_epoch, _published, _closed) = (_storage.Epoch, new(_storage.Index.State), new(() => Task.Run(CloseAsync)));
        Keeper = new(Root, options.KeepVersionsDays, Time, VersionKeeper.NewRun());
        Quota = new(Root, options.KeepVersionsSize);
        NestedRoots = new(Root, SyncId);
        DirectoryPatterns = new(options, Root.Name);
        UnstoredAcls = new(Time);
        Bursts = request.Watch ? new(Time) : null;
    }

    public EndpointOptions Options { get; }

    public string SyncId { get; }

    public SyncFilter Filter { get; }

    public string FilterId { get; private set; } = "";

    public TreeRoot Root => _storage.Root;

    public StateDirectory State => _storage.State;

    /// <inheritdoc cref="ReplicaStorage.Warning"/>
    public SyncProblem? Warning => _storage.Warning;

    public TimeProvider Time => Options.Time;

    /// <summary>Gets the keeper of displaced files. Use it under the lock.</summary>
    public VersionKeeper Keeper { get; }

    /// <summary>Gets the size limit of kept versions. Use it under the lock.</summary>
    public VersionQuota Quota { get; }

    /// <summary>Gets or sets <see cref="OpenRequest.NarrowsLostGroups"/> of the latest connection.</summary>
    public bool NarrowsLostGroups { get; set; }

    /// <summary>Gets whether excluded paths keep their history. A one-way history is not worth it.</summary>
    public bool KeepsExcludedHistory { get; private set; }

    /// <summary>Gets what divides a watch into the bursts that an undo reverts; null for a single run.</summary>
    public BurstClock? Bursts { get; }

    public GrowingFiles GrowingFiles { get; } = new();

    public UnstoredAcls UnstoredAcls { get; }

    public NestedRoots NestedRoots { get; }

    public DirectoryPatternCheck DirectoryPatterns { get; }

    public CallGate Calls { get; } = new();

    public long Epoch => Volatile.Read(ref _epoch);

    public bool HasFailed => _failure is not null;

    /// <summary>Opens the index and completes what a crash interrupted. Blocks.</summary>
    public static Replica Open(EndpointOptions options, OpenRequest request, bool watch)
    {
        Replica? replica = null;
        try
        {
            replica = new(options, request);
            replica.FilterId = replica._storage.Index.UseFilter(replica.Filter.Id);
            replica.KeepsExcludedHistory =
                options.KeepsExcludedHistory && !IndexRetention.WasLastOneWay(replica._storage.Index);
            if (!request.DryRun && replica.State.IsInTree)
                replica.Recover();
            if (watch)
                replica.StartWatching();
            else if (!request.DryRun)
                replica.RemoveExpired();
            return replica;
        }
        catch (Exception error)
        {
            replica?.DisposeAsync().AsTask().GetAwaiter().GetResult();
            if (IsStorageError(error))
                throw Translate(ByteText.ToPrintable(options.Root), error);
            throw;
        }
    }

    /// <summary>Stores a connection's epoch. The result is cancelled once a later epoch is admitted.</summary>
    public CancellationToken Admit(long epoch)
    {
        lock (_lock)
        {
            ThrowIfUnusable(epoch);
            if (epoch > _epoch)
            {
                Read(_ =>
                {
                    State.WriteEpoch(epoch);
                    return true;
                });
                Volatile.Write(ref _epoch, epoch);
                _ = _superseded.CancelAsync();
                _superseded = new();
            }

            return _superseded.Token;
        }
    }

    public void ThrowIfUnusable(long? epoch)
    {
        if (epoch < Epoch)
            throw SyncErrors.StaleEpoch(Root.Name, epoch.Value, Epoch);
        if (_failure is { } failure)
            throw new HoldfastException(failure.Kind, failure.Code, failure.Message, failure.Hint, failure);
    }

    public T Read<T>(Func<FileIndex, T> read)
    {
        lock (_lock)
        {
            ThrowIfUnusable(null);
            try
            {
                return read(_storage.Index);
            }
            catch (Exception error)
            {
                throw Fail(error);
            }
        }
    }

    /// <summary>Runs one transaction. Nothing is committed unless the root is still in place afterwards.</summary>
    /// <param name="epoch">The connection's epoch, unless the update only records what is on disk.</param>
    public void Update(Action<PathExaminer> update, long? epoch = null)
    {
        lock (_lock)
        {
            ThrowIfUnusable(epoch);
            Read(index =>
            {
                Verify();
                using var examiner = new PathExaminer(this, index);
                update(examiner);
                Verify();
                index.Commit();
                return true;
            });
        }
    }

    /// <summary>Fails the replica if its root was unmounted or replaced.</summary>
    public void Verify()
    {
        try
        {
            Root.Verify();
            State.Verify(SyncId);
        }
        catch (Exception error)
        {
            throw Fail(error);
        }
    }

    /// <summary>
    /// Announces the committed state. A scan does so only at its end, so that a rename appears as a whole.
    /// </summary>
    public IndexState Publish()
    {
        lock (_lock)
        {
            ThrowIfUnusable(null);
            var (previous, state) = (_published, _storage.Index.State);
            if (state != previous.State)
            {
                _published = new(state);
                previous.Replaced.SetResult();
            }

            return state;
        }
    }

    public async Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken)
    {
        for (var current = _published; ; current = _published)
        {
            if (current.State.Sequence > sequence)
                return current.State;
            var interval = Root.IsNative ? Timeout.InfiniteTimeSpan : Options.PollInterval;
            if (!await current.Replaced.Task.CompletesWithinAsync(interval, TimeProvider.System, cancellationToken))
                await RequireResponseAsync(cancellationToken);
        }
    }

    /// <summary>Notes, under the lock, a directory whose contents must be scanned.</summary>
    public void AddNewDirectory(SyncPath path) => _newDirectories.Add(path);

    public List<SyncPath> TakeNewDirectories()
    {
        lock (_lock)
        {
            List<SyncPath> taken = [.. _newDirectories];
            _newDirectories.Clear();
            return taken;
        }
    }

    /// <summary>Returns false, under the lock, if the file's other names were already examined in this state.</summary>
    public bool TryBeginLinkCheck(IndexRow row)
    {
        const int MaxRemembered = 4096;
        if (_checkedLinks.Count >= MaxRemembered)
            _checkedLinks.Clear();
        return _checkedLinks.Add((row.FileId, row.Stat));
    }

    /// <summary>Returns a warning the first time, and null after that.</summary>
    public SyncProblem? Once(SyncProblem? warning)
    {
        lock (_lock)
            return warning is not null && _reported.Add(warning.Message) ? warning : null;
    }

    /// <summary>Closes the replica in the background, and returns the exception to throw.</summary>
    public Exception Fail(Exception error)
    {
        lock (_lock)
        {
            if (_failure is null && error is IndexException { IsDamage: true })
                _storage.MarkDamaged();
            var failure = error as HoldfastException ?? Translate(Root.Name, error);
            _failure ??= failure;
            _ = _closed.Value;
            return failure;
        }
    }

    public ValueTask DisposeAsync() => new(_closed.Value);

    private static bool IsStorageError(Exception error) =>
        error is IndexException or IOException or UnauthorizedAccessException;

    private static HoldfastException Translate(string root, Exception error) =>
        error
            is IndexException { IsFull: true }
                or Protection.Scanning.LinuxError { Number: Errno.NoSpace or Errno.QuotaExceeded }
            ? EndpointErrors.NoSpace(root)
            : EndpointErrors.IndexFailed(root, error.Message.TrimEnd('.'), error);

    private async Task CloseAsync()
    {
        await Calls.CloseAsync();
        _watcher?.Dispose();
        _storage.Dispose();
        _superseded.Dispose();
    }

    private sealed record Publication(IndexState State)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
