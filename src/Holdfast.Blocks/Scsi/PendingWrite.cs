namespace Holdfast.Blocks.Scsi;

/// <summary>An admitted write that may still change the disk. Its task completes when it no longer can.</summary>
internal sealed class PendingWrite(string port, bool isAtomic, Task turn)
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public string Port => port;

    public bool IsAtomic => isAtomic;

    /// <summary>Gets the end of the earlier writes that must not run at the same time.</summary>
    public Task Turn => turn;
}
