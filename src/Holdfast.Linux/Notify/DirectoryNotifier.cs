using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>What happened to a directory entry. The kernel may merge several events into one.</summary>
[Flags]
public enum ChangeKinds
{
    None = 0,
    Written = 1,
    Closed = 2,
    Created = 4,
    MovedOrDeleted = 8,
    Attributes = 16,

    /// <summary>The entry is a directory.</summary>
    Directory = 32,

    /// <summary>The watched directory itself was moved or deleted.</summary>
    SelfGone = 64,

    /// <summary>The queue overflowed, a file system was unmounted, or the event could not be decoded.</summary>
    Lost = 128,
}

public enum WatchResult
{
    Added,
    LimitReached,
    Unsupported,
}

/// <summary>Receives an event. The name is empty if it concerns the watched directory itself.</summary>
public delegate void ChangeReceiver(ChangeKinds kind, string key, ReadOnlySpan<byte> name);

/// <summary>A kernel queue of changes in single directories. A watch does not keep a file system mounted.</summary>
public abstract unsafe class DirectoryNotifier : IDisposable
{
    // fanotify and inotify use the same bits.
    private protected const uint Changes = Modify | Attrib | CloseWrite | Move | Create | Delete | Self;
    private protected const uint IsDirectory = 0x40000000;
    private const uint Modify = 0x2;
    private const uint Attrib = 0x4;
    private const uint CloseWrite = 0x8;
    private const uint Move = 0x40 | 0x80;
    private const uint Create = 0x100;
    private const uint Delete = 0x200;
    private const uint Self = 0x400 | 0x800;
    private const uint UnmountOrOverflow = 0x2000 | 0x4000;

    private const uint FionRead = 0x541B;
    private const int SmallestEvent = 16;

    private readonly byte[] _buffer = new byte[64 << 10];

    private protected DirectoryNotifier(int descriptor) => Descriptor = descriptor;

    /// <summary>Gets the descriptor, which is readable while events are queued.</summary>
    public int Descriptor { get; private set; }

    /// <summary>Gets the sysctl that limits the number of watches.</summary>
    public abstract string LimitName { get; }

    /// <summary>Watches a directory. The same directory always gets the same key while it is watched.</summary>
    public abstract WatchResult Add(OpenDirectory directory, out string key);

    /// <summary>Removes a watch if the kernel can do that by key. Otherwise its events keep arriving.</summary>
    public abstract void Remove(string key);

    public abstract void RemoveAll(IEnumerable<string> keys);

    /// <summary>Returns false if the directory has lost its watch without an event.</summary>
    public abstract bool IsWatching(OpenDirectory directory);

    /// <summary>Passes on all events that are queued now, and returns even if new ones keep arriving.</summary>
    public void Read(ChangeReceiver receiver)
    {
        if (LibC.ioctl_count(Descriptor, FionRead, out var queuedBytes) != 0)
            throw Errno.Failure("Cannot read file system events");

        // fanotify counts only the events' headers, so the size gives no more than a bound on their number.
        for (var left = queuedBytes / SmallestEvent; left > 0; )
        {
            int length;
            fixed (byte* buffer = _buffer)
                length = (int)LibC.read(Descriptor, buffer, (nuint)_buffer.Length);
            if (length < 0 && Marshal.GetLastPInvokeError() == Errno.WouldBlock)
                return;
            if (length < 0 && Marshal.GetLastPInvokeError() != Errno.Interrupted)
                throw Errno.Failure("Cannot read file system events");

            for (var offset = 0; offset < length; left--)
                offset += Decode(_buffer.AsSpan(offset..length), receiver);
        }
    }

    public void Dispose()
    {
        if (Descriptor >= 0)
            _ = LibC.close(Descriptor);
        Descriptor = -1;
        GC.SuppressFinalize(this);
    }

    /// <summary>Passes on the first event and returns its length.</summary>
    private protected abstract int Decode(ReadOnlySpan<byte> events, ChangeReceiver receiver);

    private protected static ChangeKinds KindOf(uint mask)
    {
        return If(Modify, ChangeKinds.Written)
            | If(Attrib, ChangeKinds.Attributes)
            | If(CloseWrite, ChangeKinds.Closed)
            | If(Create, ChangeKinds.Created)
            | If(Move | Delete, ChangeKinds.MovedOrDeleted)
            | If(Self, ChangeKinds.SelfGone)
            | If(IsDirectory, ChangeKinds.Directory)
            | If(UnmountOrOverflow, ChangeKinds.Lost);

        ChangeKinds If(uint bits, ChangeKinds kind) => (mask & bits) != 0 ? kind : ChangeKinds.None;
    }

    private protected static ReadOnlySpan<byte> UpToNul(ReadOnlySpan<byte> bytes) =>
        bytes.IndexOf((byte)0) is >= 0 and var end ? bytes[..end] : bytes;
}
