using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>A file to create.</summary>
/// <param name="Mode">The permissions, and except for a directory the file type.</param>
/// <param name="Umask">Already applied to the mode, unless <see cref="FuseOptions.PosixAcls"/> is set.</param>
/// <param name="Device">A device file's number.</param>
public readonly record struct FuseCreation(uint Mode, uint Umask, uint Device = 0);

/// <summary>The attributes to set; null leaves one unchanged.</summary>
public readonly record struct FuseChanges
{
    /// <summary>The nanoseconds of a time that means "now", as <c>utimensat</c> takes it.</summary>
    public const long Now = (1 << 30) - 1;

    /// <summary>Gets the open file that the change was made through, if the kernel names one.</summary>
    public ulong? Handle { get; init; }
    public uint? Mode { get; init; }
    public uint? User { get; init; }
    public uint? Group { get; init; }
    public long? Size { get; init; }
    public LibC.Timespec? Accessed { get; init; }
    public LibC.Timespec? Modified { get; init; }

    /// <summary>Gets whether to clear set-ID bits. See <see cref="FuseOptions.ClearsPrivileges"/>.</summary>
    public bool ClearSetId { get; init; }
}

/// <summary>Data to write. The memory is valid until the handler's task completes.</summary>
/// <param name="ClearSetId">Whether to clear set-ID bits. See <see cref="FuseOptions.ClearsPrivileges"/>.</param>
public readonly record struct FuseWrite(ulong Handle, long Offset, ReadOnlyMemory<byte> Data, bool ClearSetId)
{
    /// <summary>Gets the current flags of the open file, such as <c>O_APPEND</c>. Writeback has none.</summary>
    public int Flags { get; init; }

    /// <summary>Gets the writing process, as a flush names it. Only direct I/O has one.</summary>
    public ulong LockOwner { get; init; }

    /// <summary>Gets whether the data comes from the page cache.</summary>
    public bool IsWriteback { get; init; }
}

/// <summary>An extended attribute to set.</summary>
/// <param name="ClearSetGroupId">Whether it is an ACL from an unprivileged caller outside the file's group.</param>
public readonly record struct FuseXattr(byte[] Name, byte[] Value, int Flags, bool ClearSetGroupId)
{
    public static bool IsAccessAcl(ReadOnlySpan<byte> name) => name.SequenceEqual("system.posix_acl_access"u8);
}

/// <summary><c>F_RDLCK</c>, <c>F_WRLCK</c> and <c>F_UNLCK</c>.</summary>
public enum FuseLockType
{
    Shared,
    Exclusive,
    Unlocked,
}

/// <summary>A lock on the bytes from <paramref name="Start"/> to <paramref name="End"/>, inclusive.</summary>
/// <param name="Owner">
/// A process for a POSIX lock; an open file for <c>flock</c> and open file description locks.
/// </param>
public readonly record struct FuseLock(
    ulong Owner,
    long Start,
    long End,
    FuseLockType Type,
    uint Process,
    bool IsFlock
);
