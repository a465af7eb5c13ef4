using Holdfast.Blocks.Iscsi.Login;
using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi;

/// <summary>The full feature phase of a connection.</summary>
/// <param name="nexus">Null in a discovery session.</param>
internal sealed class IscsiSession(
    ScsiTarget target,
    Nexus? nexus,
    SessionParameters parameters,
    Discovery discovery,
    CommandWindow window,
    PduWriter writer,
    CompletionQueue completions
)
{
    private const int MaxPendingFunctions = CommandWindow.Size;
    private const int RemoveConnectionForRecovery = 2;

    private readonly TaskSet? _tasks = nexus is null
        ? null
        : new(target, nexus, parameters, window, writer, completions);
    private int _pendingFunctions;
    private bool _isLoggingOut;

    public bool HasLoggedOut { get; private set; }

    private TaskSet Tasks => _tasks ?? throw new IscsiProtocolException("a discovery session sent a SCSI request");

    public void Handle(Pdu pdu)
    {
        var isNumbered = pdu.Opcode != Opcode.DataOut && !pdu.IsImmediate;
        if (pdu.Opcode is Opcode.LoginRequest or > Opcode.LogoutRequest)
            throw new IscsiProtocolException($"the opcode {(int)pdu.Opcode} is unexpected");
        if (_isLoggingOut || (isNumbered && !window.TryTake(pdu.CmdSN)))
            return;
        if (isNumbered && pdu.Opcode != Opcode.ScsiCommand)
            window.Release();

        switch (pdu.Opcode)
        {
            case Opcode.ScsiCommand:
                Tasks.Add(pdu);
                break;
            case Opcode.DataOut:
                Tasks.ReceiveData(pdu);
                break;
            case Opcode.TaskManagementRequest:
                ManageTasks(pdu);
                break;
            case Opcode.NopOut when pdu.TaskTag != Pdu.NoTag:
                Reply(Opcode.NopIn, pdu, pdu.Data[..Math.Min(pdu.Data.Length, parameters.MaxSendBytes)].ToArray());
                break;
            case Opcode.TextRequest:
                Reply(Opcode.TextResponse, pdu, discovery.Answer(pdu, parameters.MaxSendBytes));
                break;
            case Opcode.LogoutRequest:
                LogOut(pdu.TaskTag, reason: pdu.Flags & 0x7F);
                break;
        }
    }

    public void StartQueuedTasks() => _tasks?.StartQueued();

    /// <summary>Asks the initiator for a NOP-Out. Discovery sessions have none.</summary>
    public void Ping()
    {
        if (nexus is null)
            return;
        writer.Begin(Opcode.NopIn, Pdu.Final, Pdu.NoTag, isStatus: false).Set32(20, 1);
        writer.End();
    }

    private void Reply(Opcode opcode, Pdu request, byte[] data)
    {
        writer.Begin(opcode, Pdu.Final, request.TaskTag).Set32(20, Pdu.NoTag);
        writer.End(data);
    }

    private void Respond(Opcode opcode, uint tag, byte response)
    {
        writer.Begin(opcode, Pdu.Final, tag)[2] = response;
        writer.End();
    }

    private void ManageTasks(Pdu request)
    {
        if (++_pendingFunctions > MaxPendingFunctions)
            throw new IscsiProtocolException("it has too many unfinished task management requests");
        var tag = request.TaskTag;
        var (response, drained) = TaskManagement.Run(request, target, nexus!, Tasks);
        if (drained.IsCompleted)
            Finish();
        else
            completions.After(drained, Finish);

        void Finish()
        {
            _pendingFunctions--;
            Respond(Opcode.TaskManagementResponse, tag, response);
        }
    }

    private void LogOut(uint tag, int reason)
    {
        const byte RecoveryNotSupported = 2;
        if (reason == RemoveConnectionForRecovery)
        {
            Respond(Opcode.LogoutResponse, tag, RecoveryNotSupported);
            return;
        }

        _isLoggingOut = true;
        _tasks?.Abort(_ => true);
        completions.After(nexus is null ? Task.CompletedTask : target.LogOutAsync(nexus), () =>
        {
            Respond(Opcode.LogoutResponse, tag, 0);
            HasLoggedOut = true;
        });
    }
}
