using System.Buffers.Binary;
using System.Text;

namespace Holdfast.Vault.Backends;

/// <summary>A packet from the server, read field by field. A malformed one is an <see cref="IOException"/>.</summary>
internal sealed class SftpReply
{
    private const int HeaderBytes = 5;
    private const int MaxBytes = 4 << 20;

    private ReadOnlyMemory<byte> _rest;

    private SftpReply(byte[] packet)
    {
        (Type, _rest) = ((SftpMessage)packet[0], packet.AsMemory(1));
        Id = ReadUInt32();
    }

    public SftpMessage Type { get; }

    /// <summary>Gets the request ID, or the protocol version in the server's first packet.</summary>
    public uint Id { get; }

    public bool HasMore => !_rest.IsEmpty;

    /// <exception cref="EndOfStreamException">The connection ended.</exception>
    /// <exception cref="InvalidDataException">The stream holds something else, such as a greeting.</exception>
    public static async Task<SftpReply> ReceiveAsync(Stream stream, CancellationToken cancellationToken)
    {
        var prefix = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(prefix, cancellationToken);
        var length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        if (length is < HeaderBytes or > MaxBytes)
        {
            var text = string.Concat(prefix.Select(value => value is >= 0x20 and < 0x7F ? (char)value : '?'));
            throw new InvalidDataException($"it sent text that starts with '{text}'");
        }

        var packet = GC.AllocateUninitializedArray<byte>(length);
        await stream.ReadExactlyAsync(packet, cancellationToken);
        return new(packet);
    }

    /// <summary>Requires a reply of one type, where <see cref="SftpMessage.Status"/> stands for success.</summary>
    /// <exception cref="SftpException">The server refused the request.</exception>
    public SftpReply Expect(SftpMessage type) => ExpectUnless(type, SftpStatus.Ok) ?? Succeeded(type);

    /// <summary>Like <see cref="Expect"/>, but returns null for one status.</summary>
    public SftpReply? ExpectUnless(SftpMessage type, SftpStatus tolerated)
    {
        if (Type != SftpMessage.Status)
            return Type == type ? this : throw Malformed();
        var status = (SftpStatus)ReadUInt32();
        if (status == tolerated)
            return null;
        if (status == SftpStatus.Ok)
            return Succeeded(type);
        throw new SftpException(status, HasMore && ReadText() is [_, ..] text ? text : status.ToString());
    }

    public uint ReadUInt32() => BinaryPrimitives.ReadUInt32BigEndian(Take(sizeof(uint)).Span);

    public ulong ReadUInt64() => BinaryPrimitives.ReadUInt64BigEndian(Take(sizeof(ulong)).Span);

    public ReadOnlyMemory<byte> ReadBytes() => Take(ReadUInt32());

    public string ReadText() => Encoding.UTF8.GetString(ReadBytes().Span);

    public SftpAttributes ReadAttributes()
    {
        var flags = ReadUInt32();
        long? size = Has(SftpAttributes.HasSize) ? (long)ReadUInt64() : null;
        if (Has(SftpAttributes.HasOwner))
            Take(2 * sizeof(uint));
        uint? mode = Has(SftpAttributes.HasMode) ? ReadUInt32() : null;
        DateTimeOffset? modified = null;
        if (Has(SftpAttributes.HasTimes))
        {
            Take(sizeof(uint)); // The access time.
            modified = DateTimeOffset.FromUnixTimeSeconds(ReadUInt32());
        }

        for (var count = Has(SftpAttributes.HasExtensions) ? ReadUInt32() : 0; count > 0; count--)
            _ = (ReadBytes(), ReadBytes());
        return new(size, mode, modified);

        bool Has(uint flag) => (flags & flag) != 0;
    }

    public static IOException Malformed() => new("the server sent a malformed SFTP reply");

    private SftpReply Succeeded(SftpMessage expected) => expected == SftpMessage.Status ? this : throw Malformed();

    private ReadOnlyMemory<byte> Take(uint count)
    {
        if (count > _rest.Length)
            throw Malformed();
        var field = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return field;
    }
}
