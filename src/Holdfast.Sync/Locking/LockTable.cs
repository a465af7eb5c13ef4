using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>The coordinator's decisions, without I/O. Times are durations since the table was created.</summary>
internal sealed class LockTable(IEnumerable<string> endpoints, TimeSpan expiry, Action<string, LockMessage> send)
{
    private readonly LockSet _locks = new();
    private readonly Dictionary<string, Member> _members = endpoints.ToDictionary(
        name => name,
        _ => new Member(),
        StringComparer.Ordinal
    );

    public IReadOnlyCollection<FileLock> Locks => _locks.All;

    /// <summary>Gets the endpoints that a change must reach before its lock is released.</summary>
    public IEnumerable<string> LiveEndpoints => _members.Where(pair => !pair.Value.IsExpired).Select(pair => pair.Key);

    public bool HasReported(string endpoint) => _members[endpoint].HasReported;

    public void Receive(string endpoint, LockMessage message, TimeSpan now)
    {
        var member = _members[endpoint];
        (member.LastHeard, member.IsExpired) = (now, false);
        switch (message.Kind)
        {
            case MessageKind.Report:
                Reconnect(endpoint, member);
                break;
            case MessageKind.Pong when !member.HasReported:
                send(endpoint, new(MessageKind.Hello));
                break;
            case MessageKind.Acquire when message.ToLock(endpoint) is { } wanted:
                Acquire(wanted);
                break;
            case MessageKind.Claim when message.ToLock(endpoint) is { } held:
                Put(held);
                break;
            case MessageKind.Remembered when message.ToLock(message.Endpoint) is { } remembered:
                Adopt(endpoint, remembered);
                break;
            case MessageKind.Writer when _locks.Find(message.Id) is { } known && known.Endpoint == endpoint:
                _locks.Put(known with { User = message.User, ProcessId = message.ProcessId });
                break;
        }
    }

    /// <summary>Pings every endpoint, and releases the locks of those that have been silent for too long.</summary>
    public void Tick(TimeSpan now)
    {
        foreach (var (name, member) in _members)
        {
            send(name, new(MessageKind.Ping));
            if (member.IsExpired || now - member.LastHeard < expiry)
                continue;
            (member.IsExpired, member.HasReported) = (true, false);
            foreach (var held in HeldBy(name))
                Remove(held, MessageKind.Released);
        }
    }

    /// <summary>Releases a lock whose change has arrived, unless its file has been opened again.</summary>
    public void Release(long id)
    {
        if (_locks.Find(id) is { State: LockState.Syncing } held)
            Remove(held, MessageKind.Released);
    }

    public int Break(SyncPath path)
    {
        var locks = _locks.At(path);
        foreach (var held in locks)
            Remove(held, MessageKind.Broken);
        return locks.Length;
    }

    private FileLock[] HeldBy(string endpoint) => [.. _locks.All.Where(held => held.Endpoint == endpoint)];

    // The claims that follow reopen what is still open. A restarted guard has forgotten the files that were closed, so
    // the rest must wait for its changes to arrive.
    private void Reconnect(string endpoint, Member member)
    {
        member.HasReported = true;
        foreach (var held in HeldBy(endpoint))
            _locks.Put(held with { State = LockState.Syncing });
        foreach (var held in _locks.All.Where(held => held.Endpoint != endpoint))
            send(endpoint, LockMessage.Of(MessageKind.Locked, held));
    }

    private void Acquire(FileLock wanted)
    {
        var isTaken = _locks.At(wanted.Path).Any(held => held.Endpoint != wanted.Endpoint);
        if (!isTaken)
            Put(wanted);
        send(wanted.Endpoint, new(isTaken ? MessageKind.Denied : MessageKind.Granted, wanted.Id));
    }

    // After a failover, the other endpoints speak for a holder until it reports or expires.
    private void Adopt(string reporter, FileLock remembered)
    {
        if (_locks.Find(remembered.Id) is not null)
            return;
        if (_members.GetValueOrDefault(remembered.Endpoint) is { HasReported: false, IsExpired: false })
            Put(remembered);
        else
            send(reporter, new(MessageKind.Released, remembered.Id));
    }

    private void Put(FileLock held)
    {
        if (_locks.Find(held.Id) is { } known)
        {
            if (known.Endpoint == held.Endpoint)
                _locks.Put(known with { State = held.State });
            return;
        }

        var replaced = Array.Find(_locks.At(held.Path), other => other.Endpoint == held.Endpoint);
        if (!_locks.Put(held))
            return;
        foreach (var name in _members.Keys.Where(name => name != held.Endpoint))
            send(name, LockMessage.Of(MessageKind.Locked, held));
        if (replaced is not null)
            Remove(replaced, MessageKind.Released);
    }

    private void Remove(FileLock held, MessageKind kind)
    {
        _locks.Remove(held.Id);
        foreach (var name in _members.Keys)
            send(name, new(kind, held.Id));
    }

    private sealed class Member
    {
        public TimeSpan LastHeard { get; set; }

        public bool HasReported { get; set; }

        public bool IsExpired { get; set; }
    }
}
