using System.Buffers;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi;

internal enum TaskStage
{
    /// <summary>Waits for buffer space or for an ordered task.</summary>
    Queued,
    ReceivingData,
    Running,
}

/// <summary>A SCSI command PDU (RFC 7143, 11.3) and the progress of its data transfer.</summary>
internal sealed class IscsiTask
{
    private const int OrderedAttribute = 2;

    public IscsiTask(Pdu pdu, ScsiRequest request)
    {
        (Request, Tag, Lun, IsImmediate) = (request, pdu.TaskTag, pdu.Lun, pdu.IsImmediate);
        IsWrite = (pdu.Flags & 0x20) != 0;
        IsRead = !IsWrite && (pdu.Flags & 0x40) != 0;
        IsOrdered = (pdu.Flags & 7) == OrderedAttribute;
        ExpectedBytes = pdu.Header.Get32(20);
        BufferBytes = IsRead || IsWrite ? (int)Math.Min(ExpectedBytes, BlockRange.MaxTransferBytes) : 0;
    }

    public ScsiRequest Request { get; }

    public uint Tag { get; }

    public ulong Lun { get; }

    public bool IsImmediate { get; }

    public bool IsRead { get; }

    public bool IsWrite { get; }

    public bool IsOrdered { get; }

    public uint ExpectedBytes { get; }

    public int BufferBytes { get; }

    public TaskStage Stage { get; set; }

    /// <summary>Gets or sets the data. While the task is queued, this is only its immediate data.</summary>
    public byte[] Buffer { get; set; } = [];

    public int ReceivedBytes { get; private set; }

    /// <summary>Gets how many R2Ts were sent.</summary>
    public uint R2TCount { get; private set; }

    /// <summary>Gets the target transfer tag of the outstanding R2T.</summary>
    public uint TransferTag { get; private set; }

    public int BurstEnd { get; private set; }

    /// <summary>Gets whether a DataSN was wrong, which fails the command after its burst (RFC 7143, 7.9).</summary>
    public bool HasSequenceError { get; private set; }

    private uint NextDataSN { get; set; }

    public void RentBuffer(ReadOnlySpan<byte> immediateData)
    {
        Buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        immediateData.CopyTo(Buffer);
        ReceivedBytes = immediateData.Length;
        if (IsWrite)
            Request.DataOut = Buffer.AsMemory(0, BufferBytes);
        else
            Request.DataIn = Buffer.AsMemory(0, BufferBytes);
    }

    public void ReturnBuffer() => ArrayPool<byte>.Shared.Return(Buffer);

    public void BeginBurst(uint transferTag, int maxBurstBytes)
    {
        (Stage, TransferTag, NextDataSN) = (TaskStage.ReceivingData, transferTag, 0);
        BurstEnd = Math.Min(BufferBytes, ReceivedBytes + maxBurstBytes);
        R2TCount++;
    }

    /// <summary>Stores a Data-Out PDU. A gap is refused: it would expose old bytes of the pooled buffer.</summary>
    public void Receive(Pdu pdu)
    {
        if (
            Stage != TaskStage.ReceivingData
            || pdu.Header.Get32(20) != TransferTag
            || pdu.Header.Get32(40) != ReceivedBytes
            || pdu.Data.Length > BurstEnd - ReceivedBytes
        )
            throw new IscsiProtocolException("write data is unsolicited or out of order");

        HasSequenceError |= pdu.Header.Get32(36) != NextDataSN++;
        pdu.Data.CopyTo(Buffer.AsSpan(ReceivedBytes));
        ReceivedBytes += pdu.Data.Length;
    }
}
