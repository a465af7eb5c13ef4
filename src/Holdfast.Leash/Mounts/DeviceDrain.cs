using Holdfast.Leash.Native;

namespace Holdfast.Leash.Mounts;

/// <summary>Completes the writes that a file system had handed to its block device before it was shut down.</summary>
internal sealed unsafe class DeviceDrain
{
    private const int EIO = 5;
    private const int EBADE = 52;

    private readonly byte[] _device;
    private readonly byte[] _inFlight;

    public DeviceDrain(FileSystemMount mount)
    {
        var major = (mount.Number >> 8) & 0xfff;
        var minor = (mount.Number & 0xff) | ((mount.Number >> 12) & 0xffffff00);
        _device = Libc.Text(mount.Device);
        _inFlight = Libc.Text($"/sys/dev/block/{major}:{minor}/inflight");
    }

    /// <summary>Returns whether no write is cached or in flight any more. Waits for the disk.</summary>
    public bool TryDrain() => Flush() && HasNoWriteInFlight();

    // Committed metadata stays dirty in the device's own cache, which a shutdown does not discard.
    private bool Flush()
    {
        var device = Open(_device);
        if (device < 0)
            return false;
        // A disk that refuses the writes, as after a preempted reservation, has ended them too: they are not retried.
        var flushed = Libc.fsync(device) == 0 || Libc.Errno is EIO or EBADE;
        Libc.close(device);
        return flushed;
    }

    // The file holds two numbers: reads and writes.
    private bool HasNoWriteInFlight()
    {
        const int Size = 64;
        var file = Open(_inFlight);
        if (file < 0)
            return false;
        var text = stackalloc byte[Size];
        var length = (int)Libc.read(file, text, Size);
        Libc.close(file);
        return length > 0 && new ReadOnlySpan<byte>(text, length).EndsWith(" 0\n"u8);
    }

    private static int Open(byte[] path)
    {
        fixed (byte* text = path)
            return Libc.open(text, Libc.O_RDONLY | Libc.O_CLOEXEC | Libc.O_NONBLOCK, 0);
    }
}
