using System.Runtime.InteropServices;

namespace Holdfast.Linux.Fuse;

/// <summary>The reply to READDIR or READDIRPLUS.</summary>
public sealed class FuseDirectoryBuffer
{
    private const int HeaderSize = 24;

    private readonly byte[] _buffer;
    private int _length;

    internal FuseDirectoryBuffer(int size, bool isPlus) => (_buffer, IsPlus) = (new byte[size], isPlus);

    /// <summary>
    /// Gets whether the kernel takes whole entries. Each then counts as a lookup, unless its node is 0 or its name
    /// is <c>.</c> or <c>..</c>. Otherwise only the inode number and the file type are used.
    /// </summary>
    public bool IsPlus { get; }

    public int Capacity => _buffer.Length;

    internal ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _length);

    private int EntrySize => IsPlus ? FuseEntryOut.Size : 0;

    /// <summary>Tells whether a name fits. Ask before counting a lookup.</summary>
    public bool HasRoomFor(ReadOnlySpan<byte> name) => _length + SizeOf(name) <= _buffer.Length;

    /// <summary>Adds an entry that fits, with the offset of the entry after it.</summary>
    public void Add(ReadOnlySpan<byte> name, in FuseEntry entry, long nextOffset)
    {
        var record = _buffer.AsSpan(_length, SizeOf(name));
        _length += record.Length;
        if (IsPlus)
            MemoryMarshal.Write(record, new FuseEntryOut(entry));

        record = record[EntrySize..];
        MemoryMarshal.Write(record, entry.Status.Attributes.Inode);
        MemoryMarshal.Write(record[8..], nextOffset);
        MemoryMarshal.Write(record[16..], name.Length);
        MemoryMarshal.Write(record[20..], (entry.Status.Attributes.Mode >> 12) & 0xF);
        name.CopyTo(record[HeaderSize..]);
    }

    private int SizeOf(ReadOnlySpan<byte> name) => EntrySize + ((HeaderSize + name.Length + 7) & ~7);
}
