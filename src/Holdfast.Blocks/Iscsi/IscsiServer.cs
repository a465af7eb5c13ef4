using System.Net;
using System.Net.Sockets;
using Holdfast.Blocks.Scsi;
using Holdfast.Linux.Network;

namespace Holdfast.Blocks.Iscsi;

/// <summary>Serves one SCSI target over iSCSI. The README in this folder states its invariants.</summary>
public sealed class IscsiServer : IAsyncDisposable
{
    private const int MaxWarningsPerMinute = 20;

    private readonly Lock _lock = new();
    private readonly List<IscsiConnection> _connections = [];
    private readonly List<Socket> _listeners;
    private readonly Action<string> _warn;
    private readonly Task _accepting;
    private volatile bool _isStopping;
    private uint _sessionCount;
    private (long Since, int Count) _warnings;

    /// <param name="warn">Receives refused logins and protocol errors.</param>
    /// <exception cref="HoldfastException"><c>iscsi.listen-failed</c>.</exception>
    public IscsiServer(ScsiTarget target, IscsiOptions options, TimeProvider time, Action<string> warn)
    {
        (Target, Options, Time, _warn) = (target, options, time, warn);
        _listeners = Listen(options.Portals);
        Portals = [.. _listeners.Select(listener => (IPEndPoint)listener.LocalEndPoint!)];
        _accepting = Task.WhenAll(_listeners.Select(AcceptAsync));
    }

    public IReadOnlyList<IPEndPoint> Portals { get; }

    internal ScsiTarget Target { get; }

    internal IscsiOptions Options { get; }

    internal TimeProvider Time { get; }

    /// <summary>Closes all connections. Commands that are still running get no response.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        _listeners.ForEach(listener => listener.Dispose());
        await _accepting;
        lock (_lock)
            _connections.ForEach(connection => connection.Close());
    }

    /// <summary>Starts a session, which replaces that of the same initiator port (RFC 7143, 6.3.5).</summary>
    internal Task AttachAsync(IscsiConnection connection, string port)
    {
        lock (_lock)
        {
            foreach (var previous in _connections.Where(other => other.Nexus?.Port == port))
                previous.Close();
            connection.Nexus = new(port);
            return Target.AttachAsync(connection.Nexus);
        }
    }

    internal int NextSessionHandle() => (int)(Interlocked.Increment(ref _sessionCount) % ushort.MaxValue) + 1;

    internal void Warn(string message)
    {
        int count;
        lock (_lock)
        {
            if (Time.GetElapsedTime(_warnings.Since) > TimeSpan.FromMinutes(1))
                _warnings = (Time.GetTimestamp(), 0);
            count = ++_warnings.Count;
        }

        if (count <= MaxWarningsPerMinute && !_isStopping)
            _warn(count < MaxWarningsPerMinute ? message : $"{message} More warnings are suppressed for a minute.");
    }

    private static List<Socket> Listen(IReadOnlyList<IPEndPoint> portals)
    {
        List<Socket> listeners = [];
        foreach (var portal in portals)
        {
            try
            {
                listeners.Add(new(portal.AddressFamily, SocketType.Stream, ProtocolType.Tcp));
                listeners[^1].Bind(portal);
                listeners[^1].Listen();
            }
            catch (SocketException error)
            {
                listeners.ForEach(listener => listener.Dispose());
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "iscsi.listen-failed",
                    $"Cannot listen on {portal}: {error.Message}.",
                    "Choose an address of this machine and a free port.",
                    error
                );
            }
        }

        return listeners;
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!_isStopping)
        {
            try
            {
                Admit(await listener.AcceptAsync());
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                if (_isStopping)
                    return;
                Warn($"A connection could not be accepted: {error.Message}.");
                await Task.Delay(TimeSpan.FromMilliseconds(100), Time);
            }
        }
    }

    private void Admit(Socket socket)
    {
        if (
            Options.IsPrivate
            && !LoopbackPeer.IsRootOrSelf((IPEndPoint)socket.RemoteEndPoint!, (IPEndPoint)socket.LocalEndPoint!)
        )
        {
            Warn($"The connection from {socket.RemoteEndPoint} was refused: other accounts need CHAP or --no-auth.");
            socket.Dispose();
            return;
        }

        var connection = new IscsiConnection(this, socket);
        if (!TryAdd(connection))
        {
            Warn($"The connection from {socket.RemoteEndPoint} exceeds the limit of {Options.MaxConnections}.");
            socket.Dispose();
            return;
        }

        new Thread(Run) { IsBackground = true, Name = "iSCSI" }.Start();

        void Run()
        {
            connection.Run();
            lock (_lock)
                _connections.Remove(connection);
            socket.Dispose();
        }
    }

    private bool TryAdd(IscsiConnection connection)
    {
        lock (_lock)
        {
            // A closed session counts until its commands have ended, because they hold buffers.
            if (_connections.Count(other => other.Nexus is not null || !other.IsClosed) >= Options.MaxConnections)
            {
                // Connections that never log in must not keep initiators out.
                if (_connections.Find(other => other is { Nexus: null, IsClosed: false }) is not { } oldest)
                    return false;
                oldest.Close();
            }

            _connections.Add(connection);
            return true;
        }
    }
}
