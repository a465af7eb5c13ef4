using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Workers.Jobs;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Workers.Tests.Syncs;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class EndpointListenerTests : IDisposable
{
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(2));
    private readonly FakeTimeProvider _time = new();
    private readonly Latest<SessionConfig> _config = new();
    private readonly PinnedTls _endpoint = new();
    private readonly EndpointListener _listener;

    public EndpointListenerTests()
    {
        Pin(_endpoint.Fingerprint);
        _listener = new(_config, _time);
        _ = _listener.RunAsync(_stop.Token);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _listener.Dispose();
        _endpoint.Dispose();
        _stop.Dispose();
    }

    [Fact]
    public async Task An_unknown_certificate_is_never_admitted_and_times_out()
    {
        using var stranger = new PinnedTls();
        var taken = _listener.TakeAsync("branch", _stop.Token);
        await using var refused = await DialAsync(stranger);

        var closed = IsClosedAsync(refused);
        while (!closed.IsCompleted)
        {
            await Task.WhenAny(closed, Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System));
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.True(await closed);
        Assert.False(taken.IsCompleted);
    }

    [Fact]
    public async Task A_client_with_an_empty_hello_is_disconnected()
    {
        await using var client = await ConnectAsync();

        await client.WriteAsync(Convert.FromHexString("160303000401000000"));

        Assert.True(await IsClosedAsync(client));
    }

    [Fact]
    public async Task An_endpoint_refuses_a_session_with_another_certificate() =>
        await Assert.ThrowsAsync<AuthenticationException>(async () =>
            await _endpoint.ConnectAsync(await ConnectAsync(), _endpoint.Fingerprint, _stop.Token)
        );

    [Fact]
    public async Task A_connection_is_closed_when_its_endpoint_moves_and_an_early_successor_is_admitted()
    {
        using var successor = new PinnedTls();
        await using var first = await DialAsync(_endpoint);
        await using var firstTaken = await _listener.TakeAsync("branch", _stop.Token);
        await using var second = await DialAsync(successor);

        Pin(null);
        Assert.True(await IsClosedAsync(firstTaken));
        Pin(successor.Fingerprint);

        await using var secondTaken = await _listener.TakeAsync("branch", _stop.Token);
        await second.WriteAsync(new byte[1], _stop.Token);
        Assert.False(await IsClosedAsync(secondTaken));
    }

    [Fact]
    public async Task Idle_clients_are_limited_and_cannot_lock_an_endpoint_out()
    {
        List<Stream> idle = [];
        try
        {
            while (idle.Count < EndpointListener.MaxHandshakes)
                idle.Add(await ConnectAsync());

            await using var dialed = await DialAsync(_endpoint);
            await using var taken = await _listener.TakeAsync("branch", _stop.Token);

            Assert.True(await IsClosedAsync(idle[0]));
        }
        finally
        {
            idle.ForEach(stream => stream.Dispose());
        }
    }

    private void Pin(string? fingerprint) =>
        _config.Set(
            new(
                "docs",
                new SyncSpec { Mode = SyncMode.Mirror, Endpoints = [] },
                "127.0.0.1",
                1,
                [new("branch", "a", fingerprint, null)]
            )
        );

    private async Task<Stream> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, _listener.Port, _stop.Token);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private async Task<Stream> DialAsync(PinnedTls tls) =>
        await tls.ConnectAsync(await ConnectAsync(), _listener.Fingerprint, _stop.Token);

    private async Task<bool> IsClosedAsync(Stream stream)
    {
        try
        {
            return await stream.ReadAsync(new byte[1], _stop.Token) == 0;
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            return true;
        }
    }
}
