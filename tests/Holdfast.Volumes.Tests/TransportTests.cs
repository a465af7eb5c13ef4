using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Volumes.Transport;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class TransportTests
{
    [Fact]
    public async Task Both_ends_can_send_more_than_the_socket_holds_at_the_same_time()
    {
        await using var sockets = new Sockets();
        var (client, server) = await ConnectTlsAsync(sockets, trustsServer: true);
        var (up, down) = (new byte[5_000_001], new byte[3_000_003]);
        new Random(1).NextBytes(up);
        new Random(2).NextBytes(down);

        var received = await Task.WhenAll(TransferAsync(client, server, up), TransferAsync(server, client, down))
            .WaitAsync(Wait.Limit);

        Assert.True(up.AsSpan().SequenceEqual(received[0]));
        Assert.True(down.AsSpan().SequenceEqual(received[1]));
    }

    [Fact]
    public async Task An_untrusted_server_is_reported_as_an_authentication_failure()
    {
        await using var sockets = new Sockets();

        await Assert.ThrowsAsync<AuthenticationException>(() => ConnectTlsAsync(sockets, trustsServer: false));
    }

    [Fact]
    public async Task Disposing_a_stream_ends_its_waiting_read_and_write()
    {
        await using var sockets = new Sockets();
        var read = sockets.Client.ReadAsync(new byte[1]).AsTask();
        var write = sockets.Client.WriteAsync(new byte[16 << 20]).AsTask();

        await sockets.Client.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => read.WaitAsync(Wait.Limit));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => write.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task A_cancelled_read_loses_no_data()
    {
        await using var sockets = new Sockets();
        using var cancellation = new CancellationTokenSource();
        var read = sockets.Server.ReadAsync(new byte[1], cancellation.Token).AsTask();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read.WaitAsync(Wait.Limit));
        Assert.Equal([7], await TransferAsync(sockets.Client, sockets.Server, [7]).WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task Blocked_work_never_occupies_all_threads_of_the_poller()
    {
        await using var sockets = new Sockets();
        var release = new TaskCompletionSource();
        var kept = 0;
        try
        {
            // Without the test's synchronization context, a read continues on the poller's thread.
            for (var i = 0; i < 40; i++)
                kept += await Task.Run(ReceiveAndBlockAsync).WaitAsync(Wait.Limit) ? 1 : 0;
        }
        finally
        {
            release.SetResult();
        }

        Assert.InRange(kept, 1, 8);

        async Task<bool> ReceiveAndBlockAsync()
        {
            var isKept = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = KeepAfterReadAsync();
            await sockets.Client.WriteAsync(new byte[1]);
            return await isKept.Task;

            async Task KeepAfterReadAsync()
            {
                await sockets.Server.ReadExactlyAsync(new byte[1]);
                isKept.SetResult(SocketPoller.TryKeep(release.Task.Wait));
            }
        }
    }

    [RootFact]
    public async Task A_write_that_blocks_in_the_server_does_not_delay_other_requests_of_its_node()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1);
        await lab.RunAsync("touch a/slow; echo text >a/other");
        var (blocked, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        _ = lab.AfterNextChange(() =>
        {
            blocked.SetResult();
            release.Task.Wait();
        });
        var write = lab.RunAsync("echo data >>a/slow");
        try
        {
            await Wait.UntilAsync(() => blocked.Task.IsCompleted, "the write");

            Assert.Equal("text", await lab.RunAsync("cat a/other").WaitAsync(Wait.Limit));
        }
        finally
        {
            release.SetResult();
            await write;
        }
    }

    private static async Task<byte[]> TransferAsync(Stream from, Stream to, byte[] data)
    {
        var received = new byte[data.Length];
        var reading = to.ReadExactlyAsync(received);
        await from.WriteAsync(data);
        await from.FlushAsync();
        await reading;
        return received;
    }

    private static async Task<(Stream Client, Stream Server)> ConnectTlsAsync(Sockets sockets, bool trustsServer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.MaxValue
        );
        var client = new SslStream(new BatchingStream(sockets.Client), false, (_, _, _, _) => trustsServer);
        var server = new SslStream(new BatchingStream(sockets.Server));
        var accepting = server.AuthenticateAsServerAsync(certificate);
        await client.AuthenticateAsClientAsync("test").WaitAsync(Wait.Limit);
        await accepting.WaitAsync(Wait.Limit);
        return (client, server);
    }

    private sealed class Sockets : IAsyncDisposable
    {
        // An abstract address, which leaves no file.
        public Sockets() => (Client, Server) = UnixSockets.Pair($"\0holdfast-test-{Guid.NewGuid():N}");

        public Stream Client { get; }

        public Stream Server { get; }

        public async ValueTask DisposeAsync()
        {
            await Client.DisposeAsync();
            await Server.DisposeAsync();
        }
    }
}
