using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>Keeps a session connected to the current server, until it is disposed.</summary>
internal sealed class ClientConnection : IAsyncDisposable
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan GoodbyeTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IVolumeConnector _connector;
    private readonly CallQueue _calls;
    private readonly DelegationClient _delegations;
    private readonly VolumeClientOptions _options;
    private readonly Task _running;
    private volatile CancellationTokenSource _attempt = new();
    private volatile bool _isLeaving;
    private Hello _hello = new(Guid.NewGuid(), 0);
    private Welcome? _lastWelcome;
    private long _lastHeard;

    public ClientConnection(
        IVolumeConnector connector,
        CallQueue calls,
        DelegationClient delegations,
        VolumeClientOptions options
    )
    {
        (_connector, _calls, _delegations, _options) = (connector, calls, delegations, options);
        Hear();
        _running = Task.WhenAll(Task.Run(RunAsync), WatchAsync());
    }

    /// <summary>Gets why the client is not online, if it is not.</summary>
    public string Reason { get; private set; } = "Connecting to the server.";

    /// <summary>Gets a task that completes with the reason when the session has ended. No other one is started.</summary>
    public Task<string> SessionLost => _lost.Task;

    /// <inheritdoc cref="VolumeServerOptions.FenceRevision"/>
    public long FenceRevision { get; private set; }

    /// <summary>Gets whether several pings are unanswered.</summary>
    public bool IsStalled => _options.Time.GetElapsedTime(Volatile.Read(ref _lastHeard)) > StallTime;

    public void Reconnect() => _ = _attempt.CancelAsync();

    /// <summary>Ends the session, so that the next server does not wait for it and its locks are free.</summary>
    /// <param name="waitForSync">Whether unsynced writes wait for a server as long as any I/O.</param>
    public async Task LeaveAsync(bool waitForSync)
    {
        if (_calls.WithState(state => state.Unsynced.Bytes) > 0)
        {
            var synced = _calls.SubmitAsync(new(new(Operation.Checkpoint)));
            await Task.WhenAny(synced, Delay(waitForSync ? Timeout.InfiniteTimeSpan : GoodbyeTimeout, _stopping.Token));
        }

        // The server closes the connection instead of a reply. The next attempt finds that the session has ended.
        _isLeaving = true;
        if (_lastWelcome is not null)
            await Task.WhenAny(_calls.SubmitAsync(new(new(Operation.Goodbye))), Delay(GoodbyeTimeout, _stopping.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        LoseSession("The volume was unmounted.");
    }

    private Task Delay(TimeSpan time, CancellationToken cancellation) => Task.Delay(time, _options.Time, cancellation);

    private void Hear() => Volatile.Write(ref _lastHeard, _options.Time.GetTimestamp());

    private async Task RunAsync()
    {
        var retry = FirstRetry;
        while (!_stopping.IsCancellationRequested && !SessionLost.IsCompleted)
        {
            Hear();
            var attempt = _attempt = new();
            using var stop = _stopping.Token.Register(attempt.Cancel);
            try
            {
                await ServeAsync(attempt.Token);
            }
            catch (Exception error)
            {
                Reason = attempt.IsCancellationRequested ? "The server has moved or does not answer." : error.Message;
            }

            var wasOnline = _calls.State == VolumeClientState.Online;
            _delegations.OnDisconnected();
            _calls.Detach();
            if (wasOnline && !_isLeaving)
                _options.Log($"The connection to the server was lost. {Reason}");
            if (!wasOnline)
                await Task.WhenAny(Delay(retry, attempt.Token));
            retry = wasOnline ? FirstRetry : TimeSpan.FromTicks(Math.Min((retry * 1.25).Ticks, LongestRetry.Ticks));
        }
    }

    private async Task ServeAsync(CancellationToken cancellation)
    {
        var stream = await _connector.ConnectAsync(cancellation);
        await using var link = new FrameLink<Reply, Request>(stream);
        using var abort = cancellation.Register(link.Abort);
        await Handshake.SendAsync(stream, _hello, cancellation);
        var welcome = await Handshake.ReceiveAsync<Welcome>(stream, cancellation);
        if (!Accept(welcome))
            return;

        Reason = "The server waits for the other nodes to reclaim their locks.";
        _calls.Attach(link, welcome);
        while (true)
        {
            Hear();
            var (reply, length) = await link.ReceiveAsync();
            if (reply.Id == Recall.ReplyId)
            {
                var name = new byte[length];
                await link.ReceivePayloadAsync(name);
                _ = _delegations.AnswerAsync(Recall.Of(reply, name));
                continue;
            }

            if (_calls.Find(reply.Id) is { } call)
            {
                var result = length <= call.Result.Length ? call.Result[..length] : new byte[length];
                await link.ReceivePayloadAsync(result);
                call.Result = result;
            }
            else if (length > 0)
            {
                throw new InvalidDataException("The server sent data that was not requested.");
            }
            else if (reply.Id == 0)
            {
                FenceRevision = Math.Max(FenceRevision, reply.Sequence);
            }
            else if (_calls.IsResume(reply.Id))
            {
                _delegations.OnResumed(grantsDelegations: reply.Count != 0);
            }

            _calls.Complete(reply);
            _delegations.Trim();
        }
    }

    private bool Accept(Welcome welcome)
    {
        // A server that was replaced knows neither the current sessions nor the current data.
        if (welcome.Epoch < _lastWelcome?.Epoch)
            throw new InvalidDataException("The server has an older state of the volume.");
        switch (welcome.Admission)
        {
            case Admission.Accepted or Admission.AcceptedForReplay:
                (_lastWelcome, _hello) = (welcome, _hello with { IsResuming = 1 });
                return true;
            case Admission.NotMember when _hello.IsResuming == 0:
                Reason = "The server does not list this node's lease.";
                return false;
            case Admission.NotMember:
                LoseSession("This node's lease has ended.");
                return false;
            case Admission.SessionEnded:
                LoseSession("The server has ended this node's session.");
                return false;
            case Admission.Replaced:
                LoseSession("This node has mounted the volume again.");
                return false;
            default:
                throw new InvalidDataException("The volume is mounted on as many nodes as it allows.");
        }
    }

    private void LoseSession(string reason)
    {
        var isNews = !_isLeaving && _calls.State != VolumeClientState.Unavailable;
        Reason = reason;
        if (_calls.LoseSession() is > 0 and var files)
            _options.Log($"{reason} Unsynced writes to {files} file(s) may be lost.");
        else if (isNews)
            _options.Log($"{reason} Its locks were released.");
        _lost.TrySetResult(reason);
    }

    private async Task WatchAsync()
    {
        var (pinged, state) = (_options.Time.GetTimestamp(), VolumeClientState.Connecting);
        var pingInterval = TimeSpan.FromTicks(Math.Min(TimeSpan.TicksPerSecond, _options.SilenceTimeout.Ticks / 4));
        while (!_stopping.IsCancellationRequested)
        {
            var asleep = _options.Time.GetTimestamp();
            await Task.WhenAny(Delay(WatchInterval, _stopping.Token));

            // After a suspension of the node, TCP could back off for several more seconds.
            var wasSuspended = _options.Time.GetElapsedTime(asleep) > StallTime;
            if (
                !_calls.WithdrawExpired()
                || wasSuspended
                || _options.Time.GetElapsedTime(Volatile.Read(ref _lastHeard)) > _options.SilenceTimeout
            )
                Reconnect();
            if (_options.Time.GetElapsedTime(pinged) >= pingInterval)
            {
                _calls.Post(new(Operation.Ping));
                pinged = _options.Time.GetTimestamp();
            }

            var before = state;
            state = _calls.State;
            if (state != before && state != VolumeClientState.Connecting && !_isLeaving)
                _options.Log(
                    state == VolumeClientState.Online ? "The volume is online." : $"I/O fails with EIO. {Reason}"
                );
        }
    }
}
