using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Agent.Peers;

/// <summary>The accepting side of <see cref="PeerClient.UpgradeAsync"/>.</summary>
internal static class PeerUpgrade
{
    private const int ProbeSeconds = 2;
    private const int Probes = 15;

    /// <summary>
    /// Turns the request's connection into a stream that ends when the peer has gone. A peer that gave up during a
    /// stall sends nothing more, and its session would keep what it holds for good.
    /// </summary>
    public static Task<Stream> AcceptAsync(HttpContext http, IHttpUpgradeFeature upgrade)
    {
        if (http.Features.Get<IConnectionSocketFeature>()?.Socket is { ProtocolType: ProtocolType.Tcp } socket)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, ProbeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }

        http.Response.Headers.Upgrade = http.Request.Headers.Upgrade;
        return upgrade.UpgradeAsync();
    }
}
