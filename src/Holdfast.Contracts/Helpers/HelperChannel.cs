using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Holdfast.Contracts.Helpers;

/// <summary>One end of a helper's connection. A message is its kind, its length in four bytes, and JSON.</summary>
public sealed class HelperChannel(Socket socket) : IDisposable
{
    /// <summary>The limit of each message, including the result.</summary>
    public const int MaxBytes = 32 << 20;

    private const int HeaderBytes = 5;

    private readonly NetworkStream _stream = new(socket, ownsSocket: true);
    private readonly Lock _sending = new();

    public static HoldfastException TooLarge() =>
        new(
            ErrorKind.Conflict,
            "helper.too-large",
            $"The result exceeds {MaxBytes >> 20} MiB.",
            "Narrow the request, or run the command directly on the node."
        );

    /// <inheritdoc cref="Send(HelperMessageKind, byte[])"/>
    public void Send<T>(HelperMessageKind kind, T value, JsonTypeInfo<T> type) =>
        Send(kind, JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <summary>Sends a message from any thread. It is dropped if the other side is gone.</summary>
    /// <exception cref="HoldfastException">Code <c>helper.too-large</c>.</exception>
    public void Send(HelperMessageKind kind, byte[] json)
    {
        if (json.Length > MaxBytes)
            throw TooLarge();

        Span<byte> header = [(byte)kind, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(header[1..], json.Length);
        try
        {
            lock (_sending)
            {
                _stream.Write(header);
                _stream.Write(json);
            }
        }
        catch (IOException)
        {
            // A clone of several hours must outlast a restart of the agent. The next agent finds its outcome on disk.
        }
    }

    /// <summary>Returns null when the other side is gone, also in the middle of a message.</summary>
    /// <exception cref="HoldfastException">Code <c>helper.too-large</c>.</exception>
    public async Task<(HelperMessageKind Kind, byte[] Json)?> ReceiveAsync(CancellationToken cancellationToken)
    {
        try
        {
            var header = new byte[HeaderBytes];
            await _stream.ReadExactlyAsync(header, cancellationToken);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(1));
            var json = length <= MaxBytes ? new byte[length] : throw TooLarge();
            await _stream.ReadExactlyAsync(json, cancellationToken);
            return ((HelperMessageKind)header[0], json);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Makes <see cref="ReceiveAsync"/> return null after the messages that have arrived.</summary>
    public void StopReceiving()
    {
        try
        {
            _stream.Socket.Shutdown(SocketShutdown.Receive);
        }
        catch (SocketException)
        {
            // The connection has ended already.
        }
    }

    public void Dispose() => _stream.Dispose();
}
