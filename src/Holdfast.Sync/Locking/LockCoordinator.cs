using System.Threading.Channels;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Arbitrates the file locks of one sync. It stores nothing: the endpoints report their locks.</summary>
public sealed class LockCoordinator : IDisposable
{
    private static readonly TimeSpan FirstRecheck = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LongestRecheck = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Connection> _connections = new(StringComparer.Ordinal);
    private readonly Channel<bool> _closed = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly LockTable _table;
    private readonly TimeProvider _time;
    private readonly Action<string>? _warn;
    private readonly long _start;
    private readonly ITimer _timer;

    /// <param name="endpoints">The names of all endpoints, connected or not.</param>
    public LockCoordinator(IEnumerable<string> endpoints, TimeProvider time, Action<string>? warn = null)
        : this(endpoints, time, warn, new()) { }

    internal LockCoordinator(IEnumerable<string> endpoints, TimeProvider time, Action<string>? warn, LockTiming timing)
    {
        (_time, _warn, _start) = (time, warn, time.GetTimestamp());
        _table = new(endpoints, timing.Expiry, Send);
        _timer = time.CreateTimer(_ => Tick(), null, timing.PingInterval, timing.PingInterval);
        _ = ReleaseArrivedAsync(_stop.Token);
    }

    /// <summary>Returns the endpoint for the session to use. It takes part from its open until its disposal.</summary>
    public ISyncEndpoint Attach(string name, ISyncEndpoint endpoint, ILockPeer peer) =>
        new LockingEndpoint(name, endpoint, token => ServeAsync(name, endpoint, peer, token));

    /// <summary>Whether an endpoint is connected and enforces locks in its whole tree.</summary>
    public bool IsEnforcing(string endpoint)
    {
        lock (_lock)
            return _connections.GetValueOrDefault(endpoint) is { HasReported: true } && _table.HasReported(endpoint);
    }

    /// <summary>Lists the locks in path order.</summary>
    public IReadOnlyList<FileLock> List()
    {
        lock (_lock)
            return [.. _table.Locks.OrderBy(held => held.Path).ThenBy(held => held.Endpoint, StringComparer.Ordinal)];
    }

    /// <summary>Removes the locks on a path and returns their number. Their holders can go on writing.</summary>
    public int Break(SyncPath path)
    {
        lock (_lock)
            return _table.Break(path);
    }

    public void Dispose()
    {
        _timer.Dispose();
        if (_closed.Writer.TryComplete())
            _stop.Cancel();
        _stop.Dispose();
    }

    /// <summary>Runs one exchange. Returns false if the endpoint has no locking.</summary>
    private async Task<bool> ServeAsync(
        string name,
        ISyncEndpoint endpoint,
        ILockPeer peer,
        CancellationToken cancellationToken
    )
    {
        var connection = new Connection(endpoint);
        connection.Outgoing.Add(new LockMessage(MessageKind.Hello).Encode());
        lock (_lock)
            _connections[name] = connection;
        try
        {
            var outgoing = connection.Outgoing.ReadAllAsync(cancellationToken);
            await foreach (var frame in peer.ExchangeAsync(outgoing, cancellationToken))
            {
                if (LockMessage.Decode(frame.Span) is { } message)
                    Receive(name, connection, message);
            }
        }
        catch (HoldfastException error) when (error.Code == LockErrors.NotEnabled().Code)
        {
            _warn?.Invoke($"Endpoint '{name}' syncs without locks. {error.Message} {error.Hint}");
            return false;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The session reconnects and reports why it waits.
        }
        finally
        {
            connection.Outgoing.End();
            lock (_lock)
            {
                if (_connections.GetValueOrDefault(name) == connection)
                    _connections.Remove(name);
            }
        }

        return true;
    }

    private void Receive(string name, Connection connection, LockMessage message)
    {
        lock (_lock)
        {
            if (_connections.GetValueOrDefault(name) != connection)
                return;
            connection.HasReported |= message.Kind == MessageKind.Report;
            _table.Receive(name, message, _time.GetElapsedTime(_start));
        }

        if (message.IsClosed || message.Kind == MessageKind.Report)
            _closed.Writer.TryWrite(true);
    }

    private void Send(string name, LockMessage message) =>
        _connections.GetValueOrDefault(name)?.Outgoing.Add(message.Encode());

    private void Tick()
    {
        lock (_lock)
            _table.Tick(_time.GetElapsedTime(_start));
    }

    private async Task ReleaseArrivedAsync(CancellationToken cancellationToken)
    {
        var check = new ArrivalCheck(_time);
        var delay = FirstRecheck;
        while (!cancellationToken.IsCancellationRequested)
        {
            delay = _closed.Reader.TryRead(out _) ? FirstRecheck : delay + (delay / 2);
            if (delay > LongestRecheck)
                delay = LongestRecheck;

            FileLock[] syncing;
            Dictionary<string, ISyncEndpoint?> endpoints;
            lock (_lock)
            {
                syncing = [.. _table.Locks.Where(held => held.State == LockState.Syncing)];
                endpoints = _table.LiveEndpoints.ToDictionary(
                    name => name,
                    name => _connections.GetValueOrDefault(name)?.Endpoint,
                    StringComparer.Ordinal
                );
            }

            var arrived = await check.FindArrivedAsync(syncing, endpoints, cancellationToken);
            lock (_lock)
                arrived.ForEach(_table.Release);

            if (syncing.Length == 0)
                await _closed.Reader.WaitToReadAsync(cancellationToken);
            else
                await Task.Delay(delay, _time, cancellationToken);
        }
    }

    private sealed class Connection(ISyncEndpoint endpoint)
    {
        public ISyncEndpoint Endpoint => endpoint;

        public FrameQueue Outgoing { get; } = new();

        public bool HasReported { get; set; }
    }
}
