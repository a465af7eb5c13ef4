using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Mounts;

/// <summary>
/// One time that a file system is held still: what was written is on the disk, its journal is empty, and whoever writes waits. It ends
/// by itself: at its limit, when nobody keeps it any more, and with whatever ends the mount. Its fields change under the gate.
/// </summary>
internal sealed class Freeze(long limitNanoseconds)
{
    private const long KeptForNanoseconds = Protocol.FreezeRequest.KeptForSeconds * 1_000_000_000L;

    private long _since;
    private long _until;
    private long _keptUntil;
    private int _root = -1;

    /// <summary>Gets whether writers wait now.</summary>
    public bool IsFrozen => _root >= 0;

    /// <summary>Gets whether it is thawed, or was never frozen. Then <see cref="Why"/> says why.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Gets why it ended or is to end; null while it goes on.</summary>
    public string? Why { get; private set; }

    /// <summary>Gets whether it was held until somebody asked for its end, without a break.</summary>
    public bool WasHeld { get; private set; }

    /// <summary>Gets how long writers waited.</summary>
    public TimeSpan Took { get; private set; }

    /// <summary>Gets who waits for its end. On the queue only.</summary>
    public List<Action> Waiting { get; } = [];

    /// <summary>Takes note that it is frozen.</summary>
    /// <param name="root">A descriptor of the file system's root, for the thaw: by then its path may lead elsewhere, and while it is open nothing is unmounted.</param>
    /// <param name="since">From when writers may have waited.</param>
    public void Begun(int root, long since) => (_root, _since, _until, _keptUntil) = (root, since, since + limitNanoseconds, since + KeptForNanoseconds);

    /// <summary>Puts its end off once more, never beyond its limit.</summary>
    public void Keep(LeashInstant now) => _keptUntil = now.BootNanoseconds + KeptForNanoseconds;

    /// <summary>Has it end as soon as its keeper looks.</summary>
    public void End(string why) => Why ??= why;

    /// <summary>Takes note that it could not be frozen.</summary>
    public void Failed(string why) => (IsOver, Why) = (true, why);

    /// <summary>When it ends if nothing else happens; passed when that is due.</summary>
    public long EndsAt(LeashInstant now)
    {
        if (Why is null && now.BootNanoseconds >= _until) Why = "its time limit expired";
        else if (Why is null && now.BootNanoseconds >= _keptUntil) Why = "its keepalives stopped";
        return Why is null ? Math.Min(_until, _keptUntil) : 0;
    }

    /// <summary>Thaws. May wait for a file system that is just being unmounted or synchronised; not under the gate, and by its keeper alone.</summary>
    /// <param name="asked">Whether who asked for the freeze asks for its end.</param>
    public void Thaw(bool asked)
    {
        // Refused when it is not frozen any more: then somebody else thawed it, and writes may have come between.
        var held = FileSystemMount.Thaw(_root);
        Took = TimeSpan.FromTicks((BootClock.Now.BootNanoseconds - _since) / 100);
        Libc.close(_root);
        if (!held) Why = "another program thawed it";
        (_root, WasHeld, IsOver) = (-1, held && asked, true);
    }
}
