using System.Globalization;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Blocks.Hydration;

// The file's identity is a hidden hard link. It follows renames, and keeps the inode number from being reused.
internal sealed unsafe partial class PendingFile
{
    public const long OmitTime = (1L << 30) - 2; // UTIME_OMIT

    private bool _isReleased;
    private bool _isDeleted;
    private int _users;
    private (long Seconds, int Nanoseconds) _hiddenChange;
    private (long Seconds, int Nanoseconds) _shownChange;

    private Descriptor Links => _all.LinksOf(Entry.Target);

    private LinuxPath Link => LinuxPath.Of(Entry.Link.ToString(CultureInfo.InvariantCulture));

    /// <summary>Catches up with what the previous process did but did not record.</summary>
    /// <returns>The backing file's status; null if the file is complete.</returns>
    public LibC.Statx? Recover()
    {
        lock (_lock)
        {
            ReleaseIfComplete();
            if (IsComplete)
                return null;
            var stat = StatLink();
            DropFrom((long)stat.Size);
            DropIfDeleted(stat);
            if (!_isModified && (stat.Modified.Seconds, (int)stat.Modified.Nanoseconds) != Entry.Modified)
            {
                using var file = Open();
                SetModified(file, Entry.Modified);
            }

            return stat;
        }
    }

    /// <summary>Notes that the kernel knows the inode. False if the inode number may belong to another file.</summary>
    public bool TryAddUser()
    {
        lock (_lock)
        {
            if (!_isReleased)
                _users++;
            return !_isReleased;
        }
    }

    /// <summary>A deleted file is hydrated for as long as somebody can read it.</summary>
    public void RemoveUser()
    {
        lock (_lock)
        {
            if (--_users == 0 && !_isReleased)
                DropIfDeleted(StatLink());
        }
    }

    /// <summary>Reads the file's status, without the traces of hydration.</summary>
    public LibC.Statx Stat(BackingHandle file)
    {
        lock (_lock)
        {
            var stat = file.Stat();
            if ((stat.Changed.Seconds, (int)stat.Changed.Nanoseconds) == _hiddenChange)
                stat.Changed = new() { Seconds = _shownChange.Seconds, Nanoseconds = (uint)_shownChange.Nanoseconds };
            if (_isReleased)
                return stat;

            // Archivers skip the content of a file without blocks.
            stat.Blocks = Math.Max(stat.Blocks, (Math.Min(stat.Size, (ulong)Entry.Offsets[^1]) + 511) / 512);
            stat.Links--;
            return stat;
        }
    }

    private static void SetModified(Descriptor file, (long Seconds, int Nanoseconds) time)
    {
        var times = stackalloc long[4] { 0, OmitTime, time.Seconds, time.Nanoseconds };
        if (LibC.futimens(file.Number, times) != 0)
            throw LinuxError.Last("utimensat");
    }

    private LibC.Statx StatLink()
    {
        LibC.Statx stat;
        fixed (byte* name = Link.Terminated)
        {
            return LibC.statx(Links.Number, name, LibC.AtNoFollow, LibC.BasicStats, &stat) == 0
                ? stat
                : throw LinuxError.Last("stat");
        }
    }

    private Descriptor Open() => Descriptor.OpenAt(Links.Number, Link.Terminated, LibC.WriteOnly, 0);

    // Otherwise a backup would find that the file changed while it was read.
    private void HideChange(in FileStat before, in FileStat after)
    {
        if (before.Changed != _hiddenChange)
            _shownChange = before.Changed;
        _hiddenChange = after.Changed;
    }

    private void DropIfDeleted(in LibC.Statx stat)
    {
        if (stat.Links > 1)
            return;
        _isDeleted = true;
        DropFrom(0);
    }

    private void ReleaseIfComplete()
    {
        if (!IsComplete || _isReleased)
            return;
        using var file = Descriptor.TryOpenBeneath(Links, Link, LibC.PathOnly);
        if (file is not null)
        {
            var before = FileStat.Of(file);
            fixed (byte* name = Link.Terminated)
            {
                if (LibC.unlinkat(Links.Number, name, 0) != 0)
                    throw LinuxError.Last("unlink");
            }

            HideChange(before, FileStat.Of(file));
        }

        _isReleased = true;
        _all.AddComplete();
    }
}
