using System.Net;
using System.Net.Sockets;

namespace Holdfast.Reliability.Tests.Campaigns;

/// <summary>Relays one program's requests to a vault server, and stops before a chosen write or deletion.</summary>
internal sealed class StepProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly int _serverPort;
    private volatile Countdown _countdown = new(int.MaxValue);

    public StepProxy(int serverPort)
    {
        _serverPort = serverPort;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Url(string vault) => $"rest:http://{_listener.LocalEndpoint}/{vault}/";

    /// <summary>Lets new connections make that many changes. Completes when they try another.</summary>
    public Task StopAfter(int changes) => (_countdown = new(changes)).Stopped.Task;

    public void Dispose() => _listener.Dispose();

    // Ends with an exception when the listener is disposed.
    private async Task AcceptAsync()
    {
        while (true)
            _ = RelayAsync(await _listener.AcceptTcpClientAsync(), _countdown);
    }

    private async Task RelayAsync(TcpClient accepted, Countdown countdown)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _serverPort);
        await Task.WhenAny(
            ForwardRequestsAsync(client.GetStream(), server.GetStream(), countdown),
            server.GetStream().CopyToAsync(client.GetStream())
        );
    }

    private static async Task ForwardRequestsAsync(NetworkStream client, NetworkStream server, Countdown countdown)
    {
        var buffer = new byte[64 << 10];
        while (await client.ReadAsync(buffer) is > 0 and var length)
        {
            // Clients do not pipeline, so a request begins a read.
            var piece = buffer.AsMemory(0, length);
            if ((piece.Span.StartsWith("POST /"u8) || piece.Span.StartsWith("DELETE /"u8)) && !countdown.TryTake())
                return;
            await server.WriteAsync(piece);
        }
    }

    private sealed class Countdown(int changes)
    {
        public TaskCompletionSource Stopped { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool TryTake()
        {
            if (Interlocked.Decrement(ref changes) >= 0)
                return true;
            Stopped.TrySetResult();
            return false;
        }
    }
}
