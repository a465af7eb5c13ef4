using System.Net.Sockets;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi.Pdus;

/// <summary>Splits a connection's bytes into PDUs, and checks their sizes and digests.</summary>
internal sealed class PduReader(Socket socket)
{
    public const int MaxDataBytes = 256 * 1024;

    /// <summary>The data segment limit until the login has ended (RFC 7143, 13.12).</summary>
    public const int LoginDataBytes = 8192;

    private const int MaxOverheadBytes = Pdu.HeaderBytes + (255 * 4) + (2 * Digest.Bytes);

    private byte[] _buffer = new byte[LoginDataBytes + MaxOverheadBytes];
    private int _start;
    private int _end;
    private int _headerDigestBytes;
    private int _dataDigestBytes;

    public void EnterFullFeaturePhase(bool headerDigest, bool dataDigest)
    {
        (_headerDigestBytes, _dataDigestBytes) = (headerDigest ? Digest.Bytes : 0, dataDigest ? Digest.Bytes : 0);
        Array.Resize(ref _buffer, MaxDataBytes + MaxOverheadBytes);
    }

    /// <summary>Receives once, after all complete PDUs were read. Returns false at the end of the stream.</summary>
    public bool Receive()
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start.._end).CopyTo(_buffer);
            (_start, _end) = (0, _end - _start);
        }

        var count = socket.Receive(_buffer.AsSpan(_end));
        _end += count;
        return count > 0;
    }

    public bool TryRead(out Pdu pdu)
    {
        pdu = default;
        ReadOnlySpan<byte> bytes = _buffer.AsSpan(_start.._end);
        if (bytes.Length < Pdu.HeaderBytes)
            return false;
        if (bytes[4] != 0 && (Opcode)(bytes[0] & 0x3F) != Opcode.ScsiCommand)
            throw new IscsiProtocolException("a PDU has an unexpected additional header");
        var dataLength = (int)(bytes.Get32(4) & 0xFFFFFF);
        if (dataLength > _buffer.Length - MaxOverheadBytes)
            throw new IscsiProtocolException($"a data segment of {dataLength} bytes exceeds the limit");

        var headerEnd = Pdu.HeaderBytes + (bytes[4] * 4);
        var dataStart = headerEnd + _headerDigestBytes;
        if (bytes.Length < dataStart)
            return false;
        if (_headerDigestBytes > 0 && !Digest.Matches(bytes[..headerEnd], bytes[headerEnd..]))
            throw new IscsiProtocolException("a header digest is wrong");

        var dataEnd = dataStart + Pdu.Padded(dataLength);
        var end = dataEnd + (dataLength > 0 ? _dataDigestBytes : 0);
        if (bytes.Length < end)
            return false;
        if (end > dataEnd && !Digest.Matches(bytes[dataStart..dataEnd], bytes[dataEnd..]))
            throw new IscsiProtocolException("a data digest is wrong");

        pdu = new(bytes[..Pdu.HeaderBytes], bytes.Slice(dataStart, dataLength));
        _start += end;
        return true;
    }
}
