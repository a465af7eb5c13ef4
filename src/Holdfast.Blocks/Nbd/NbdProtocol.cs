namespace Holdfast.Blocks.Nbd;

/// <summary>Constants of the NBD protocol, named as in its <c>proto.md</c>. All numbers are big-endian.</summary>
internal static class NbdProtocol
{
    public const ulong InitMagic = 0x4E42444D41474943; // NBDMAGIC
    public const ulong OptionMagic = 0x49484156454F5054; // IHAVEOPT
    public const ulong OptionReplyMagic = 0x0003E889045565A9;
    public const uint RequestMagic = 0x25609513;
    public const uint SimpleReplyMagic = 0x67446698;
    public const uint StructuredReplyMagic = 0x668E33EF;

    public const ushort FlagFixedNewstyle = 1;
    public const ushort FlagNoZeroes = 2;

    public const uint OptExportName = 1;
    public const uint OptAbort = 2;
    public const uint OptInfo = 6;
    public const uint OptGo = 7;
    public const uint OptStructuredReply = 8;
    public const uint OptListMetaContext = 9;
    public const uint OptSetMetaContext = 10;

    public const uint RepAck = 1;
    public const uint RepInfo = 3;
    public const uint RepMetaContext = 4;
    public const uint RepErrUnsupported = 0x80000001;
    public const uint RepErrInvalid = 0x80000003;
    public const uint RepErrUnknown = 0x80000006;

    public const ushort InfoExport = 0;
    public const ushort InfoBlockSize = 3;

    public const ushort FlagHasFlags = 1;
    public const ushort FlagReadOnly = 1 << 1;
    public const ushort FlagSendFlush = 1 << 2;
    public const ushort FlagSendFua = 1 << 3;
    public const ushort FlagSendWriteZeroes = 1 << 6;

    public const ushort CmdFlagFua = 1;

    public const ushort ReplyFlagDone = 1;
    public const ushort ReplyTypeOffsetData = 1;
    public const ushort ReplyTypeBlockStatus = 5;
    public const ushort ReplyTypeError = 0x8001;

    public const uint StateHoleAndZero = 1 | 2;

    /// <summary>The ID that this server gives to <c>base:allocation</c>.</summary>
    public const uint AllocationContextId = 1;

    /// <summary>The largest read or write, which is the protocol's default.</summary>
    public const int MaxPayloadBytes = 32 << 20;

    /// <summary>The largest option or option reply that is accepted.</summary>
    public const int MaxOptionBytes = 64 << 10;
}

internal enum NbdCommand : ushort
{
    Read = 0,
    Write = 1,
    Disconnect = 2,
    Flush = 3,
    WriteZeroes = 6,
    BlockStatus = 7,
}
