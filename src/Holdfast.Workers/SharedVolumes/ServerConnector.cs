using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Volumes;
using Holdfast.Volumes.Transport;

namespace Holdfast.Workers.SharedVolumes;

/// <summary>Connects a mount to the attached node: through a Unix socket if that is this node, or else by TLS.</summary>
internal sealed class ServerConnector(VolumeWorker worker, VolumeConfig config) : IVolumeConnector
{
    private static readonly TimeSpan AttemptLimit = TimeSpan.FromSeconds(3);

    // I/O is paused until a new server listens, so a refused connection is retried at once for a while.
    private static readonly TimeSpan QuickRetries = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QuickRetryPause = TimeSpan.FromMilliseconds(10);

    private volatile VolumeConfig _config = config;
    private string? _warned;

    public VolumeConfig Config
    {
        get => _config;
        set => _config = value;
    }

    public async Task<Stream> ConnectAsync(CancellationToken cancellation)
    {
        for (var begun = worker.Time.GetTimestamp(); ; await Task.Delay(QuickRetryPause, worker.Time, cancellation))
        {
            var current = Config;
            if (current.Server is not { } server)
                throw new IOException("no node has the volume attached");
            using var limit = new CancellationTokenSource(AttemptLimit, worker.Time);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
            try
            {
                var stream = await OpenAsync(current, server, attempt.Token);
                _warned = null;
                return stream;
            }
            catch (SocketException) when (worker.Time.GetElapsedTime(begun) < QuickRetries) { }
            catch (Exception error)
                when (error is SocketException or IOException or AuthenticationException
                    || (error is OperationCanceledException && !cancellation.IsCancellationRequested)
                )
            {
                var why = error is OperationCanceledException ? "no answer; check the firewall" : error.Message;
                var problem = $"cannot connect to {server.Node} on port {current.Port}: {why}";
                if (problem != _warned)
                    worker.Warn(_warned = problem);
                throw new IOException(problem, error);
            }
        }
    }

    private async Task<Stream> OpenAsync(VolumeConfig current, VolumePeer server, CancellationToken cancellationToken)
    {
        var isLocal = server.Node == current.Node;

        // Without a zero linger time, the kernel would go on sending a killed mount's writes after its lease.
        var socket = isLocal
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, LingerState = new(true, 0) };
        Stream? stream = null;
        try
        {
            EndPoint endPoint = isLocal
                ? new UnixDomainSocketEndPoint(worker.Files.Socket)
                : new DnsEndPoint(server.Address, current.Port);

            // SocketStream needs a synchronous connect. Disposing the socket ends it.
            await Task.Run(() => socket.Connect(endPoint), cancellationToken).WaitAsync(cancellationToken);
            stream = new SocketStream(socket);
            if (!isLocal)
            {
                var tls = worker.TlsOf(current);
                stream = await tls.ConnectAsync(new BatchingStream(stream), server.Fingerprints, cancellationToken);
            }

            await new VolumeHello(worker.Files.Volume, server.Epoch, current.Node, worker.Epoch).SendAsync(
                stream,
                cancellationToken
            );
            return stream;
        }
        catch
        {
            stream?.Dispose();
            socket.Dispose();
            throw;
        }
    }
}
