using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Remote;

/// <summary>
/// A message of the calls that carry file content: a little-endian 64-bit header, then bytes. A protobuf message would
/// allocate a large array for every block. A received frame borrows its array until it is disposed.
/// </summary>
internal sealed class Frame(long header, ReadOnlyMemory<byte> data) : IDisposable
{
    /// <summary>The data is a part of the batch's operations.</summary>
    public const long Operations = -1;

    /// <summary>The operations are complete, and content follows.</summary>
    public const long BeginContent = -2;

    /// <summary>The request is complete. One that ends without this frame was cut short.</summary>
    public const long End = -3;

    private const string Service = "holdfast.sync.v1.Content";

    private static readonly Marshaller<Frame> Marshaller = new(Serialize, Deserialize);

    private byte[]? _borrowed;

    public static Method<Wire.FileRequests, Frame> Read { get; } =
        new(MethodType.DuplexStreaming, Service, "Read", MarshallerOf(Wire.FileRequests.Parser), Marshaller);

    public static Method<Frame, Wire.Results> Apply { get; } =
        new(MethodType.ClientStreaming, Service, "Apply", Marshaller, MarshallerOf(Wire.Results.Parser));

    /// <summary>Gets one of the constants, or else a content block's <see cref="ContentBlock.FileBytes"/>.</summary>
    public long Header => header;

    public ReadOnlyMemory<byte> Data => data;

    public ContentBlock ToBlock()
    {
        WireLimits.Require(header >= 0 && data.Length <= ContentBlock.MaxLength, "a content block is malformed");
        return new(data, header);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _borrowed, null) is { } array)
            ArrayPool<byte>.Shared.Return(array);
    }

    private static Marshaller<T> MarshallerOf<T>(MessageParser<T> parser)
        where T : IMessage<T> => Marshallers.Create(message => message.ToByteArray(), parser.ParseFrom);

    private static void Serialize(Frame frame, SerializationContext context)
    {
        var length = sizeof(long) + frame.Data.Length;
        context.SetPayloadLength(length);
        var writer = context.GetBufferWriter();
        var span = writer.GetSpan(length);
        BinaryPrimitives.WriteInt64LittleEndian(span, frame.Header);
        frame.Data.Span.CopyTo(span[sizeof(long)..]);
        writer.Advance(length);
        context.Complete();
    }

    private static Frame Deserialize(DeserializationContext context)
    {
        var reader = new SequenceReader<byte>(context.PayloadAsReadOnlySequence());
        WireLimits.Require(reader.TryReadLittleEndian(out long header), "a frame has no header");
        var length = (int)reader.Remaining;
        var array = ArrayPool<byte>.Shared.Rent(length);
        reader.UnreadSequence.CopyTo(array);
        return new(header, array.AsMemory(0, length)) { _borrowed = array };
    }
}
