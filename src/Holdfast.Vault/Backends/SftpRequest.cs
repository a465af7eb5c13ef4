using System.Buffers.Binary;
using System.Text;

namespace Holdfast.Vault.Backends;

/// <summary>Builds a packet: its length, type and request ID, followed by the fields.</summary>
internal sealed class SftpRequest(SftpMessage type)
{
    private const int HeaderBytes = 9;
    private const int SpareBytes = 128;

    private byte[] _packet = new byte[SpareBytes];
    private int _length = HeaderBytes;

    public SftpRequest AddUInt32(uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(Append(sizeof(uint)), value);
        return this;
    }

    public SftpRequest AddInt64(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(Append(sizeof(long)), value);
        return this;
    }

    public SftpRequest AddBytes(ReadOnlySpan<byte> value)
    {
        AddUInt32((uint)value.Length);
        value.CopyTo(Append(value.Length));
        return this;
    }

    public SftpRequest AddText(string value) => AddBytes(Encoding.UTF8.GetBytes(value));

    /// <summary>Adds attributes that consist of permissions.</summary>
    public SftpRequest AddMode(UnixFileMode mode) => AddUInt32(SftpAttributes.HasMode).AddUInt32((uint)mode);

    public ReadOnlyMemory<byte> Finish(uint id)
    {
        BinaryPrimitives.WriteInt32BigEndian(_packet, _length - sizeof(int));
        _packet[sizeof(int)] = (byte)type;
        BinaryPrimitives.WriteUInt32BigEndian(_packet.AsSpan(sizeof(int) + 1), id);
        return _packet.AsMemory(0, _length);
    }

    private Span<byte> Append(int count)
    {
        _length += count;
        if (_length > _packet.Length)
            Array.Resize(ref _packet, _length + SpareBytes);
        return _packet.AsSpan(_length - count, count);
    }
}
