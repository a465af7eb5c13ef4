using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Revoking;

namespace Holdfast.Leash.Recovery;

/// <summary>
/// Fails the frozen I/O of a replicated disk during a sweep, which cannot count on an agent. Until then the disk cannot
/// be unmounted, and its killed writers cannot exit. It repeats, because DRBD freezes only when the peer takes over.
/// </summary>
internal sealed class ReplicaAbort(string device, string runDirectory) : Revocation
{
    /// <summary>Longer than any profile's kill time, so that the sweep has killed the writers.</summary>
    private const long DelayNanoseconds = 1_000_000_000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private readonly string[] _abort = ReplicatedMounts.AbortCommand(device, ReplicatedMounts.DevicesIn(runDirectory));
    private long _due = BootClock.Now.BootNanoseconds + DelayNanoseconds;
    private CommandRevocation? _running;

    /// <summary>Returns false only while the command runs, so that it cannot outlast the sweep.</summary>
    public override bool Step(RevocationPass pass)
    {
        if (BootClock.Now.BootNanoseconds < _due)
            return true;
        _running ??= new(Limit, _abort, []);
        if (!_running.Step(pass with { ProcessesOver = true }))
            return false;
        (_running, _due) = (null, BootClock.Now.BootNanoseconds + DelayNanoseconds);
        return true;
    }
}
