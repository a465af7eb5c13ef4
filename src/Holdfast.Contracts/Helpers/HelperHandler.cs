using System.Net.Sockets;
using System.Text.Json;

namespace Holdfast.Contracts.Helpers;

/// <summary>The helper's side of a call. <see cref="HelperCall{TRequest, TResult}.HandledBy"/> creates it.</summary>
public sealed class HelperHandler(string name, Func<JsonElement, HelperContext, CancellationToken, Task<byte[]>> handle)
{
    /// <summary>The hidden command that runs a helper.</summary>
    public const string Command = "helper";

    public string Name => name;

    /// <summary>Fetches the request from the agent, and sends its result or error.</summary>
    /// <exception cref="HoldfastException">Code <c>helper.no-request</c>.</exception>
    public async Task ServeAsync(string socketPath, TimeProvider time, CancellationToken stop)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), stop);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            throw NoRequest(socketPath, error.Message);
        }

        using var channel = new HelperChannel(socket);
        if (await channel.ReceiveAsync(stop) is not (HelperMessageKind.Request, var json))
            throw NoRequest(socketPath, "the connection was closed");
        try
        {
            var request = JsonSerializer.Deserialize(json, HelperJson.Default.HelperRequest)!;
            channel.Send(
                HelperMessageKind.Result,
                await handle(request.Body, new(channel, request.Logins, time) { Cache = request.Cache }, stop)
            );
        }
        catch (Exception error) when (error is not OperationCanceledException || !stop.IsCancellationRequested)
        {
            channel.Send(HelperMessageKind.Error, HelperError.Of(error), HelperJson.Default.HelperError);
        }
    }

    private static HoldfastException NoRequest(string socketPath, string cause) =>
        new(
            ErrorKind.Unavailable,
            "helper.no-request",
            $"No request arrived on {socketPath}: {cause}.",
            "Only the agent starts helpers."
        );
}
