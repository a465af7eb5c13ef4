using Holdfast.Blocks.Devices;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Nbd;

/// <summary>The server's side of fixed newstyle negotiation, for one export with the empty name.</summary>
internal sealed class NbdServerHandshake(Stream input, Stream output, IBlockDevice device)
{
    private const int PreferredBlockBytes = 4096;
    private const int ReservedZeroes = 124;

    public bool HasStructuredReplies { get; private set; }

    public bool HasBlockStatus { get; private set; }

    private static ReadOnlySpan<byte> AllocationContext => "base:allocation"u8;

    private ushort TransmissionFlags =>
        (ushort)(
            FlagHasFlags | (device is ISparseImage ? FlagReadOnly : FlagSendFlush | FlagSendFua | FlagSendWriteZeroes)
        );

    /// <summary>Returns whether the client chose the export, instead of aborting.</summary>
    /// <exception cref="InvalidDataException">A message is malformed.</exception>
    public async Task<bool> RunAsync(CancellationToken token)
    {
        await output.WriteAsync(
            Message().U64(InitMagic).U64(OptionMagic).U16(FlagFixedNewstyle | FlagNoZeroes).Written,
            token
        );
        var flags = new NbdReader(await ReadAsync(4, token)).U32();
        NbdReader.Require((flags & ~(uint)FlagNoZeroes) == FlagFixedNewstyle, "unsupported client flags");
        while (true)
        {
            var header = new NbdReader(await ReadAsync(16, token));
            var (magic, option, length) = (header.U64(), header.U32(), header.U32());
            NbdReader.Require(magic == OptionMagic && length <= MaxOptionBytes, "a malformed option");
            var data = await ReadAsync((int)length, token);
            if (option == OptExportName)
            {
                NbdReader.Require(length == 0, "an unknown export name");
                var padding = (flags & FlagNoZeroes) == 0 ? ReservedZeroes : 0;
                await output.WriteAsync(
                    Message().U64((ulong)device.Length).U16(TransmissionFlags).Skip(padding).Written,
                    token
                );
                return true;
            }

            List<(uint Type, ReadOnlyMemory<byte> Data)> replies = [];
            var result = Handle(option, data, replies);
            foreach (var (type, content) in replies.Append((result, default)))
            {
                var reply = Message().U64(OptionReplyMagic).U32(option).U32(type).U32((uint)content.Length);
                await output.WriteAsync(reply.Bytes(content.Span).Written, token);
            }

            if (result == RepAck && option is OptGo or OptAbort)
                return option == OptGo;
        }
    }

    private static NbdWriter Message() => new(new byte[256]);

    /// <summary>Adds an option's informational replies, and returns the type of its final reply.</summary>
    private uint Handle(uint option, byte[] data, List<(uint, ReadOnlyMemory<byte>)> replies)
    {
        var fields = new NbdReader(data);
        switch (option)
        {
            case OptAbort:
                return RepAck;
            case OptStructuredReply:
                HasStructuredReplies |= fields.IsAtEnd;
                return fields.IsAtEnd ? RepAck : RepErrInvalid;
            case OptInfo or OptGo:
                if (!fields.Bytes(fields.U32()).IsEmpty)
                    return RepErrUnknown;
                fields.Bytes(2u * fields.U16()); // The requested information; everything is sent anyway.
                replies.Add(
                    (RepInfo, Message().U16(InfoExport).U64((ulong)device.Length).U16(TransmissionFlags).Written)
                );
                replies.Add(
                    (RepInfo, Message().U16(InfoBlockSize).U32(1).U32(PreferredBlockBytes).U32(MaxPayloadBytes).Written)
                );
                return RepAck;
            case OptListMetaContext or OptSetMetaContext:
                if (!HasStructuredReplies)
                    return RepErrInvalid;
                if (!fields.Bytes(fields.U32()).IsEmpty)
                    return RepErrUnknown;
                var isOffered = AsksForAllocation(fields, option == OptListMetaContext) && device is ISparseImage;
                if (option == OptSetMetaContext)
                    HasBlockStatus = isOffered;
                if (isOffered)
                    replies.Add((RepMetaContext, Message().U32(AllocationContextId).Bytes(AllocationContext).Written));
                return RepAck;
            default:
                return RepErrUnsupported;
        }
    }

    private static bool AsksForAllocation(NbdReader fields, bool isListing)
    {
        var count = fields.U32();
        var asks = isListing && count == 0;
        for (; count > 0; count--)
        {
            var query = fields.Bytes(fields.U32());
            asks |= query.SequenceEqual(AllocationContext) || (isListing && query.SequenceEqual("base:"u8));
        }

        return asks;
    }

    private async Task<byte[]> ReadAsync(int count, CancellationToken token)
    {
        var message = new byte[count];
        await input.ReadExactlyAsync(message, token);
        return message;
    }
}
