using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text.Json;
using System.Threading.Channels;

namespace Holdfast.Contracts.Helpers.Syncs;

/// <summary>
/// A connection between the agent and a sync worker. A frame is a version byte, a 32-bit big-endian length and a
/// <see cref="SyncMessage"/> in JSON.
/// </summary>
public sealed class SyncChannel : IDisposable
{
    public const int MaxMessageBytes = 8 << 20;

    private const byte Version = 1;
    private const int HeaderBytes = 5;
    private const int MaxQueued = 256;

    private readonly NetworkStream _stream;
    private readonly Channel<byte[]> _outgoing = Channel.CreateBounded<byte[]>(MaxQueued);
    private readonly Task _writing;

    public SyncChannel(Socket socket)
    {
        _stream = new(socket, ownsSocket: true);
        _writing = WriteAsync();
    }

    public static byte[] Encode(SyncMessage message)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(message, SyncProtocolJson.Default.SyncMessage);
        byte[] frame = [Version, 0, 0, 0, 0, .. json];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), json.Length);
        return frame;
    }

    /// <summary>Queues a frame without blocking. A peer that does not read is disconnected.</summary>
    public void Send(byte[] frame)
    {
        if (!_outgoing.Writer.TryWrite(frame))
            Dispose();
    }

    /// <summary>Returns null when the connection has ended or the peer has broken the protocol.</summary>
    public async Task<SyncMessage?> ReceiveAsync(CancellationToken cancellationToken)
    {
        try
        {
            var header = new byte[HeaderBytes];
            await _stream.ReadExactlyAsync(header, cancellationToken);
            var length = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(1));
            if (header[0] != Version || length > MaxMessageBytes)
                return null;
            var json = new byte[length];
            await _stream.ReadExactlyAsync(json, cancellationToken);
            return JsonSerializer.Deserialize(json, SyncProtocolJson.Default.SyncMessage);
        }
        catch (Exception error)
            when (error is IOException or ObjectDisposedException or JsonException or HoldfastException)
        {
            return null;
        }
    }

    /// <summary>Sends what is queued. Nothing can be sent afterwards.</summary>
    public Task DrainAsync()
    {
        _outgoing.Writer.TryComplete();
        return _writing;
    }

    public void Dispose()
    {
        _outgoing.Writer.TryComplete();
        _stream.Dispose();
    }

    private async Task WriteAsync()
    {
        try
        {
            await foreach (var frame in _outgoing.Reader.ReadAllAsync())
                await _stream.WriteAsync(frame);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The reader sees the end of the connection too.
        }
    }
}
