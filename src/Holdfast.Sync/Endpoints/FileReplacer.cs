using System.Security.Cryptography;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Replaces or removes a file without losing a concurrent edit. A check before a rename always leaves a window, so the
/// file is moved aside first, checked there, and put back if it changed or is open for writing.
/// </summary>
/// <param name="path">The target's path in the tree.</param>
/// <param name="expected">The target as it was last examined.</param>
/// <param name="aside">The name on the same file system that the target gets.</param>
internal sealed class FileReplacer(SyncPath path, Location target, StatIdentity expected, Location aside) : IDisposable
{
    private readonly VolumeStat _volume = VolumeStat.Of(target.Directory);
    private Descriptor? _probe;

    /// <summary>Gets whether <c>aside</c> is a name in the tree, which a user may take at any time.</summary>
    public bool IsConflict { get; init; }

    /// <summary>Gets where an edit was saved that lost its name to another. The caller must report it.</summary>
    public SyncPath? Rescued { get; private set; }

    /// <summary>An unused path for a file that has lost its own, such as <c>report.rescued-1a2b3c4d.docx</c>.</summary>
    public static SyncPath RescuePath(SyncPath path)
    {
        var marker = $".rescued-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

        // If the path has no room for the marker, only the name of the result is valid.
        return ConflictName.Mark(path, marker) ?? SyncPath.Parse(marker[1..]);
    }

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
        try
        {
            if (IsConflict)
                return target.TryMoveTo(aside);
            target.MoveToUnused(aside);
        }
        catch (LinuxError error) when (error.Number == Errno.Busy && _volume.IsSmb)
        {
            throw new LinuxError(Errno.WouldBlock, "rename"); // A sharing violation
        }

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
        (_volume.IsNative ? found : found with { Inode = wanted.Inode }).EqualsExceptCtime(wanted);

    // In this order: no writer can open the file any more, so one that is not there now has finished.
    private bool IsUntouched() => !HasWriter() && aside.TryStat() is { } stat && Matches(stat.Identity, expected);

    private void PutBack()
    {
        if (!aside.TryMoveTo(target) && !IsConflict && !IsUntouched())
            Rescue();
    }

    // Two edits arrived within one replacement. The one that lost its name stays visible beside the other.
    private void Rescue()
    {
        SyncPath rescued;
        do rescued = RescuePath(path);
        while (!aside.TryMoveTo(new(target.Directory, rescued.Name)));
        Rescued = rescued;
    }

    private void RefuseIfOpenForWriting()
    {
        // Network file systems refuse leases for other reasons too.
        if (
            _probe is null
            && _volume.IsNative
            && target.TryStat()?.Kind == EntryKind.File
            && target.Allows(Location.Read)
        )
            _probe = target.OpenToRead();
        if (HasWriter())
            throw new LinuxError(Errno.WouldBlock, "lease");
    }

    private bool HasWriter() => _probe is not null && FileLease.HasWriters(_probe.Number);
}
