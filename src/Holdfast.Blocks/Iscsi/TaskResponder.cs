using Holdfast.Blocks.Iscsi.Login;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi;

/// <summary>Sends the R2T, Data-In and SCSI Response PDUs of a task (RFC 7143, 11.4, 11.7 and 11.8).</summary>
internal sealed class TaskResponder(PduWriter writer, SessionParameters parameters)
{
    private const int HasStatus = 0x01;
    private const int Underflow = 0x02;
    private const int Overflow = 0x04;

    private uint _transfers;

    public void RequestData(IscsiTask task)
    {
        task.BeginBurst(_transfers++ & int.MaxValue, parameters.MaxBurstBytes);
        var header = writer.Begin(Opcode.ReadyToTransfer, Pdu.Final, task.Tag, isStatus: false);
        header.Set64(8, task.Lun);
        header.Set32(20, task.TransferTag);
        header.Set32(36, task.R2TCount - 1);
        header.Set32(40, task.ReceivedBytes);
        header.Set32(44, task.BurstEnd - task.ReceivedBytes);
        writer.End();
    }

    public void Respond(IscsiTask task, ScsiResult result)
    {
        var (flag, residual) =
            result.Wanted > result.Transferred ? (Overflow, result.Wanted - result.Transferred)
            : task.ExpectedBytes > result.Transferred ? (Underflow, task.ExpectedBytes - result.Transferred)
            : (0, 0L);
        if (task.IsRead && result is { Status: ScsiStatus.Good, Transferred: > 0 })
        {
            SendData(task, result.Transferred, flag, residual);
            return;
        }

        var header = writer.Begin(Opcode.ScsiResponse, Pdu.Final | flag, task.Tag);
        header[3] = (byte)result.Status;
        header.Set32(36, task.R2TCount);
        header.Set32(44, residual);
        byte[] sense = result.Sense?.ToFixedFormat() is { } bytes ? [0, (byte)bytes.Length, .. bytes] : [];
        writer.End(sense);
    }

    /// <summary>The last Data-In PDU also carries the status GOOD.</summary>
    private void SendData(IscsiTask task, int length, int residualFlag, long residual)
    {
        for (var (offset, dataSN) = (0, 0); offset < length; dataSN++)
        {
            var burstEnd = Math.Min(length, offset - (offset % parameters.MaxBurstBytes) + parameters.MaxBurstBytes);
            var end = Math.Min(burstEnd, offset + parameters.MaxSendBytes);
            var isLast = end == length;
            var flags = (end == burstEnd ? Pdu.Final : 0) | (isLast ? HasStatus | residualFlag : 0);
            var header = writer.Begin(Opcode.DataIn, flags, task.Tag, isLast);
            header.Set32(20, Pdu.NoTag);
            header.Set32(36, dataSN);
            header.Set32(40, offset);
            header.Set32(44, isLast ? residual : 0);
            writer.End(new(task.Buffer, offset, end - offset));
            offset = end;
        }
    }
}
