using System.Text;
using Holdfast.Blocks.Devices;
using Holdfast.Protection.Ranges;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Nbd;

/// <summary>An NBD client with structured replies, which reads data and one metadata context, a request at a time.</summary>
/// <remarks>It throws <see cref="IOException"/> or <see cref="InvalidDataException"/>, and is unusable afterwards.</remarks>
public sealed class NbdReadClient : IAsyncDisposable
{
    /// <summary>The context whose extents have <see cref="ZeroFlag"/>.</summary>
    public const string Allocation = "base:allocation";

    public const uint ZeroFlag = 2;

    /// <summary>The flag of a changed extent in one of qemu's dirty bitmaps.</summary>
    public const uint DirtyFlag = 1;

    private const ushort ReplyTypeOffsetHole = 2;
    private const ushort ReplyTypeIsError = 1 << 15;
    private const uint MaxStatusBytes = 1 << 30;

    private readonly Stream _stream;

    private NbdReadClient(Stream stream, long length) => (_stream, Length) = (stream, length);

    public long Length { get; }

    /// <summary>Negotiates an export on a new connection, which the client then owns.</summary>
    public static async Task<NbdReadClient> OpenAsync(
        Stream stream,
        string export,
        string context,
        CancellationToken token
    )
    {
        try
        {
            await NbdClientHandshake.GreetAsync(stream, token);
            var (name, query) = (Encoding.UTF8.GetBytes(export), Encoding.UTF8.GetBytes(context));
            var selection = new NbdWriter(new byte[12 + name.Length + query.Length])
                .U32((uint)name.Length)
                .Bytes(name)
                .U32(1)
                .U32((uint)query.Length)
                .Bytes(query);
            await NbdClientHandshake.NegotiateAsync(stream, OptStructuredReply, default, export, token);
            var contexts = await NbdClientHandshake.NegotiateAsync(
                stream,
                OptSetMetaContext,
                selection.Written,
                export,
                token
            );
            NbdReader.Require(contexts.Count == 1, $"no context '{context}'");
            return new(stream, await NbdClientHandshake.GoAsync(stream, export, token));
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    public async Task ReadAsync(long offset, Memory<byte> buffer, CancellationToken token)
    {
        var filled = 0L;
        await RequestAsync(NbdCommand.Read, offset, (uint)buffer.Length, ReceiveAsync, token);
        NbdReader.Require(filled == buffer.Length, "too little data");

        async Task ReceiveAsync(ushort type, int length)
        {
            var isHole = type == ReplyTypeOffsetHole;
            NbdReader.Require(isHole ? length == 12 : type == ReplyTypeOffsetData && length > 8, "an unexpected reply");
            var fields = new NbdReader(await ReadBytesAsync(isHole ? 12 : 8, token));
            var (at, count) = ((long)fields.U64() - offset, isHole ? fields.U32() : length - 8L);
            NbdReader.Require(at >= 0 && at <= buffer.Length - count, "data outside the request");
            var part = buffer.Slice((int)at, (int)count);
            if (isHole)
                part.Span.Clear();
            else
                await _stream.ReadExactlyAsync(part, token);
            filled += count;
        }
    }

    /// <summary>Returns the extents of the whole export whose flags in the context match.</summary>
    public async Task<RangeSet> FindExtentsAsync(Func<uint, bool> matches, CancellationToken token)
    {
        List<ByteRange> found = [];
        var at = 0L;
        while (at < Length)
        {
            var start = at;
            var count = (uint)Math.Min(MaxStatusBytes, Length - at);
            await RequestAsync(NbdCommand.BlockStatus, at, count, ReceiveAsync, token);
            NbdReader.Require(at > start, "no extent");
        }

        return RangeSet.Of(found);

        async Task ReceiveAsync(ushort type, int length)
        {
            NbdReader.Require(type == ReplyTypeBlockStatus, "an unexpected reply");
            var fields = new NbdReader(await ReadBytesAsync(length, token));
            _ = fields.U32(); // The ID of the only context.
            while (!fields.IsAtEnd)
            {
                var extent = new ByteRange(at, Math.Min(fields.U32(), Length - at));
                if (matches(fields.U32()))
                    found.Add(extent);
                at = extent.End;
            }
        }
    }

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private async Task RequestAsync(
        NbdCommand command,
        long offset,
        uint length,
        Func<ushort, int, Task> receive,
        CancellationToken token
    )
    {
        var request = new NbdRequest(0, command, Cookie: 0, (ulong)offset, length);
        await _stream.WriteAsync(request.WriteTo(new byte[NbdRequest.Size]).Written, token);
        for (var isDone = false; !isDone; )
        {
            var header = new NbdReader(await ReadBytesAsync(20, token));
            var (magic, flags, type, _, size) = (header.U32(), header.U16(), header.U16(), header.U64(), header.U32());
            NbdReader.Require(magic == StructuredReplyMagic && size <= MaxPayloadBytes, "a malformed reply");
            if ((type & ReplyTypeIsError) != 0)
            {
                var errno = (int)new NbdReader(await ReadBytesAsync((int)size, token)).U32();
                throw new BlockDeviceException(errno, $"error {errno} at byte {offset}");
            }

            if (type != 0)
                await receive(type, (int)size);
            isDone = (flags & ReplyFlagDone) != 0;
        }
    }

    private async Task<byte[]> ReadBytesAsync(int count, CancellationToken token)
    {
        var bytes = new byte[count];
        await _stream.ReadExactlyAsync(bytes, token);
        return bytes;
    }
}
