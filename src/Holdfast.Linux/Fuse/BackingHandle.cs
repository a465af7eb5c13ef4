using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Fuse;

/// <summary>An open backing file. Its failures are answers to the request.</summary>
public sealed unsafe class BackingHandle : SafeHandleMinusOneIsInvalid
{
    private const int DuplicateCloseOnExec = 1030;
    private const int MaxXattrBytes = 64 * 1024;
    private const uint SetUserId = 0x800;
    private const uint SetGroupId = 0x400;
    private const uint GroupExecute = 0x8;

    /// <param name="result">What the call that opened it returned.</param>
    public BackingHandle(int result)
        : base(ownsHandle: true) => SetHandle((int)Check(result));

    public int Number => IsClosed ? throw new FuseException(Errno.BadDescriptor) : (int)handle;

    /// <summary>Gets a path for the calls that take no <c>O_PATH</c> descriptor. It never follows a symlink.</summary>
    public byte[] Path =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{Number}\0"));

    public static long Check(long result) => result >= 0 ? result : throw FuseException.Last();

    public BackingHandle Duplicate() => new(LibC.fcntl(Number, DuplicateCloseOnExec, 0));

    public BackingHandle Reopen(int flags)
    {
        fixed (byte* path = Path)
            return new(LibC.openat(LibC.AtCurrentDirectory, path, flags | LibC.CloseOnExec, 0));
    }

    public LibC.Statx Stat()
    {
        LibC.Statx stat;
        byte empty = 0;
        Check(LibC.statx(Number, &empty, LibC.AtEmptyPath, LibC.BasicStats, &stat));
        return stat;
    }

    public void SetMode(uint mode)
    {
        fixed (byte* path = Path)
            Check(LibC.fchmodat(LibC.AtCurrentDirectory, path, mode & 0xFFF, 0));
    }

    /// <summary>Clears the set-ID bits that a write by an unprivileged user clears.</summary>
    public void ClearSetId()
    {
        uint mode = Stat().Mode;
        var cleared = mode & ~(SetUserId | ((mode & GroupExecute) != 0 ? SetGroupId : 0));
        if (cleared != mode)
            SetMode(cleared);
    }

    public void SetOwner(uint? user, uint? group)
    {
        byte empty = 0;
        Check(LibC.fchownat(Number, &empty, user ?? uint.MaxValue, group ?? uint.MaxValue, LibC.AtEmptyPath));
    }

    /// <summary>Returns an extended attribute, or null if the file has none of this name.</summary>
    public byte[]? GetXattr(ReadOnlySpan<byte> name)
    {
        fixed (
            byte* path = Path,
                key = (byte[])[.. name, 0]
        )
        {
            // Most requests are for an ACL that does not exist, and need no buffer.
            for (var capacity = 0; ; capacity = MaxXattrBytes)
            {
                var value = GC.AllocateUninitializedArray<byte>(capacity);
                fixed (byte* bytes = value)
                {
                    var length = LibC.getxattr(path, key, bytes, (nuint)capacity);
                    if (length < 0 && Marshal.GetLastPInvokeError() == Errno.NoData)
                        return null;
                    if (Check(length) <= capacity)
                        return value[..(int)length];
                }
            }
        }
    }

    public bool HasXattrs()
    {
        fixed (byte* path = Path)
            return Check(LibC.listxattr(path, null, 0)) > 0;
    }

    public byte[] ListXattrs()
    {
        var names = GC.AllocateUninitializedArray<byte>(MaxXattrBytes);
        fixed (
            byte* path = Path,
                bytes = names
        )
            return names[..(int)Check(LibC.listxattr(path, bytes, MaxXattrBytes))];
    }

    public void SetXattr(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, int flags, bool clearSetGroupId = false)
    {
        // The backing file system sees root, so it would keep a set-group-ID bit that the caller must lose.
        if (clearSetGroupId && Stat() is var stat && (stat.Mode & SetGroupId) != 0)
            SetMode(stat.Mode & ~SetGroupId);
        fixed (
            byte* path = Path,
                key = (byte[])[.. name, 0],
                bytes = value
        )
            Check(LibC.setxattr(path, key, bytes, (nuint)value.Length, flags));
    }

    public void RemoveXattr(ReadOnlySpan<byte> name)
    {
        fixed (
            byte* path = Path,
                key = (byte[])[.. name, 0]
        )
            Check(LibC.removexattr(path, key));
    }

    public FuseSpace GetSpace()
    {
        var space = stackalloc ulong[16];
        Check(LibC.fstatfs(Number, (long*)space));
        return new(space[2], space[3], space[4], space[5], space[6], (uint)space[1], (uint)space[8], (uint)space[9]);
    }

    /// <summary>Fills the buffer, unless the file ends.</summary>
    public int Read(Span<byte> buffer, long offset)
    {
        var done = 0;
        fixed (byte* bytes = buffer)
        {
            for (var count = -1; count != 0 && done < buffer.Length; done += count)
                count = (int)Check(LibC.pread(Number, bytes + done, (nuint)(buffer.Length - done), offset + done));
        }

        return done;
    }

    public int Write(ReadOnlySpan<byte> data, long offset)
    {
        fixed (byte* bytes = data)
            return (int)Check(LibC.pwrite(Number, bytes, (nuint)data.Length, offset));
    }

    public void Sync(bool dataOnly) => Check(dataOnly ? LibC.fdatasync(Number) : LibC.fsync(Number));

    protected override bool ReleaseHandle() => LibC.close((int)handle) == 0;
}
