using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>A request in a receive buffer. Offsets count from the end of <c>fuse_in_header</c>.</summary>
internal readonly struct FuseMessage(byte[] buffer, int length)
{
    private const int HeaderSize = 40;

    public FuseOpcode Opcode => (FuseOpcode)Read<uint>(4);

    public ulong Unique => Read<ulong>(8);

    public ulong Node => Read<ulong>(16);

    public FuseRequest ToRequest(CancellationToken interrupted, CancellationToken stopping) =>
        new(Node, Read<uint>(24), Read<uint>(28), Read<uint>(32), interrupted, stopping);

    public int Int32(int offset) => Read<int>(HeaderSize + offset);

    public uint UInt32(int offset) => Read<uint>(HeaderSize + offset);

    public long Int64(int offset) => Read<long>(HeaderSize + offset);

    public ulong UInt64(int offset) => Read<ulong>(HeaderSize + offset);

    public bool HasFlag(int offset, int bit) => (UInt32(offset) & (1u << bit)) != 0;

    public ReadOnlyMemory<byte> From(int offset) => buffer.AsMemory((HeaderSize + offset)..length);

    public byte[] Name(int offset)
    {
        var rest = From(offset).Span;
        return rest[..rest.IndexOf((byte)0)].ToArray();
    }

    public byte[] SecondName(int offset) => Name(offset + From(offset).Span.IndexOf((byte)0) + 1);

    /// <summary>Reads <c>fuse_setattr_in</c>, whose first word has the <c>FATTR_*</c> bits.</summary>
    public FuseChanges ToChanges() =>
        new()
        {
            Mode = HasFlag(0, 0) ? UInt32(68) : null,
            User = HasFlag(0, 1) ? UInt32(76) : null,
            Group = HasFlag(0, 2) ? UInt32(80) : null,
            Size = HasFlag(0, 3) ? Int64(16) : null,
            Accessed = HasFlag(0, 4) ? Time(32, 56, isNow: HasFlag(0, 7)) : null,
            Modified = HasFlag(0, 5) ? Time(40, 60, isNow: HasFlag(0, 8)) : null,
            Handle = HasFlag(0, 6) ? UInt64(8) : null,
            ClearSetId = HasFlag(0, 11),
        };

    /// <summary>Reads <c>fuse_write_in</c>.</summary>
    public FuseWrite ToWrite() =>
        new(UInt64(0), Int64(8), From(40)[..Int32(16)], HasFlag(20, 2))
        {
            Flags = HasFlag(20, 0) ? 0 : Int32(32),
            LockOwner = UInt64(24),
            IsWriteback = HasFlag(20, 0),
        };

    /// <summary>Reads <c>fuse_setxattr_in</c>. With its short form, only root keeps a set-group-ID bit.</summary>
    public FuseXattr ToXattr(bool isExtended, uint user)
    {
        var name = Name(isExtended ? 16 : 8);
        var clearSetGroupId = FuseXattr.IsAccessAcl(name) && (isExtended ? HasFlag(8, 0) : user != 0);
        return new(name, From(8)[^Int32(0)..].ToArray(), Int32(4), clearSetGroupId);
    }

    /// <summary>Reads <c>fuse_lk_in</c>.</summary>
    public FuseLock ToLock() =>
        new(UInt64(8), Int64(16), Int64(24), (FuseLockType)Int32(32), UInt32(36), HasFlag(40, 0));

    private LibC.Timespec Time(int seconds, int nanoseconds, bool isNow) =>
        new() { Seconds = Int64(seconds), Nanoseconds = isNow ? FuseChanges.Now : UInt32(nanoseconds) };

    private T Read<T>(int offset)
        where T : unmanaged => MemoryMarshal.Read<T>(buffer.AsSpan(offset..length));
}
