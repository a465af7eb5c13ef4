using System.Net.Sockets;

namespace Holdfast.Linux.Network;

/// <summary>Finds out whether a TCP port accepts connections.</summary>
public static class TcpProbe
{
    /// <summary>Connects and disconnects. After the limit, the result is <see cref="SocketError.TimedOut"/>.</summary>
    public static async Task<SocketError> ConnectAsync(
        string host,
        int port,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(host, port, either.Token);
            return SocketError.Success;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return SocketError.TimedOut;
        }
    }
}
