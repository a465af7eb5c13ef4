using System.Collections.Concurrent;
using System.ComponentModel;
using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;
using Holdfast.Sync.Watching;

namespace Holdfast.Sync.Locking;

/// <summary>Enforces locks in one tree. One thread answers the kernel; another marks the directories.</summary>
internal sealed class LockGuard : IDisposable
{
    private const int OpensPerRound = 64;

    private readonly ConcurrentQueue<LockMessage> _inbox = new();
    private readonly ConcurrentQueue<SyncPath> _unsearched = new();
    private readonly CancellationTokenSource _stopMarking = new();
    private readonly GuardOptions _options;
    private readonly Action<LockMessage> _send;
    private readonly OpenGate _gate;
    private readonly WakeUp _wakeUp;
    private readonly Thread _answering;
    private readonly Thread _marking;
    private volatile bool _isMarked;
    private volatile bool _isStopping;
    private bool _hasWarned;

    /// <param name="send">Must not block.</param>
    /// <exception cref="NotSupportedException">Locking cannot work here. The message is the cause.</exception>
    public LockGuard(GuardOptions options, Action<LockMessage> send)
    {
        (_options, _send, _gate) = (options, send, OpenGateFor(options.Root));
        _wakeUp = new();
        _answering = new(Answer) { IsBackground = true, Name = "Lock guard" };
        _marking = new(Mark) { IsBackground = true, Name = "Lock marks" };
        _answering.Start();
        _marking.Start();
    }

    /// <summary>Takes a message. Until the tree is marked, the guard stays silent and the pings are repeated.</summary>
    public void Receive(LockMessage message)
    {
        if (_isStopping || (!_isMarked && message.Kind == MessageKind.Ping))
            return;
        _inbox.Enqueue(message);
        _wakeUp.Set();
    }

    public void Dispose()
    {
        _stopMarking.Cancel();
        _marking.Join();
        _isStopping = true;
        _wakeUp.Set();
        _answering.Join();
        _gate.Dispose();
        _wakeUp.Dispose();
        _stopMarking.Dispose();
    }

    private static OpenGate OpenGateFor(string root) =>
        LockSupport.FindProblem(root) is { } problem ? throw new NotSupportedException(problem) : new();

    private void Answer()
    {
        using var arbiter = new OpenArbiter(_gate, _options, _send);
        while (!_isStopping)
        {
            _options.Heartbeat?.Invoke();
            for (var left = _isMarked ? _inbox.Count : 0; left > 0 && _inbox.TryDequeue(out var message); left--)
                arbiter.Receive(message);
            for (var left = OpensPerRound; left > 0 && _gate.Read() is { } file; left--)
                arbiter.Decide(file);
            _wakeUp.Wait(_gate.Descriptor, arbiter.Tick());
        }
    }

    private void Mark()
    {
        var options = new WatcherOptions
        {
            IsExcluded = _options.IsExcluded,
            OnDirectory = MarkDirectory,
            RescanInterval = TimeSpan.FromDays(365), // Only new directories matter, and they always cause an event.
        };
        using var watcher = ChangeWatcher.Start(_options.Root, options);
        try
        {
            while (true)
            {
                watcher.WaitAsync(_stopMarking.Token).GetAwaiter().GetResult();
                watcher.Take();
                _isMarked = true;
                _wakeUp.Set();
                while (_unsearched.TryDequeue(out var directory))
                    SearchForWriters(directory);
                _stopMarking.Token.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) { }
    }

    private void MarkDirectory(SyncPath path, int descriptor)
    {
        try
        {
            _gate.Add(descriptor);
            _unsearched.Enqueue(path);
        }
        catch (Win32Exception error)
        {
            if (!_hasWarned)
                _send(new(MessageKind.Warning) { Text = $"Files in '{path}' are not locked: {error.Message}." });
            _hasWarned = true;
        }
    }

    // Finds the files that were opened before their directory was marked, by sending each through the gate.
    private void SearchForWriters(SyncPath path)
    {
        _stopMarking.Token.ThrowIfCancellationRequested();
        using var root = OpenDirectory.Open(_options.Root);
        using var directory = root?.OpenBeneath(path.Bytes, out _);
        directory?.List(EntryType.File, name =>
        {
            _stopMarking.Token.ThrowIfCancellationRequested();
            directory.Touch(name);
        });
    }
}
