using System.Globalization;
using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Decides each open at one endpoint, and follows files until their writers leave. One thread.</summary>
internal sealed partial class OpenArbiter : IDisposable
{
    private static readonly TimeSpan ShortestProbe = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestProbe = TimeSpan.FromMilliseconds(500);

    private readonly int _maxLocks = (int)Math.Min(10_000, OpenGate.MaxDescriptors / 4);
    private readonly Dictionary<SyncPath, LocalLock> _local = [];
    private readonly LockSet _remote = new();
    private readonly OpenGate _gate;
    private readonly GuardOptions _options;
    private readonly Action<LockMessage> _send;
    private readonly Refusals _refusals;
    private readonly long _start;
    private TimeSpan _nextProbe;
    private bool _hasWarned;

    public OpenArbiter(OpenGate gate, GuardOptions options, Action<LockMessage> send)
    {
        (_gate, _options, _send, _start) = (gate, options, send, options.Time.GetTimestamp());
        _refusals = new(gate, options.Timing, Claim);
    }

    private TimeSpan Now => _options.Time.GetElapsedTime(_start);

    /// <summary>Takes over an open, and answers it now or within the time limits.</summary>
    public void Decide(OpenedFile file)
    {
        if (!file.HasWriters() || PathOf(file) is not { } path)
        {
            _gate.Allow(file);
            file.Dispose();
            return;
        }

        // The guard and the endpoint only read. They never wait, but they do reveal writers.
        var isOwn = file.ProcessId == Environment.ProcessId || file.ProcessId == _options.EndpointProcessId;
        var held = _local.GetValueOrDefault(path);
        if (held is null or { State: LocalState.Closed })
        {
            if (IsLockedElsewhere(path))
            {
                Refuse(path, file, isOwn);
                return;
            }

            // A new file does not wait: unpacking an archive would take a round trip for each.
            held = Add(path, isOwn ? 0 : file.ProcessId);
            if (held is not null && IsConnected && !file.IsEmpty)
                held.State = LocalState.Requested;
            Admit(held, file, isOwn);
            if (held is not null)
                Send(held, held.State == LocalState.Requested ? MessageKind.Acquire : MessageKind.Claim);
        }
        else
            Admit(held, file, isOwn);
    }

    /// <summary>Does what is due, and returns how long nothing more is.</summary>
    public TimeSpan Tick()
    {
        if (!_refusals.IsEmpty)
            _refusals.Tick(Now, path => IsLockedElsewhere(path) && !IsWritable(path)).ForEach(Decide);
        if (Now >= _nextProbe)
        {
            _nextProbe = Now + LongestProbe;
            ExpireIfAlone();
            foreach (var held in _local.Values.Where(held => held.State != LocalState.Closed).ToArray())
                Probe(held);
            if (_nextProbe < Now + ShortestProbe)
                _nextProbe = Now + ShortestProbe;
        }

        return _refusals.IsEmpty ? _nextProbe - Now : Refusals.TickInterval;
    }

    public void Dispose()
    {
        _refusals.Dispose();
        foreach (var file in _local.Values.SelectMany(held => held.Files.Concat(held.Waiting)))
            file.Dispose();
    }

    private bool IsLockedElsewhere(SyncPath path) => _remote.At(path).Length > 0;

    private bool IsWritable(SyncPath path) =>
        _local.GetValueOrDefault(path)?.State is LocalState.Open or LocalState.Broken;

    private SyncPath? PathOf(OpenedFile file)
    {
        using var root = OpenDirectory.Open(_options.Root);
        return
            root is not null
            && file.PathBeneath(root) is { } bytes
            && SyncPath.TryCreate(bytes, out var path)
            && _options.IsExcluded?.Invoke(path, false) != true
            ? path
            : null;
    }

    private void Refuse(SyncPath path, OpenedFile file, bool isOwn)
    {
        if (isOwn)
        {
            _gate.Allow(file);
            _refusals.Observe(path, file, Now);
        }
        else
            _refusals.Refuse(path, file, Now);
    }

    private void Admit(LocalLock? held, OpenedFile file, bool isOwn)
    {
        if (held is { State: LocalState.Requested } && !isOwn)
        {
            held.Waiting.Add(file);
            return;
        }

        _gate.Allow(file);
        if (held is null)
            file.Dispose();
        else
            held.Track(file);
    }

    /// <summary>Takes over a file that already has a writer, and locks its path whatever the others hold.</summary>
    private void Claim(SyncPath path, OpenedFile file)
    {
        if (_local.GetValueOrDefault(path) is { State: not LocalState.Closed } held)
            held.Track(file);
        else if (Add(path, 0) is { } added)
        {
            added.Track(file);
            Send(added, MessageKind.Claim);
        }
        else
            file.Dispose();
    }

    private LocalLock? Add(SyncPath path, int processId)
    {
        if (_local.TryGetValue(path, out var closed))
            Remove(closed);
        if (_local.Count >= _maxLocks)
        {
            if (!_hasWarned)
                _send(new(MessageKind.Warning) { Text = $"{_maxLocks} files are locked; further ones are not." });
            _hasWarned = true;
            return null;
        }

        var user = processId > 0 ? FileWriter.UserIdOf(processId)?.ToString(CultureInfo.InvariantCulture) : null;
        var since = _options.Time.GetUtcNow();
        var description = new FileLock("", path, user, processId > 0 ? processId : null, since, LockState.Open)
        {
            Id = Random.Shared.NextInt64(),
        };
        if (_nextProbe > Now + ShortestProbe)
            _nextProbe = Now + ShortestProbe;
        return _byId[description.Id] = _local[path] = new(description, Now) { State = LocalState.Open };
    }

    private void Remove(LocalLock held)
    {
        _local.Remove(held.Description.Path);
        _byId.Remove(held.Description.Id);
    }

    // A close event comes before the kernel stops counting the writer, and none comes for a file that has left the
    // tree. So files are probed instead, less often the longer they stay open.
    private void Probe(LocalLock held)
    {
        var age = Now - held.Created;
        if (held.State == LocalState.Requested && age >= _options.Timing.AnswerTimeout)
            GiveUpWaiting();

        if (held.State != LocalState.Requested && Now >= held.NextProbe)
        {
            held.NextProbe = Now + (age / 10 < LongestProbe ? age / 10 : LongestProbe);
            foreach (var file in held.Files.ToArray())
                Probe(held, file);

            if (held is { Files.Count: 0, State: LocalState.Broken })
                Remove(held);
            else if (held.Files.Count == 0)
            {
                held.State = LocalState.Closed;
                Send(held, MessageKind.Claim);
            }
        }

        if (held.NextProbe < _nextProbe)
            _nextProbe = held.NextProbe;
    }

    private void Probe(LocalLock held, OpenedFile file)
    {
        if (!file.HasWriters())
        {
            held.Files.Remove(file);
            file.Dispose();
        }
        else if (held.State == LocalState.Open && PathOf(file) is { } path && path != held.Description.Path)
        {
            // It was renamed. Both names stay locked, because a program that saves by renaming returns to the first.
            if (_local.GetValueOrDefault(path)?.Tracks(file) != true && file.Duplicate() is { } duplicate)
                Claim(path, duplicate);
        }
    }
}
