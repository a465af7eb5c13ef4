using System.Text;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Nbd;

/// <summary>The client's side of fixed newstyle negotiation. It asks for no extension, so replies are simple.</summary>
internal static class NbdClientHandshake
{
    /// <summary>Chooses an export and returns its size.</summary>
    /// <exception cref="InvalidDataException">The server refused, or sent a malformed message.</exception>
    public static async Task<long> RunAsync(Stream stream, string export, CancellationToken token)
    {
        var greeting = new NbdReader(await ReadAsync(stream, 18, token));
        NbdReader.Require(
            greeting.U64() == InitMagic && greeting.U64() == OptionMagic && (greeting.U16() & FlagFixedNewstyle) != 0,
            "no fixed newstyle greeting"
        );

        var name = Encoding.UTF8.GetBytes(export);
        var go = new NbdWriter(new byte[32 + name.Length]).U32(FlagFixedNewstyle).U64(OptionMagic).U32(OptGo);
        await stream.WriteAsync(go.U32((uint)name.Length + 6).U32((uint)name.Length).Bytes(name).U16(0).Written, token);

        var size = -1L;
        while (true)
        {
            var header = new NbdReader(await ReadAsync(stream, 20, token));
            var (magic, option, type, length) = (header.U64(), header.U32(), header.U32(), header.U32());
            NbdReader.Require(
                magic == OptionReplyMagic && option == OptGo && length <= MaxOptionBytes,
                "a malformed option reply"
            );
            var data = new NbdReader(await ReadAsync(stream, (int)length, token));
            NbdReader.Require(type is RepInfo or RepAck, $"error {type:X} for the export '{export}'");
            if (type == RepAck)
                break;
            if (data.U16() == InfoExport)
                size = (long)data.U64();
        }

        NbdReader.Require(size >= 0, "no valid export size");
        return size;
    }

    private static async Task<byte[]> ReadAsync(Stream stream, int count, CancellationToken token)
    {
        var message = new byte[count];
        await stream.ReadExactlyAsync(message, token);
        return message;
    }
}
