using System.Net.Sockets;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Http;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Notify;
using Holdfast.Store;

namespace Holdfast.Agent.Syncs;

/// <summary>The agent's end of the link to one worker. Only the worker's account can connect.</summary>
internal sealed class WorkerSocket : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Lock _gate = new();
    private readonly Dictionary<long, TaskCompletionSource<SyncReply?>> _pending = [];
    private readonly RecurringSignal _changed;
    private readonly bool _isRoot;
    private SyncChannel? _channel;
    private SyncMessage? _report;
    private SyncMessage? _previousReport;
    private byte[]? _config;
    private long _lastRequest;
    private bool _isDisposed;

    /// <param name="owner">The worker's account; null for the agent's own.</param>
    /// <param name="changed">Set when the worker connects, reports or disconnects.</param>
    public WorkerSocket(string path, Account? owner, RecurringSignal changed)
    {
        (_changed, _isRoot) = (changed, owner is { IsRoot: true });
        try
        {
            File.Delete(path);
            _listener.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            if (Environment.IsPrivilegedProcess)
                owner?.Give(path);
            _listener.Listen(); // Last, so that nobody connects before the mode is set.
        }
        catch
        {
            _listener.Dispose();
            throw;
        }

        _ = AcceptAsync();
    }

    /// <summary>Gets the latest report, and whether the worker that sent it is still connected.</summary>
    public (SyncMessage? Report, bool IsCurrent) Latest
    {
        get
        {
            lock (_gate)
                return (_report ?? _previousReport, _report is not null);
        }
    }

    /// <summary>Gets whether it has stopped accepting connections, and must be replaced.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Sends a configuration, unless the connected worker has it.</summary>
    /// <param name="create">Builds it from that worker's latest report.</param>
    public void Configure(Func<SyncMessage?, SyncMessage> create)
    {
        lock (_gate)
        {
            if (_channel is null)
                return;
            var frame = SyncChannel.Encode(create(_report));
            if (!frame.AsSpan().SequenceEqual(_config))
                _channel.Send(_config = frame);
        }
    }

    /// <summary>Returns null if no worker is connected, or if it disconnects before it answers.</summary>
    /// <exception cref="HoldfastException">The worker's error.</exception>
    public async Task<SyncReply?> RequestAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<SyncReply?>(TaskCreationOptions.RunContinuationsAsynchronously);
        long id;
        lock (_gate)
        {
            if (_channel is null || _config is null)
                return null;
            _pending[id = ++_lastRequest] = answer;
            _channel.Send(SyncChannel.Encode(new() { Request = request with { Id = id } }));
        }

        try
        {
            var reply = await answer.Task.WaitAsync(cancellationToken);
            return reply?.Problem is { } problem ? throw ApiProblems.ToException(problem) : reply;
        }
        finally
        {
            lock (_gate)
                _pending.Remove(id);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            (_isDisposed, IsBroken) = (true, true);
            _channel?.Dispose();
        }

        _listener.Dispose();
    }

    // One connection at a time: a worker's successor starts only after it has exited.
    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                using var channel = new SyncChannel(await _listener.AcceptAsync());
                while (await channel.ReceiveAsync(CancellationToken.None) is { } message && Take(channel, message))
                {
                    if (message.WriterQuery is { } query)
                        await AnswerAsync(channel, query);
                    else
                        _changed.Set();
                }

                Disconnect();
            }
        }
        catch (Exception) when (!IsBroken)
        {
            IsBroken = true;
            Disconnect();
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The host disposed it. A signal would make a host that cannot start its worker retry without a pause.
        }
    }

    // Another account must not learn what other processes have open.
    private async Task AnswerAsync(SyncChannel channel, WriterQuery query)
    {
        var writer = _isRoot ? await Task.Run(() => FileWriter.Find(query.Device, query.Inode)) : null;
        channel.Send(SyncChannel.Encode(new() { WriterQuery = query with { Writer = writer } }));
    }

    private bool Take(SyncChannel channel, SyncMessage message)
    {
        lock (_gate)
        {
            // Not before the first message, which tells a worker that survived the last agent from a new one.
            _channel = channel;
            if (message.SessionReport is not null || message.EndpointReport is not null)
                _report = message;
            else if (message.Reply is { } reply)
                _pending.GetValueOrDefault(reply.Id)?.TrySetResult(reply);
            return !_isDisposed;
        }
    }

    private void Disconnect()
    {
        lock (_gate)
        {
            (_previousReport, _report, _channel, _config) = (_report ?? _previousReport, null, null, null);
            foreach (var answer in _pending.Values)
                answer.TrySetResult(null);
        }

        _changed.Set();
    }
}
