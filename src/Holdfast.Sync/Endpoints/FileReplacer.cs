using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Replaces or removes a file without losing a concurrent edit. A check before a rename always leaves a window, so the
/// file is moved aside first, checked there, and put back if it changed or is open for writing.
/// </summary>
/// <param name="expected">The target as it was last examined.</param>
/// <param name="aside">The name on the same file system that the target gets.</param>
internal sealed class FileReplacer(Location target, StatIdentity expected, Location aside) : IDisposable
{
    private const int SetSignal = 10;
    private const int SetLease = 1024;
    private const int ReadLease = 0;
    private const int NoLease = 2;

    // A broken lease raises SIGIO by default, which would end the process. SIGURG is ignored.
    private const int IgnoredSignal = 23;

    private readonly bool _isNative = VolumeStat.Of(target.Directory).IsNative;
    private Descriptor? _probe;

    /// <summary>Gets whether <c>aside</c> is a name in the tree, which a user may take at any time.</summary>
    public bool IsConflict { get; init; }

    /// <summary>An unused name in the tree for a file that has lost its own.</summary>
    public static Location RescueName(Descriptor directory) => new(directory, $"sync-rescued-{Guid.NewGuid():N}");

    /// <summary>Returns false if the target changed. The replacement then has its old name.</summary>
    /// <param name="isPrivate">
    /// Whether the replacement is outside the tree, so that a crash may leave it anywhere.
    /// </param>
    public bool Replace(Location replacement, bool isPrivate)
    {
        if (isPrivate && !IsConflict && TryExchange(replacement) is { } exchanged)
            return exchanged;
        if (!Remove())
            return false;
        var placed = false;
        try
        {
            return placed = replacement.TryMoveTo(target);
        }
        finally
        {
            if (!placed)
                PutBack();
        }
    }

    /// <summary>Returns false if the target changed.</summary>
    public bool Remove()
    {
        RefuseIfOpenForWriting();
        if (IsConflict)
            return target.TryMoveTo(aside);
        target.MoveToUnused(aside);
        if (IsUntouched())
            return true;
        PutBack();
        return false;
    }

    public void Dispose() => _probe?.Dispose();

    // Returns null where the file system cannot exchange.
    private bool? TryExchange(Location replacement)
    {
        RefuseIfOpenForWriting();
        var ours = replacement.Stat().Identity;
        replacement.MoveToUnused(aside);
        var exchanged = false;
        try
        {
            if (!(exchanged = aside.TryExchange(target)))
                return null;
        }
        finally
        {
            if (!exchanged)
                aside.MoveToUnused(replacement);
        }

        if (IsUntouched())
            return true;
        if (target.TryStat() is null)
            PutBack();
        else if (aside.TryExchange(target) && Matches(aside.Stat().Identity, ours))
            aside.MoveToUnused(replacement);
        else
            Rescue();
        return false;
    }

    private bool Matches(StatIdentity found, StatIdentity wanted) =>
        (_isNative ? found : found with { Inode = wanted.Inode }).EqualsExceptCtime(wanted);

    // In this order: no writer can open the file any more, so one that is not there now has finished.
    private bool IsUntouched() => !HasWriter() && aside.TryStat() is { } stat && Matches(stat.Identity, expected);

    private void PutBack()
    {
        if (!aside.TryMoveTo(target) && !IsConflict && !IsUntouched())
            Rescue();
    }

    // Two edits arrived within one replacement. The one that lost its name stays visible beside the other.
    private void Rescue() => aside.TryMoveTo(RescueName(target.Directory));

    private void RefuseIfOpenForWriting()
    {
        // Network file systems refuse leases for other reasons too.
        if (_probe is null && _isNative && target.TryStat()?.Kind == EntryKind.File && target.Allows(Location.Read))
            _probe = target.OpenToRead();
        if (HasWriter())
            throw new LinuxError(Errno.WouldBlock, "lease");
    }

    // The kernel grants a read lease only if nobody has the file open for writing.
    private bool HasWriter()
    {
        if (_probe is null)
            return false;
        _ = LibC.fcntl(_probe.Number, SetSignal, IgnoredSignal);
        if (LibC.fcntl(_probe.Number, SetLease, ReadLease) != 0)
            return Marshal.GetLastPInvokeError() == Errno.WouldBlock;
        _ = LibC.fcntl(_probe.Number, SetLease, NoLease);
        return false;
    }
}
