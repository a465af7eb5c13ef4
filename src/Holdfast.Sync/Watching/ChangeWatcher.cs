using System.ComponentModel;
using Holdfast.Linux.Notify;

namespace Holdfast.Sync.Watching;

/// <summary>Watches a tree with fanotify, inotify or polling. Each change is returned once. Thread-safe.</summary>
/// <remarks>The first result is a rescan. A call that returns a rescan may first walk all directories.</remarks>
public sealed class ChangeWatcher : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly WakeUp _wakeUp = new();
    private readonly ChangeTracker _tracker;
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly Thread _thread;
    private TaskCompletionSource _due = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile WatchMethod _method;
    private bool _disposed;

    private ChangeWatcher(string root, WatcherOptions options)
    {
        (_tracker, _time, _start) = (new(root, options), options.Time, options.Time.GetTimestamp());
        _method = _tracker.Method;
        _thread = new(Run) { IsBackground = true, Name = "Change watcher" };
        _thread.Start();
    }

    /// <summary>Gets how the root is watched. It is final only after the first result.</summary>
    // A copy, because the lock is held while all directories are walked.
    public WatchMethod Method => _method;

    private TimeSpan Now => _time.GetElapsedTime(_start);

    /// <summary>Starts watching. The root may be missing.</summary>
    public static ChangeWatcher Start(string root, WatcherOptions? options = null) =>
        new(Path.GetFullPath(root), options ?? new());

    /// <summary>Waits until <see cref="Take"/> has something to return.</summary>
    public Task WaitAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _due).Task.WaitAsync(cancellationToken);

    /// <summary>Returns the changes that are due. A file that is still being written is held back.</summary>
    public ChangeSet Take() => Collect(drain: false);

    /// <summary>Returns every change that was made before the call, and every polled subtree.</summary>
    public ChangeSet Drain() => Collect(drain: true);

    public void Dispose()
    {
        lock (_lock)
        {
            if (_disposed)
                return;
            _disposed = true;
            _due.TrySetCanceled();
            _wakeUp.Set();
        }

        _thread.Join();
        _tracker.Dispose();
        _wakeUp.Dispose();
    }

    private ChangeSet Collect(bool drain)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            Update(check: drain, forcePoll: drain);
            var notifier = _tracker.Notifier;
            var changes = _tracker.Take(Now, drain ? TimeSpan.MaxValue : Now);
            _method = _tracker.Method;
            if (_due.Task.IsCompleted)
                Volatile.Write(ref _due, new(TaskCreationOptions.RunContinuationsAsynchronously));
            if (_tracker.NextDue != TimeSpan.MaxValue || notifier != _tracker.Notifier)
                _wakeUp.Set();
            return changes;
        }
    }

    private void Update(bool check, bool forcePoll)
    {
        try
        {
            _tracker.ReadEvents(Now);
            if (check)
                _tracker.Check(Now, forcePoll);
        }
        catch (Exception error) when (error is Win32Exception or IOException)
        {
            _tracker.Gap(error.Message);
        }
    }

    private void Run()
    {
        var nextCheck = TimeSpan.Zero;
        while (true)
        {
            int descriptor;
            TimeSpan wakeAt;
            lock (_lock)
            {
                if (_disposed)
                    return;

                var check = Now >= nextCheck;
                Update(check, forcePoll: false);
                if (check)
                    nextCheck = Now + CheckInterval;
                if (_tracker.NextDue <= Now)
                    _due.TrySetResult();
                wakeAt = _due.Task.IsCompleted || nextCheck < _tracker.NextDue ? nextCheck : _tracker.NextDue;
                descriptor = _tracker.Notifier?.Descriptor ?? -1;
            }

            _wakeUp.Wait(descriptor, wakeAt - Now);
        }
    }
}
