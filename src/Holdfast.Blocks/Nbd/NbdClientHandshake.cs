using System.Text;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Nbd;

/// <summary>The client's side of fixed newstyle negotiation.</summary>
/// <remarks>It throws <see cref="InvalidDataException"/> if the server refuses, or sends a malformed message.</remarks>
internal static class NbdClientHandshake
{
    /// <summary>Chooses an export and returns its size. It asks for no extension, so replies are simple.</summary>
    public static async Task<long> RunAsync(Stream stream, string export, CancellationToken token)
    {
        await GreetAsync(stream, token);
        return await GoAsync(stream, export, token);
    }

    public static async Task GreetAsync(Stream stream, CancellationToken token)
    {
        var greeting = new NbdReader(await ReadAsync(stream, 18, token));
        NbdReader.Require(
            greeting.U64() == InitMagic && greeting.U64() == OptionMagic && (greeting.U16() & FlagFixedNewstyle) != 0,
            "no fixed newstyle greeting"
        );
        await stream.WriteAsync(new NbdWriter(new byte[4]).U32(FlagFixedNewstyle).Written, token);
    }

    /// <summary>Ends the negotiation, and returns the export's size.</summary>
    public static async Task<long> GoAsync(Stream stream, string export, CancellationToken token)
    {
        var name = Encoding.UTF8.GetBytes(export);
        var go = new NbdWriter(new byte[6 + name.Length]).U32((uint)name.Length).Bytes(name).U16(0);
        var size = -1L;
        foreach (var reply in await NegotiateAsync(stream, OptGo, go.Written, export, token))
        {
            var info = new NbdReader(reply);
            if (info.U16() == InfoExport)
                size = (long)info.U64();
        }

        NbdReader.Require(size >= 0, "no valid export size");
        return size;
    }

    /// <summary>Sends an option, and returns the replies that precede its acknowledgement.</summary>
    public static async Task<List<byte[]>> NegotiateAsync(
        Stream stream,
        uint option,
        ReadOnlyMemory<byte> data,
        string export,
        CancellationToken token
    )
    {
        var request = new NbdWriter(new byte[16 + data.Length]).U64(OptionMagic).U32(option).U32((uint)data.Length);
        await stream.WriteAsync(request.Bytes(data.Span).Written, token);
        List<byte[]> replies = [];
        while (true)
        {
            var header = new NbdReader(await ReadAsync(stream, 20, token));
            var (magic, answered, type, length) = (header.U64(), header.U32(), header.U32(), header.U32());
            NbdReader.Require(
                magic == OptionReplyMagic && answered == option && length <= MaxOptionBytes,
                "a malformed option reply"
            );
            var reply = await ReadAsync(stream, (int)length, token);
            if (type == RepAck)
                return replies;
            NbdReader.Require(
                type == (option == OptGo ? RepInfo : RepMetaContext),
                $"error {type:X} for the export '{export}'"
            );
            replies.Add(reply);
        }
    }

    private static async Task<byte[]> ReadAsync(Stream stream, int count, CancellationToken token)
    {
        var message = new byte[count];
        await stream.ReadExactlyAsync(message, token);
        return message;
    }
}
