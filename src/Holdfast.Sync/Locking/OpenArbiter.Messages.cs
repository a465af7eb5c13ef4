namespace Holdfast.Sync.Locking;

// The endpoint's half of the protocol.
internal sealed partial class OpenArbiter
{
    private readonly Dictionary<long, LocalLock> _byId = [];
    private TimeSpan _lastHeard;
    private bool _hasReported;

    private bool IsConnected =>
        _hasReported && Now - _lastHeard < _options.Timing.PingInterval + _options.Timing.AnswerTimeout;

    public void Receive(LockMessage message)
    {
        // What happened while the coordinator was silent has not been sent.
        var mustReport = message.Kind == MessageKind.Hello || !IsConnected;
        (_lastHeard, _hasReported) = (Now, true);
        if (mustReport)
            Report();

        var held = _byId.GetValueOrDefault(message.Id);
        switch (message.Kind)
        {
            case MessageKind.Ping:
                _send(new(MessageKind.Pong));
                break;
            case MessageKind.Granted when held is { State: LocalState.Requested }:
                Grant(held);
                break;
            case MessageKind.Denied when held is { State: LocalState.Requested }:
                Deny(held);
                break;
            case MessageKind.Locked when message.ToLock(message.Endpoint) is { } remote:
                _remote.Put(remote);
                break;
            case MessageKind.Released or MessageKind.Broken:
                _remote.Remove(message.Id);
                if (held is { State: LocalState.Closed })
                    Remove(held);
                else if (held is { State: LocalState.Open } && message.Kind == MessageKind.Broken)
                    held.State = LocalState.Broken;
                break;
        }
    }

    private void Send(LocalLock held, MessageKind kind)
    {
        if (IsConnected)
            _send(held.ToMessage(kind));
    }

    private void Report()
    {
        _send(new(MessageKind.Report));
        foreach (var remote in _remote.All)
            _send(LockMessage.Of(MessageKind.Remembered, remote));
        foreach (var held in _local.Values.Where(held => held.State != LocalState.Broken))
            Send(held, held.State == LocalState.Requested ? MessageKind.Acquire : MessageKind.Claim);
    }

    private void Grant(LocalLock held)
    {
        held.State = LocalState.Open;
        held.Waiting.ForEach(file => Admit(held, file, isOwn: false));
        held.Waiting.Clear();
    }

    private void Deny(LocalLock held)
    {
        Remove(held);
        held.Waiting.ForEach(file => _refusals.Refuse(held.Description.Path, file, Now));
        held.Files.ForEach(file => _refusals.Observe(held.Description.Path, file, Now));
    }

    // Work goes on without a coordinator. Later opens do not wait, and the next report claims them all.
    private void GiveUpWaiting()
    {
        _hasReported = false;
        foreach (var held in _local.Values.Where(held => held.State == LocalState.Requested))
            Grant(held);
    }

    private void ExpireIfAlone()
    {
        if (Now - _lastHeard < _options.Timing.Expiry)
            return;
        _remote.Clear();
        foreach (var held in _local.Values.Where(held => held.State == LocalState.Closed).ToArray())
            Remove(held);
    }
}
