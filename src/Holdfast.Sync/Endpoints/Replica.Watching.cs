using System.Collections.Concurrent;
using Holdfast.Linux.Processes;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;
using Holdfast.Sync.Versions;
using Holdfast.Sync.Watching;

namespace Holdfast.Sync.Endpoints;

internal sealed partial class Replica
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan AclInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _scanLock = new();
    private readonly ConcurrentQueue<SyncPath> _racy = new();
    private ChangeWatcher? _watcher;
    private bool _needsFullScan = true;
    private long _aclsRead;

    public WatchMethod? Detection => _watcher?.Method;

    /// <summary>Records every change that was made before the call, in the given paths or in the whole tree.</summary>
    public IndexState Refresh(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken)
    {
        if (paths is null || paths.Contains(SyncPath.Root))
            return Scan(drain: true, cancellationToken);
        return Scan(paths, [], isRequested: true, cancellationToken);
    }

    /// <summary>Has a watching replica examine the file again once its timestamp can be trusted.</summary>
    public void Recheck(SyncPath path)
    {
        if (_watcher is not null)
            _racy.Enqueue(path);
    }

    public void ResetIndex(long? epoch)
    {
        Update(
            examiner =>
            {
                examiner.Index.Reset();
                examiner.Index.Commit(durable: true);

                // No connection and no scan in progress may go on with the new replica ID.
                _failure = EndpointErrors.IndexFailed(Root.Name, "it was reset");
            },
            epoch
        );
        _ = _closed.Value;
    }

    private IndexState Scan(bool drain, CancellationToken cancellationToken)
    {
        while (!_scanLock.TryEnter(TimeSpan.FromMilliseconds(100)))
            cancellationToken.ThrowIfCancellationRequested();
        try
        {
            lock (_lock)
                UnstoredAcls.Expire();
            var changes = drain ? _watcher?.Drain() : _watcher?.Take();
            if (Interlocked.Exchange(ref _needsFullScan, false) || changes is not { RescanReason: null })
                return Scan([], [SyncPath.Root], drain, cancellationToken);

            // No event says that an unreadable or unmounted path is back.
            var unknown = drain ? Read(index => index.UnknownPaths.ToList()) : [];
            return Scan(
                changes.Paths.Select(change => change.Path).Concat(unknown),
                changes.Paths.Where(change => change.IsSubtree).Select(change => change.Path),
                drain,
                cancellationToken
            );
        }
        finally
        {
            _scanLock.Exit();
        }
    }

    private IndexState Scan(
        IEnumerable<SyncPath> paths,
        IEnumerable<SyncPath> subtrees,
        bool isRequested,
        CancellationToken cancellationToken
    )
    {
        try
        {
            Verify();
            var scanner = new Scanner(this, cancellationToken)
            {
                MayBeCached = !isRequested,
                RereadsAcls = isRequested || Time.GetElapsedTime(Volatile.Read(ref _aclsRead)) >= AclInterval,
            };
            scanner.Scan(paths, subtrees);
            if (scanner.HasRereadAcls)
                Volatile.Write(ref _aclsRead, Time.GetTimestamp());
            Verify();
            return Publish();
        }
        catch
        {
            // The events and new directories that this scan took are lost.
            Volatile.Write(ref _needsFullScan, true);
            throw;
        }
    }

    /// <summary>
    /// Throws if the root's server is silent, because a scan that hangs looks like one that finds no changes. Unlike
    /// stat, statfs is not answered from a cache. The replica stays open, since its calls may still return.
    /// </summary>
    private async Task RequireResponseAsync(CancellationToken cancellationToken)
    {
        var probe = BlockingWork.RunAsync(() =>
        {
            using var call = Calls.Enter();
            return VolumeStat.Of(Root.Directory);
        });
        try
        {
            if (!await probe.CompletesWithinAsync(ResponseTimeout, TimeProvider.System, cancellationToken))
                throw SyncErrors.RootUnavailable(Root.Name, "its file system is not responding");
        }
        catch (LinuxError error)
        {
            throw SyncErrors.RootUnavailable(Root.Name, error.Message);
        }
    }

    private void Recover()
    {
        Update(examiner => IntentJournal.Recover(this, examiner));
        Publish();
        foreach (var volume in Volumes())
            StagingArea.Clean(this, volume, atStart: true);
    }

    private List<SyncPath> Volumes() =>
        Read(index => index.Mounts.Except(index.UnknownPaths).Prepend(SyncPath.Root).ToList());

    private void RemoveExpired()
    {
        foreach (var volume in State.IsInTree ? Volumes() : [])
        {
            StagingArea.Clean(this, volume, atStart: false);
            VersionStore.RemoveExpired(Root, volume, Time.GetUtcNow(), Calls.Closing);
        }

        Update(examiner => VersionHistory.RemoveExpired(examiner.Index, Time.GetUtcNow()));
    }

    private void StartWatching()
    {
        var watcher = _watcher = ChangeWatcher.Start(
            Root.Path,
            new()
            {
                IsExcluded = (path, _) => Filter.Excludes(path),
                Warn = text => Options.OnWarning?.Invoke(new("sync.watch-degraded", text)),
                PollInterval = Options.PollInterval,
            }
        );
        StartLoop(() =>
        {
            watcher.WaitAsync(Calls.Closing).GetAwaiter().GetResult();
            Scan(drain: false, Calls.Closing);
        });

        // The open index keeps the file system busy, so a root that is gone must be noticed without any event.
        long? expired = null;
        StartLoop(() =>
        {
            Task.Delay(CheckInterval, TimeProvider.System, Calls.Closing).GetAwaiter().GetResult();
            Verify();
            List<SyncPath> racy = [];
            while (_racy.TryDequeue(out var path))
                racy.Add(path);
            if (racy.Count > 0)
                Refresh(racy, Calls.Closing);
            if (expired is { } last && Time.GetElapsedTime(last) < ExpiryInterval)
                return;
            expired = Time.GetTimestamp();
            RemoveExpired();
        });
    }

    private void StartLoop(Action step)
    {
        var call = Calls.Enter();
        _ = BlockingWork.RunAsync(() =>
        {
            using (call)
            {
                try
                {
                    while (true)
                    {
                        Calls.Closing.ThrowIfCancellationRequested();
                        step();
                    }
                }
                catch (Exception error)
                {
                    return error is OperationCanceledException ? error : Fail(error);
                }
            }
        });
    }
}
