using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Linux.Mounts;
using Holdfast.Volumes;
using Holdfast.Volumes.Transport;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>Serves an attached disk to the mounts that the cluster store lists.</summary>
internal sealed class ServerWorker(VolumeWorker worker, Task<VolumeServer> started, VolumeConfig config)
{
    private const int MostHandshakes = 128;
    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(5);

    private volatile VolumeConfig _config = config;
    private int _handshakes;

    public static async Task RunAsync(VolumeWorker worker, CancellationToken stop)
    {
        if (MountTable.At(worker.Directory) is null)
            throw Failure($"No disk is mounted on {worker.Directory}.");

        // An older configuration may lack a mount, which would then lose its locks.
        var config = await worker.WaitForConfigAsync(one => one.Server?.Epoch == worker.Epoch, stop);
        using var local = ListenLocally(worker.Files.Socket);
        using var remote = config.CertificateFile is null ? null : Listen(config.Port);

        // I/O is paused, so the handshakes run while the server reads its state.
        var options = new VolumeServerOptions(MembersOf(config), worker.Log)
        {
            Time = worker.Time,
            FenceRevision = config.FenceRevision,
            HasFormat3 = config.RecordFormat >= 3,
        };
        var started = Task.Run(() => VolumeServer.Start(worker.Directory, options), CancellationToken.None);
        var host = new ServerWorker(worker, started, config);
        var serving = TaskRace.RunAsync(
            [
                .. new[] { remote?.Server, local }.OfType<Socket>().Select(host.Accepting),
                host.FollowMembersAsync,
                host.WatchDiskAsync,
            ],
            stop
        );
        await using var server = await started;
        worker.MarkReady(VolumeFiles.Server);
        worker.Log($"Serving {worker.Files.Volume} at epoch {worker.Epoch}.");
        try
        {
            await serving;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested) { }

        await server.StopAsync();
        worker.Log("Stopped.");
    }

    private static List<VolumeMember> MembersOf(VolumeConfig config) =>
        [.. config.Mounts.Select(mount => new VolumeMember(mount.Node, mount.Epoch))];

    private static Socket ListenLocally(string path)
    {
        File.Delete(path);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(path));
        socket.Listen();
        return socket;
    }

    private static TcpListener Listen(int port)
    {
        var listener = TcpListener.Create(port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException error)
        {
            listener.Dispose();
            throw Failure($"TCP port {port} cannot be used: {error.Message}. Free it, or change the volume's port.");
        }
    }

    private static HoldfastException Failure(string message) =>
        new(ErrorKind.Unavailable, "volume.server-failed", message);

    private async Task WatchDiskAsync(CancellationToken cancellationToken)
    {
        var error = await (await started).Failed.WaitAsync(cancellationToken);
        throw Failure($"The disk failed: {error.Message}");
    }

    private async Task FollowMembersAsync(CancellationToken cancellationToken)
    {
        var server = await started;
        await foreach (var next in worker.FollowConfigAsync(cancellationToken))
        {
            await server.SetMembersAsync(MembersOf(next), next.FenceRevision);
            _config = next;
            if (next.RecordFormat >= 3)
                await server.EnableFormat3Async();
        }
    }

    private Func<CancellationToken, Task> Accepting(Socket listener) =>
        async cancellationToken =>
        {
            while (true)
            {
                var socket = await listener.AcceptAsync(cancellationToken);
                _ = Task.Run(() => ServeAsync(socket), CancellationToken.None);
            }
        };

    private async Task ServeAsync(Socket socket)
    {
        var stream = Stream.Null;
        VolumeHello hello;
        try
        {
            if (Interlocked.Increment(ref _handshakes) > MostHandshakes)
                throw new IOException("Too many clients are connecting.");
            stream = new SocketStream(socket);
            using var limit = new CancellationTokenSource(HandshakeLimit, worker.Time);
            string? fingerprint = null;
            if (socket.AddressFamily != AddressFamily.Unix)
            {
                socket.NoDelay = true;
                var tls = await worker.TlsOf(_config).AcceptAsync(new BatchingStream(stream), limit.Token);
                (stream, fingerprint) = (tls, PinnedTls.FingerprintOf(tls.RemoteCertificate!));
            }

            hello = await VolumeHello.ReadAsync(stream, limit.Token);
            var refusal = hello.WhyRefused(worker.Files.Volume, worker.Epoch, _config, fingerprint);
            await VolumeHello.ReplyAsync(stream, refusal, limit.Token);
            if (refusal is not null)
                throw new IOException(refusal);
        }
        catch (Exception error)
        {
            // A mount logs why it was refused. Strangers must not be able to fill this log.
            if (error is not (IOException or SocketException or AuthenticationException or OperationCanceledException))
                worker.Warn($"A connection failed: {error.Message}");
            await stream.DisposeAsync();
            socket.Dispose();
            return;
        }
        finally
        {
            Interlocked.Decrement(ref _handshakes);
        }

        await (await started).ServeAsync(stream, new(hello.Node, hello.MountEpoch));
    }
}
