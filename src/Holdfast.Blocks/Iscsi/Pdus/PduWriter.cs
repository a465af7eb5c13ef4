using System.Net.Sockets;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi.Pdus;

/// <summary>Numbers and sends PDUs. Small ones are batched until a flush; large data is not copied.</summary>
internal sealed class PduWriter(Socket socket, CommandWindow window)
{
    private const int BatchBytes = 48 * 1024;
    private const int MaxCopiedBytes = 16 * 1024;

    private readonly byte[] _buffer = new byte[BatchBytes + MaxCopiedBytes + (2 * Pdu.HeaderBytes)];
    private readonly ArraySegment<byte>[] _segments = new ArraySegment<byte>[2];
    private int _length;
    private uint _statSN;
    private bool _hasHeaderDigest;
    private bool _hasDataDigest;

    public void EnterFullFeaturePhase(bool headerDigest, bool dataDigest) =>
        (_hasHeaderDigest, _hasDataDigest) = (headerDigest, dataDigest);

    /// <summary>Starts a PDU and returns its header, which the caller completes before <see cref="End"/>.</summary>
    /// <param name="isStatus">Whether the PDU uses up a status sequence number.</param>
    public Span<byte> Begin(Opcode opcode, int flags, uint taskTag, bool isStatus = true)
    {
        var header = _buffer.AsSpan(_length, Pdu.HeaderBytes);
        header.Clear();
        (header[0], header[1]) = ((byte)opcode, (byte)flags);
        header.Set32(16, taskTag);
        header.Set32(24, isStatus ? _statSN++ : _statSN);
        header.Set32(28, window.ExpCmdSN);
        header.Set32(32, window.MaxCmdSN);
        return header;
    }

    /// <summary>Ends a PDU. The caller may reuse <paramref name="data"/> afterwards.</summary>
    public void End(ArraySegment<byte> data = default)
    {
        var header = _buffer.AsSpan(_length, Pdu.HeaderBytes);
        header.Set32(4, data.Count);
        _length += header.Length;
        if (_hasHeaderDigest)
            Digest.Write(header, Append(Digest.Bytes));

        if (data.Count > MaxCopiedBytes)
            FlushWith(data);
        else
            data.AsSpan().CopyTo(Append(data.Count));
        Append(Pdu.Padded(data.Count) - data.Count).Clear();
        if (_hasDataDigest && data.Count > 0)
            Digest.Write(data, Append(Digest.Bytes));
        if (_length >= BatchBytes)
            Flush();
    }

    public void Flush()
    {
        for (var sent = 0; sent < _length; )
            sent += socket.Send(_buffer.AsSpan(sent.._length));
        _length = 0;
    }

    private void FlushWith(ArraySegment<byte> data)
    {
        (_segments[0], _segments[1]) = (new(_buffer, 0, _length), data);
        if (socket.Send(_segments) < _length + data.Count)
            throw new SocketException((int)SocketError.TimedOut);
        _length = 0;
    }

    private Span<byte> Append(int count)
    {
        _length += count;
        return _buffer.AsSpan(_length - count, count);
    }
}
