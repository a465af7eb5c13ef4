using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>Freezes and thaws a guest's file systems through its qemu-guest-agent, whose replies are not trusted.</summary>
internal sealed class GuestAgentClient(GuestFiles files, TimeProvider time)
{
    private const byte Delimiter = 0xFF;
    private const int MaxReplyBytes = 4096;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(10);

    /// <summary>Runs an action while the guest is frozen, or else without a freeze.</summary>
    /// <returns>Why the guest was not frozen throughout; null if it was.</returns>
    public async Task<string?> WhileFrozenAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        string? problem;
        long? thawed = null;
        try
        {
            problem = await FreezeAsync(cancellationToken);
            await action();
        }
        finally
        {
            if (File.Exists(files.FrozenMarker))
                thawed = await ThawAsync();
        }

        return problem ?? (thawed > 0 ? null : "the guest agent did not confirm that the freeze had lasted");
    }

    /// <summary>Returns how many file systems were thawed. The marker stays unless the guest agent answers.</summary>
    public async Task<long?> ThawAsync()
    {
        using var limit = new CancellationTokenSource(CommandLimit, time);
        try
        {
            // The command is sent without waiting, so that an agent that is still freezing finds it next.
            await using var channel = await ConnectAsync(limit.Token);
            var id = await SendSyncAsync(channel, limit.Token);
            await SendAsync(channel, "guest-fsfreeze-thaw", limit.Token);
            await ReadSyncAsync(channel, id, limit.Token);
            var thawed = await ReadNumberAsync(channel, limit.Token);
            File.Delete(files.FrozenMarker);
            return thawed;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return null;
        }
    }

    private static async Task<int> SendSyncAsync(NetworkStream channel, CancellationToken token)
    {
        var id = RandomNumberGenerator.GetInt32(1 << 20, int.MaxValue);
        var command = $$$"""{"execute":"guest-sync-delimited","arguments":{"id":{{{id}}}}}""";
        await channel.WriteAsync((byte[])[Delimiter, .. Encoding.ASCII.GetBytes(command + "\n")], token);
        return id;
    }

    private static ValueTask SendAsync(NetworkStream channel, string command, CancellationToken token) =>
        channel.WriteAsync(Encoding.ASCII.GetBytes($$"""{"execute":"{{command}}"}""" + "\n"), token);

    // The channel may still hold replies to earlier clients.
    private static async Task ReadSyncAsync(NetworkStream channel, int id, CancellationToken token)
    {
        while (await ReadNumberAsync(channel, token) != id)
            token.ThrowIfCancellationRequested();
    }

    /// <summary>Reads one reply; null if it is an error or anything else but a number.</summary>
    private static async Task<long?> ReadNumberAsync(NetworkStream channel, CancellationToken token)
    {
        var (line, length) = (new byte[MaxReplyBytes], 0);
        while (true)
        {
            await channel.ReadExactlyAsync(line.AsMemory(length, 1), token);
            if (line[length] == '\n')
                break;
            length = line[length] == Delimiter ? 0 : length + 1;
            if (length == line.Length)
                throw new IOException("its reply is too long");
        }

        try
        {
            using var reply = JsonDocument.Parse(line.AsMemory(0, length));
            return reply.RootElement.TryGetProperty("return", out var value) && value.TryGetInt64(out var number)
                ? number
                : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private async Task<string?> FreezeAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AnswerLimit, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // A freeze is sent only to an agent that answers. Otherwise it would run whenever that agent starts.
            await using var channel = await ConnectAsync(limit.Token);
            await ReadSyncAsync(channel, await SendSyncAsync(channel, limit.Token), limit.Token);
            timeout.CancelAfter(CommandLimit);
            await File.WriteAllBytesAsync(files.FrozenMarker, [], limit.Token);
            await SendAsync(channel, "guest-fsfreeze-freeze", limit.Token);
            return await ReadNumberAsync(channel, limit.Token) > 0 ? null : "the guest agent froze no file system";
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return "the guest agent did not answer";
        }
    }

    private Task<NetworkStream> ConnectAsync(CancellationToken token) =>
        UnixSockets.ConnectAsync(files.GuestAgent, token);
}
