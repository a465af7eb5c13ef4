using Holdfast.Leash.Core;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Units;

namespace Holdfast.Leash.Guarding;

/// <summary>
/// Decides whether a unit that outlived its lease can still write. Only that justifies a reset (ADR 57).
/// Call under the gate; nothing here allocates.
/// </summary>
internal static class WriteHazard
{
    /// <summary>
    /// How long a drained file system may stay mounted beyond K. It is bounded because some kernels write the
    /// superblock once more when they unmount it.
    /// </summary>
    public static readonly TimeSpan UnmountGrace = TimeSpan.FromSeconds(10);

    /// <summary>Returns the first unit that can still write, or null.</summary>
    public static UnitEntry? Find(LeashCore core, TimeSpan overdue)
    {
        for (var i = 0; i < core.Units.Count; i++)
        {
            if (CanWrite(core.Units[i], overdue))
                return core.Units[i];
        }

        return null;
    }

    public static bool CanWrite(UnitEntry unit, TimeSpan overdue) =>
        unit switch
        {
            { IsInfrastructure: true } or { Gone: true } or { Phase: UnitPhase.Preparing } => false,
            ProcessUnit process => CanRun(process)
                || !(
                    process.IsRevoked
                    || !process.HasActiveEffects
                    || (process.AreEffectsSilenced && overdue < UnmountGrace)
                ),
            MountUnit mount => !((mount.IsDrained || mount.IsReplicated) && overdue < UnmountGrace),
            _ => true,
        };

    /// <summary>Explains why a unit can still write.</summary>
    public static string Reason(UnitEntry unit) =>
        unit switch
        {
            ProcessUnit process when CanRun(process) => "its processes could not be killed",
            ProcessUnit => "its service, mount, address or stop action was still active",
            MountUnit { IsDrained: true } => "its file system could not be unmounted",
            MountUnit => "its file system could not be shut down, or its disk did not respond",
            { Kind: UnitKind.Address } => "its IP address could not be removed",
            _ => "its disk did not respond",
        };

    /// <summary>Whether a unit was killed and runs no code any more, although the kernel has not ended it yet.</summary>
    public static bool IsKilled(UnitEntry unit) =>
        unit is ProcessUnit { Phase: UnitPhase.Ending, InitFd: >= 0 } process && !CanRun(process);

    // A unit without an init either has exited or was never allowed to run its command.
    private static bool CanRun(ProcessUnit process) =>
        process.Entering > 0 || (process.InitFd >= 0 && !PidNamespace.IsKilled(process.InitPid, process.InitFd));
}
