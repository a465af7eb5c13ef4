using System.Runtime.InteropServices;

namespace Holdfast.Volumes.Protocol;

/// <summary>A <c>linux_dirent64</c> at the start of a buffer.</summary>
internal readonly ref struct DirectoryRecord(ReadOnlySpan<byte> bytes)
{
    public const int NameOffset = 19;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public ulong Inode => MemoryMarshal.Read<ulong>(_bytes);

    public long NextOffset => MemoryMarshal.Read<long>(_bytes[8..]);

    public int Length => MemoryMarshal.Read<ushort>(_bytes[16..]);

    /// <summary>Gets the file type, as in <c>st_mode</c>.</summary>
    public uint Mode => (uint)_bytes[18] << 12;

    public bool IsDot => Name is [(byte)'.'] or [(byte)'.', (byte)'.'];

    public ReadOnlySpan<byte> Name => _bytes.Slice(NameOffset, _bytes[NameOffset..].IndexOf((byte)0));
}
