using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi.Pdus;

internal enum Opcode : byte
{
    NopOut = 0x00,
    ScsiCommand = 0x01,
    TaskManagementRequest = 0x02,
    LoginRequest = 0x03,
    TextRequest = 0x04,
    DataOut = 0x05,
    LogoutRequest = 0x06,
    NopIn = 0x20,
    ScsiResponse = 0x21,
    TaskManagementResponse = 0x22,
    LoginResponse = 0x23,
    TextResponse = 0x24,
    DataIn = 0x25,
    LogoutResponse = 0x26,
    ReadyToTransfer = 0x31,
}

/// <summary>A received protocol data unit (RFC 7143, 11.2). It is valid until the next receive.</summary>
internal readonly ref struct Pdu(ReadOnlySpan<byte> header, ReadOnlySpan<byte> data)
{
    public const int HeaderBytes = 48;
    public const byte Final = 0x80;
    public const byte Continue = 0x40;
    public const uint NoTag = uint.MaxValue;

    public ReadOnlySpan<byte> Header { get; } = header;

    public ReadOnlySpan<byte> Data { get; } = data;

    public Opcode Opcode => (Opcode)(Header[0] & 0x3F);

    public bool IsImmediate => (Header[0] & 0x40) != 0;

    public byte Flags => Header[1];

    public ulong Lun => Header.Get64(8);

    public uint TaskTag => Header.Get32(16);

    public uint CmdSN => Header.Get32(24);

    public static int Padded(int length) => (length + 3) & ~3;
}
