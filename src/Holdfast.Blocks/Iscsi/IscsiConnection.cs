using System.Net;
using System.Net.Sockets;
using Holdfast.Blocks.Iscsi.Login;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi;

/// <summary>One TCP connection, and with it one session. A single thread owns all of its state.</summary>
internal sealed class IscsiConnection
{
    private static readonly TimeSpan TimeoutCheckInterval = TimeSpan.FromSeconds(1);

    private readonly IscsiServer _server;
    private readonly Socket _socket;
    private readonly CommandWindow _window = new();
    private readonly PduReader _reader;
    private readonly PduWriter _writer;
    private readonly LoginNegotiation _login;
    private readonly long _acceptedAt;
    private IscsiSession? _session;
    private long _receivedAt;
    private bool _hasPinged;
    private volatile bool _isClosed;

    public IscsiConnection(IscsiServer server, Socket socket)
    {
        (_server, _socket) = (server, socket);
        (_reader, _writer, _login) = (new(socket), new(socket, _window), new(server.Options));
        _acceptedAt = _receivedAt = server.Time.GetTimestamp();
    }

    /// <summary>Gets or sets the nexus, once a normal session has authenticated. The server's lock guards it.</summary>
    public Nexus? Nexus { get; set; }

    public bool IsClosed => _isClosed;

    /// <summary>Serves the connection, and returns once its last command has left the disk.</summary>
    public void Run()
    {
        CompletionQueue? completions = null;
        try
        {
            _socket.NoDelay = true;
            _socket.SendTimeout = (int)_server.Options.IdleTimeout.TotalMilliseconds;
            Serve(completions = new());
        }
        catch (Exception error) when (error is IscsiProtocolException or LoginRefusedException)
        {
            _server.Warn($"The connection from {Describe()} was closed because {error.Message}.");
        }
        catch (SocketException)
        {
            // The initiator has gone, or accepts no data.
        }
        catch (Exception error)
        {
            _server.Warn($"The connection from {Describe()} was closed after an internal error: {error}");
        }
        finally
        {
            Close();
            if (Nexus is { } nexus)
                _ = _server.Target.DetachAsync(nexus);
            completions?.Dispose();
        }
    }

    /// <summary>Ends the connection from any thread.</summary>
    public void Close()
    {
        _isClosed = true;
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It has ended already.
        }
    }

    private void Serve(CompletionQueue completions)
    {
        while (!_isClosed && _session is not { HasLoggedOut: true })
        {
            if (completions.Wait(_socket, TimeoutCheckInterval))
            {
                if (!_reader.Receive())
                    return;
                (_receivedAt, _hasPinged) = (_server.Time.GetTimestamp(), false);
            }

            completions.RunReady();
            while (_reader.TryRead(out var pdu))
            {
                if (_session is null)
                    LogIn(pdu, completions);
                else
                    _session.Handle(pdu);
            }

            _session?.StartQueuedTasks();
            CheckTimeouts();
            _writer.Flush();
        }
    }

    private void CheckTimeouts()
    {
        var options = _server.Options;
        if (_session is null)
        {
            if (_server.Time.GetElapsedTime(_acceptedAt) > options.LoginTimeout)
                throw new IscsiProtocolException("its login took too long");
            return;
        }

        // Input may have arrived while this thread was sending or the process was suspended.
        var silence = _server.Time.GetElapsedTime(_receivedAt);
        if (silence > options.IdleTimeout && _hasPinged && _socket.Available == 0)
            throw new IscsiProtocolException("it stopped responding");
        if (silence > options.PingInterval && !_hasPinged)
        {
            _hasPinged = true;
            _session.Ping();
        }
    }

    private void LogIn(Pdu request, CompletionQueue completions)
    {
        if (request.Opcode != Opcode.LoginRequest || _login.IsComplete)
            throw new IscsiProtocolException("it sent a request before the end of its login");

        _window.StartAt(request.CmdSN);
        var header = request.Header.ToArray();
        LoginReply reply;
        try
        {
            reply = _login.Step(request);
        }
        catch (LoginRefusedException refusal)
        {
            SendLoginResponse(header, new(0, []), refusal.Status);
            throw;
        }

        if (!_login.IsComplete)
        {
            SendLoginResponse(header, reply, LoginStatus.Success);
            return;
        }

        var attached = _login.IsDiscovery ? Task.CompletedTask : _server.AttachAsync(this, _login.InitiatorPort!);
        completions.After(attached, () => EnterFullFeaturePhase(header, reply, completions));
    }

    private void EnterFullFeaturePhase(byte[] request, LoginReply reply, CompletionQueue completions)
    {
        request.Set16(14, _server.NextSessionHandle());
        SendLoginResponse(request, reply, LoginStatus.Success);

        var parameters = _login.Parameters;
        _reader.EnterFullFeaturePhase(parameters.HeaderDigest, parameters.DataDigest);
        _writer.EnterFullFeaturePhase(parameters.HeaderDigest, parameters.DataDigest);
        var discovery = new Discovery(_server.Options.TargetName, _server.Portals, (IPEndPoint)_socket.LocalEndPoint!);
        _session = new(_server.Target, Nexus, parameters, discovery, _window, _writer, completions);
    }

    private void SendLoginResponse(byte[] request, LoginReply reply, LoginStatus status)
    {
        var header = _writer.Begin(Opcode.LoginResponse, reply.Flags, request.Get32(16));
        request.AsSpan(8, 8).CopyTo(header[8..]); // ISID and TSIH
        header.Set16(36, (int)status);
        _writer.End(reply.Text);
        _writer.Flush();
    }

    // An accepted socket knows its peer without a system call, also after a reset.
    private string Describe() =>
        _login.InitiatorPort is { } port ? $"{_socket.RemoteEndPoint} ({port})" : $"{_socket.RemoteEndPoint}";
}
