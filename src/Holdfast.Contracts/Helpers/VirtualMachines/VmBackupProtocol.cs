using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Holdfast.Contracts.Helpers.VirtualMachines;

/// <summary>Reads and writes the JSON lines of a VM backup. Every failure is an <see cref="IOException"/>.</summary>
public static class VmBackupProtocol
{
    private const int MaxLineBytes = 64 << 10;

    /// <summary>Gets how often a worker sends a byte to keep its capture.</summary>
    public static TimeSpan HeartbeatInterval { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets after how long a silent worker loses its capture.</summary>
    public static TimeSpan SilenceLimit { get; } = TimeSpan.FromMinutes(1);

    public static Task WriteAsync(Stream stream, VmBackupRequest request, CancellationToken cancellationToken) =>
        WriteAsync(stream, request, VmBackupJson.Default.VmBackupRequest, cancellationToken);

    public static Task WriteAsync(Stream stream, VmBackupReply reply, CancellationToken cancellationToken) =>
        WriteAsync(stream, reply, VmBackupJson.Default.VmBackupReply, cancellationToken);

    public static Task<VmBackupRequest> ReadRequestAsync(Stream stream, CancellationToken cancellationToken) =>
        ReadAsync(stream, VmBackupJson.Default.VmBackupRequest, cancellationToken);

    public static Task<VmBackupReply> ReadReplyAsync(Stream stream, CancellationToken cancellationToken) =>
        ReadAsync(stream, VmBackupJson.Default.VmBackupReply, cancellationToken);

    private static async Task WriteAsync<T>(Stream stream, T message, JsonTypeInfo<T> type, CancellationToken token)
    {
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(message, type), (byte)'\n'];
        await stream.WriteAsync(line, token);
        await stream.FlushAsync(token);
    }

    // Byte by byte, because what follows the line belongs to another protocol.
    private static async Task<T> ReadAsync<T>(Stream stream, JsonTypeInfo<T> type, CancellationToken token)
    {
        List<byte> line = [];
        var next = new byte[1];
        while (true)
        {
            if (await stream.ReadAsync(next, token) == 0)
                throw new EndOfStreamException("the connection was closed");
            if (next[0] == '\n')
                break;
            line.Add(line.Count < MaxLineBytes ? next[0] : throw new IOException("a message is too long"));
        }

        try
        {
            return JsonSerializer.Deserialize([.. line], type) ?? throw new JsonException();
        }
        catch (JsonException error)
        {
            throw new IOException("a message is malformed", error);
        }
    }
}
