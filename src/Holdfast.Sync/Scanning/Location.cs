using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Scanning;

/// <summary>
/// One name in an open directory. No call follows a symlink. Failures throw <see cref="LinuxError"/>.
/// </summary>
internal readonly unsafe struct Location(Descriptor directory, ReadOnlySpan<byte> name)
{
    public const int Read = 4;
    public const int Write = 2;
    public const int Search = 1;

    private const uint NoReplace = 1;
    private const uint Exchange = 2;
    private const int EffectiveIds = 0x200;
    private const long OmitTime = (1 << 30) - 2;

    private readonly byte[] _name = [.. name, 0];

    public Location(Descriptor directory, string name)
        : this(directory, Encoding.UTF8.GetBytes(name)) { }

    public Descriptor Directory { get; } = directory;

    public ReadOnlySpan<byte> Name => _name.AsSpan(..^1);

    private static int LastError => Marshal.GetLastPInvokeError();

    /// <summary>The path by which calls without a descriptor argument reach an open file.</summary>
    public static string ProcPath(Descriptor file) =>
        string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{file.Number}");

    /// <summary>Fills the argument of utimensat: the atime stays.</summary>
    public static void FillTimes(long* times, long modified)
    {
        var (seconds, rest) = Math.DivRem(modified, 1_000_000_000);
        (times[0], times[1]) = (0, OmitTime);
        (times[2], times[3]) = rest < 0 ? (seconds - 1, rest + 1_000_000_000) : (seconds, rest);
    }

    /// <summary>Returns null if nothing has this name.</summary>
    public DiskStat? TryStat(bool mayBeCached = false)
    {
        LibC.Statx stat;
        var flags = LibC.AtNoFollow | (mayBeCached ? 0 : DiskStat.Uncached);
        fixed (byte* path = _name)
        {
            if (LibC.statx(Directory.Number, path, flags, DiskStat.Fields, &stat) == 0)
                return new(stat);
        }

        return LastError is Errno.NoSuchFile or Errno.NotAFolder ? null : throw LinuxError.Last("stat");
    }

    /// <summary>Finds the kind without mounting anything or waiting for a server. Returns null on any error.</summary>
    public EntryKind? PeekKind()
    {
        const int NoAutomount = 0x800;
        const int DontSync = 0x4000;
        LibC.Statx stat;
        var flags = LibC.AtNoFollow | NoAutomount | DontSync;
        fixed (byte* path = _name)
        {
            var result = LibC.statx(Directory.Number, path, flags, DiskStat.Fields, &stat);
            return result == 0 ? new DiskStat(stat).Kind : null;
        }
    }

    public DiskStat Stat() => TryStat() ?? throw new LinuxError(Errno.NoSuchFile, "stat");

    public Descriptor Open(int flags, uint mode = 0) =>
        Descriptor.OpenAt(Directory.Number, _name, flags | LibC.NoFollow, mode);

    /// <summary>Does not block on a FIFO, and as root leaves the atime alone.</summary>
    public Descriptor OpenToRead()
    {
        try
        {
            return Open(LibC.NonBlocking | (Environment.IsPrivilegedProcess ? LibC.NoAccessTime : 0));
        }
        catch (LinuxError error) when (error.Number == Errno.NotPermitted)
        {
            return Open(LibC.NonBlocking);
        }
    }

    public Descriptor OpenDirectory() => Open(LibC.Directory);

    public bool Allows(int access)
    {
        fixed (byte* path = _name)
            return LibC.faccessat(Directory.Number, path, access, EffectiveIds) == 0;
    }

    /// <summary>Returns false if the name exists.</summary>
    public bool TryCreateDirectory(uint mode)
    {
        fixed (byte* path = _name)
            return Check(LibC.mkdirat(Directory.Number, path, mode), "mkdir", tolerated: Errno.Exists);
    }

    public void CreateSymlink(ReadOnlySpan<byte> target)
    {
        byte[] terminated = [.. target, 0];
        fixed (
            byte* path = _name,
                text = terminated
        )
            Check(LibC.symlinkat(text, Directory.Number, path), "symlink");
    }

    public byte[] ReadLink()
    {
        var target = stackalloc byte[SyncPath.MaxLength + 1];
        fixed (byte* path = _name)
        {
            var length = LibC.readlinkat(Directory.Number, path, target, SyncPath.MaxLength + 1);
            return length < 0 ? throw LinuxError.Last("readlink") : new Span<byte>(target, (int)length).ToArray();
        }
    }

    public bool TrySetModified(long nanoseconds)
    {
        var times = stackalloc long[4];
        FillTimes(times, nanoseconds);
        fixed (byte* path = _name)
            return LibC.utimensat(Directory.Number, path, times, LibC.AtNoFollow) == 0;
    }

    public bool TryLinkTo(Location target)
    {
        fixed (
            byte* from = _name,
                to = target._name
        )
            return LibC.linkat(Directory.Number, from, target.Directory.Number, to, 0) == 0;
    }

    /// <summary>Renames without overwriting. Returns false if the target exists.</summary>
    public bool TryMoveTo(Location target)
    {
        if (Rename(target, NoReplace) == 0)
            return true;

        // The SMB client remembers other spellings of a renamed file. One stat expires such a name, the next drops it.
        if (LastError == Errno.Exists)
            return (target.TryStat() ?? target.TryStat()) is null
                && Check(Rename(target, NoReplace), "rename", tolerated: Errno.Exists);
        if (!LacksRenameFlags())
            throw LinuxError.Last("rename");

        // A link never overwrites either. Without links, only a check immediately before the rename is left.
        if (!TryLinkTo(target))
            return LastError != Errno.Exists && target.TryStat() is null && Check(Rename(target, 0), "rename");
        try
        {
            Unlink();
            return true;
        }
        catch (LinuxError)
        {
            target.Unlink();
            throw;
        }
    }

    /// <summary>
    /// Renames to a name that only this process uses, so that exactly one file moves on any file system.
    /// </summary>
    public void MoveToUnused(Location target) => Check(Rename(target, 0), "rename");

    /// <summary>Swaps two names atomically. Returns false if the file system cannot.</summary>
    public bool TryExchange(Location other) =>
        Rename(other, Exchange) == 0 || (!LacksRenameFlags() && Check(-1, "rename"));

    public void Unlink()
    {
        fixed (byte* path = _name)
            Check(LibC.unlinkat(Directory.Number, path, 0), "unlink", tolerated: Errno.NoSuchFile);
    }

    public void RemoveDirectory()
    {
        fixed (byte* path = _name)
            Check(LibC.unlinkat(Directory.Number, path, LibC.AtRemoveDirectory), "rmdir");
    }

    /// <summary>Removes one of the endpoint's own files or empty directories, if possible.</summary>
    public void Discard()
    {
        fixed (byte* path = _name)
        {
            if (LibC.unlinkat(Directory.Number, path, 0) != 0 && LastError == Errno.IsAFolder)
                _ = LibC.unlinkat(Directory.Number, path, LibC.AtRemoveDirectory);
        }
    }

    private static bool LacksRenameFlags() =>
        LastError is Errno.InvalidArgument or Errno.NotImplemented or Errno.NotSupported;

    private static bool Check(int result, string operation, int tolerated = 0) =>
        result == 0 || (LastError == tolerated ? false : throw LinuxError.Last(operation));

    private int Rename(Location target, uint flags)
    {
        fixed (
            byte* from = _name,
                to = target._name
        )
            return LibC.renameat2(Directory.Number, from, target.Directory.Number, to, flags);
    }
}
