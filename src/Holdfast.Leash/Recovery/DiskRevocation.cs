using Holdfast.Leash.Native;
using Holdfast.Leash.Revoking;

namespace Holdfast.Leash.Recovery;

/// <summary>
/// A revocation whose steps wait for a disk, on a thread of its own while leftovers are swept: a disk that does not answer must not keep
/// an address, a service or another disk here that the next owner is about to take.
/// </summary>
/// <param name="line">Its line of the revoke list; even to read it may mean to look at the disk.</param>
internal sealed class DiskRevocation(string line) : Revocation
{
    private readonly Lazy<Revocation?> _steps = new(() => Parse(line));
    private readonly Lock _gate = new();
    private RevocationPass _pass;
    private Thread? _thread;
    private volatile bool _isGone;

    /// <summary>Whether a line of the revoke list is such a one.</summary>
    public static bool IsFor(string line) => line.Split('\t') is ["mount" or "fuse" or "file", ..];

    public override bool Step(RevocationPass pass)
    {
        lock (_gate) _pass = pass;
        if (_thread is null && Threads.TryStart("sweep", Run, out var started)) _thread = started;
        if (_thread is null) Try(pass); // A machine without room for a thread is swept one by one.
        return _isGone;
    }

    /// <summary>After the last step: waits until that was made, at most until a time of the boot clock in nanoseconds. Returns whether the effect is verified gone.</summary>
    public bool Finish(long until)
    {
        _thread?.Join(TimeSpan.FromTicks(Math.Max(0, until - BootClock.Now.BootNanoseconds) / 100));
        return _isGone;
    }

    private void Run()
    {
        using var pause = new Alarm();
        while (true)
        {
            RevocationPass pass;
            lock (_gate) pass = _pass;
            Try(pass);
            if (_isGone || pass.IsLast) return;
            pause.SleepUntil(BootClock.Now.BootNanoseconds + Leftovers.PauseNanoseconds);
        }
    }

    // While a process is left it may make the effect again.
    private void Try(RevocationPass pass) => _isGone = (_steps.Value?.Step(pass) ?? true) && pass.ProcessesOver;
}
