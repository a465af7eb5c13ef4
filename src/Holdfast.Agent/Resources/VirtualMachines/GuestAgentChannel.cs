using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>A connection to a guest's qemu-guest-agent, whose replies are not trusted. qemu serves one at a time.</summary>
internal sealed class GuestAgentChannel(NetworkStream stream) : IDisposable
{
    private const byte Delimiter = 0xFF;
    private const int MaxReplyBytes = 256 << 10;

    private readonly BufferedStream _input = new(stream);

    /// <exception cref="IOException">qemu does not accept the connection.</exception>
    public static async Task<GuestAgentChannel> ConnectAsync(string socket, CancellationToken token) =>
        new(await UnixSockets.ConnectAsync(socket, token));

    /// <summary>Returns once the guest agent has answered. Unlike <c>guest-ping</c>, it adds nothing to its log.</summary>
    public async Task SyncAsync(CancellationToken token) => await ReadSyncAsync(await SendSyncAsync(token), token);

    public async Task<int> SendSyncAsync(CancellationToken token)
    {
        var id = RandomNumberGenerator.GetInt32(1 << 20, int.MaxValue);
        var command = $$$"""{"execute":"guest-sync-delimited","arguments":{"id":{{{id}}}}}""";
        await stream.WriteAsync((byte[])[Delimiter, .. Encoding.ASCII.GetBytes(command + "\n")], token);
        return id;
    }

    public ValueTask SendAsync(string command, CancellationToken token) =>
        stream.WriteAsync(Encoding.ASCII.GetBytes($$"""{"execute":"{{command}}"}""" + "\n"), token);

    // The channel may still hold replies to earlier clients.
    public async Task ReadSyncAsync(int id, CancellationToken token)
    {
        while (await ReadNumberAsync(token) != id)
            token.ThrowIfCancellationRequested();
    }

    /// <summary>Reads one reply; null if it is an error or anything else but a number.</summary>
    public async Task<long?> ReadNumberAsync(CancellationToken token) =>
        await ReadAsync(token) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt64(out var number)
            ? number
            : null;

    /// <summary>Reads one reply; null if it is an error or malformed.</summary>
    public async Task<JsonElement?> ReadAsync(CancellationToken token)
    {
        using var line = new MemoryStream();
        var next = new byte[1];
        for (var count = 0; next[0] != '\n'; count++)
        {
            if (count == MaxReplyBytes)
                throw new IOException("its reply is too long");
            await _input.ReadExactlyAsync(next, token);
            if (next[0] == Delimiter)
                line.SetLength(0);
            else
                line.WriteByte(next[0]);
        }

        try
        {
            return JsonElement.Parse(line.ToArray()).TryGetProperty("return", out var value) ? value : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    public void Dispose() => _input.Dispose();
}
