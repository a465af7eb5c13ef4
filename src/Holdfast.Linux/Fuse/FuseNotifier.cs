using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>Corrects the kernel's caches. Each method returns false if the kernel lacks the node.</summary>
/// <remarks>
/// Those that wait need the replies to other requests, so they must not run on a thread that serves any. See
/// "Deadlock" in the README.
/// </remarks>
public sealed class FuseNotifier
{
    private const int InvalidateInode = 2;
    private const int InvalidateEntry = 3;
    private const int Store = 4;

    private readonly FuseConnection _connection;

    internal FuseNotifier(FuseConnection connection) => _connection = connection;

    /// <summary>Drops a file's attributes and ACLs, also those of a reply that is under way. It does not wait.</summary>
    public bool DropAttributes(ulong node) => DropPages(node, -1, 0);

    /// <summary>Drops attributes and pages; with a length of 0, to the end. It waits for reads of the pages.</summary>
    public bool DropPages(ulong node, long offset, long length) =>
        Send(InvalidateInode, MemoryMarshal.AsBytes([(long)node, offset, length]));

    /// <summary>Drops a name. It waits for lookups, listings and changes in the directory.</summary>
    public bool DropName(ulong directory, ReadOnlySpan<byte> name) =>
        Send(InvalidateEntry, [.. MemoryMarshal.AsBytes([(long)directory, name.Length]), .. name, 0]);

    /// <summary>Raises a file's size in the kernel, if it is lower there. It waits for a read of the last page.</summary>
    /// <remarks>The kernel sets the size before it copies the data to store, so this offers a byte that it cannot read.</remarks>
    public bool Extend(ulong node, long size) => Send(Store, MemoryMarshal.AsBytes([(long)node, size - 1, 1]), 1);

    private bool Send(int code, ReadOnlySpan<byte> message, int unreadableBytes = 0) =>
        _connection.Notify(code, message, unreadableBytes) != Errno.NoSuchFile;
}
