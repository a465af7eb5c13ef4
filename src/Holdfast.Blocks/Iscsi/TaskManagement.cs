using Holdfast.Blocks.Iscsi.Pdus;
using Holdfast.Blocks.Scsi;

namespace Holdfast.Blocks.Iscsi;

/// <summary>Task management functions (RFC 7143, 11.5 and 11.6).</summary>
internal static class TaskManagement
{
    private const int AbortTask = 1;
    private const int AbortTaskSet = 2;
    private const int ClearTaskSet = 4;
    private const int LogicalUnitReset = 5;
    private const int TargetWarmReset = 6;

    private const byte Complete = 0;
    private const byte TaskDoesNotExist = 1;
    private const byte LunDoesNotExist = 2;
    private const byte NotSupported = 5;

    /// <summary>Returns the response, which must wait until the aborted writes can no longer change the disk.</summary>
    public static (byte Response, Task Drained) Run(Pdu request, ScsiTarget target, Nexus nexus, TaskSet tasks)
    {
        var (function, referencedTag) = (request.Flags & 0x7F, request.Header.Get32(20));
        if (function == TargetWarmReset)
        {
            tasks.Abort(_ => true);
            return (Complete, Task.WhenAll(target.Units.Select(unit => unit.Access.AbortAllAsync(isReset: true))));
        }

        if (function is not (AbortTask or AbortTaskSet or ClearTaskSet or LogicalUnitReset))
            return (NotSupported, Task.CompletedTask);
        if (target.Find(request.Lun) is not { } addressed)
            return (LunDoesNotExist, Task.CompletedTask);

        var count = tasks.Abort(task =>
            task.Request.Unit == addressed && (function != AbortTask || task.Tag == referencedTag)
        );
        return function is AbortTask or AbortTaskSet
            ? (
                function == AbortTask && count == 0 ? TaskDoesNotExist : Complete,
                addressed.Access.DrainAsync(nexus.Port)
            )
            : (Complete, addressed.Access.AbortAllAsync(isReset: function == LogicalUnitReset));
    }
}
