using System.Net.Sockets;
using Holdfast.Blocks.Devices;

namespace Holdfast.Blocks.Nbd;

/// <summary>
/// Serves one disk on a Unix socket as the default export: read-only with block status if it is an
/// <see cref="ISparseImage"/>, otherwise writable. The socket's directory is the only access control.
/// </summary>
public sealed class NbdServer : IAsyncDisposable
{
    internal const int SocketBufferBytes = 2 << 20;

    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _stopping = new();
    private readonly IBlockDevice _device;
    private readonly Task _accepting;

    /// <summary>Starts to listen. The caller still owns the device.</summary>
    public NbdServer(string path, IBlockDevice device)
    {
        (Path, _device) = (path, device);
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        _listener.Listen();
        _accepting = AcceptAsync();
    }

    public string Path { get; }

    /// <summary>Closes every connection and waits for the requests in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptAsync(_stopping.Token);
                connections.RemoveAll(task => task.IsCompleted);
                connections.Add(Task.Run(() => ServeAsync(socket)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.SendBufferSize = SocketBufferBytes;
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var connection = new NbdServerConnection(stream, _device);
        await connection.RunAsync(_stopping.Token);
    }
}
