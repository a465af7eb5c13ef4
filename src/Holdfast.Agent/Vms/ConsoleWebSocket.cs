using System.Net.WebSockets;
using Holdfast.Contracts.Vms;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Holdfast.Agent.Vms;

/// <summary>Carries a guest's console over the WebSocket of a request.</summary>
internal static class ConsoleWebSocket
{
    // A client that has vanished must not keep the serial port, whose unread output slows the guest down.
    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PingLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(2);

    /// <summary>Adds WebSockets to one handler, so that an agent without consoles never loads them.</summary>
    public static RequestDelegate Require(RequestDelegate handle, ILoggerFactory loggers) =>
        http =>
            new WebSocketMiddleware(
                inner => inner.WebSockets.IsWebSocketRequest ? handle(inner) : throw NotWebSocket(),
                Options.Create(new WebSocketOptions { KeepAliveInterval = PingInterval, KeepAliveTimeout = PingLimit }),
                loggers
            ).Invoke(http);

    /// <summary>Accepts the WebSocket, and returns when the client or the guest has gone.</summary>
    public static async Task RelayAsync(HttpContext http, Stream guest, TimeProvider time)
    {
        var protocol = http.WebSockets.WebSocketRequestedProtocols.FirstOrDefault(one =>
            one == VmApi.WebSocketProtocol
        );
        using var socket = await http.WebSockets.AcceptWebSocketAsync(protocol);
        await using var client = WebSocketStream.Create(socket, WebSocketMessageType.Binary);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        var (input, output) = (client.CopyToAsync(guest, ended.Token), guest.CopyToAsync(client, ended.Token));
        await Task.WhenAny(input, output);
        await guest.DisposeAsync();
        await Task.WhenAny(CloseAsync(), Task.Delay(CloseLimit, time, ended.Token));
        await ended.CancelAsync();
        await Task.WhenAny(Task.WhenAll(input, output));

        async Task CloseAsync()
        {
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, ended.Token);
            await input;
        }
    }

    private static HoldfastException NotWebSocket() =>
        new(
            ErrorKind.Invalid,
            "request.invalid",
            "This route opens a WebSocket, but the request is not a WebSocket handshake.",
            "Use a WebSocket client. A reverse proxy must pass the Upgrade header on."
        );
}
