using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Protection.Native;
using Holdfast.Protection.Ranges;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Protection.Images;

/// <summary>A block device or an image file as the source of a backup. Holes of a file are found by the file system; a device's free blocks must be told.</summary>
public sealed class VolumeSource : IImageSource
{
    private readonly SafeFileHandle _file;
    private readonly string _path;

    private readonly bool _hasFreeBlocks;

    private VolumeSource(SafeFileHandle file, string path, long length, RangeSet data, bool hasFreeBlocks)
    {
        _hasFreeBlocks = hasFreeBlocks;
        _file = file;
        _path = path;
        Length = length;
        Data = data;
    }

    /// <inheritdoc/>
    public long Length { get; }

    /// <inheritdoc/>
    public RangeSet Data { get; }

    /// <summary>Returns the logical sector size of a block device; null for a file.</summary>
    public static unsafe int? SectorSizeOf(string path)
    {
        const uint BLKSSZGET = 0x1268;
        if (!VolumeCalls.Stat(path).IsBlockDevice) return null;
        using var device = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        int size;
        return LibC.ioctl(device, BLKSSZGET, &size) == 0 ? size : null;
    }

    /// <summary>Opens a device or a file.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="used">Where the file system in it has blocks in use, when that is known; null reads everything that is not a hole.</param>
    /// <exception cref="HoldfastException"><c>volume.not-found</c>, <c>volume.unreadable</c>, <c>volume.not-one</c>.</exception>
    public static VolumeSource Open(string path, RangeSet? used = null)
    {
        SafeFileHandle? file = null;
        try
        {
            file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            var stat = VolumeCalls.Stat(file, path);
            if (!stat.IsBlockDevice && !stat.IsRegularFile) throw new HoldfastException(ErrorKind.Invalid, "volume.not-one", $"'{path}' is neither a block device nor a file.", "Name a device such as /dev/vg/data, or an image file.");
            // Whoever writes through a mapping is seen from now on: IdentityOf goes by the file's times.
            if (stat.IsRegularFile) _ = LibC.sync_file_range(file, 0, 0, LibC.WriteAllDirty);
            // What was read from the device before may be cached there, and a mounted file system writes past that cache. Who may not drop it has no mounted device to read either.
            if (stat.IsBlockDevice) _ = LibC.ioctl(file, LibC.BLKFLSBUF, 0);
            var length = stat.IsBlockDevice ? DeviceLength(file, path) : (long)stat.Size;
            var data = stat.IsBlockDevice ? RangeSet.All(length) : DataOf(file, path, length);
            return new(file, path, length, used is null ? data : data.Intersect(used), used is not null);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new HoldfastException(ErrorKind.NotFound, "volume.not-found", $"'{path}' does not exist.", "List volumes with 'holdfast volumes'.", missing);
        }
        catch (UnauthorizedAccessException refused)
        {
            file?.Dispose();
            throw new HoldfastException(ErrorKind.Forbidden, "volume.unreadable", $"Permission denied reading '{path}'.", "Run as root, or as a member of the group 'disk'.", refused);
        }
        catch
        {
            file?.Dispose();
            throw;
        }
    }

    /// <summary>Whether the kernel keeps a block device for somebody: a mount, a partition in use, or a device that it is a part of.</summary>
    public static bool IsHeld(string device)
    {
        var descriptor = LibC.open(device, LibC.ReadOnly | LibC.Exclusive | LibC.CloseOnExec, 0);
        if (descriptor < 0) return Marshal.GetLastPInvokeError() == Errno.Busy;
        _ = LibC.close(descriptor);
        return false;
    }

    /// <summary>The file as it is now, to tell later whether it was written; null when that would not tell.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="now">The time: a file written in the last two seconds can be written again without its times changing, since the kernel's clock for them is coarse.</param>
    public static FileIdentity? IdentityOf(string path, DateTimeOffset now)
    {
        var stat = VolumeCalls.Stat(path);
        var limit = (now.ToUnixTimeMilliseconds() - 2000) * 1_000_000;
        return stat.IsRegularFile && stat.Changed.TotalNanoseconds < limit && stat.Modified.TotalNanoseconds < limit
            ? new(stat.Inode, (long)stat.Size, stat.Modified.TotalNanoseconds, stat.Changed.TotalNanoseconds) : null;
    }

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> buffer)
    {
        var place = new ByteRange(offset, buffer.Length);
        try
        {
            for (var done = 0; done < buffer.Length;)
            {
                var read = RandomAccess.Read(_file, buffer[done..], offset + done);
                if (read == 0) throw new EndOfStreamException("Unexpected end of file.");
                done += read;
            }
        }
        catch (IOException failed)
        {
            throw new HoldfastException(ErrorKind.Unavailable, "volume.unreadable", $"'{_path}' cannot be read at byte {offset}: {failed.Message}", "Check dmesg for disk errors.", failed);
        }

        if (_hasFreeBlocks) ClearFree(place, buffer);
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    internal static unsafe long DeviceLength(SafeFileHandle file, string path)
    {
        ulong length;
        return LibC.ioctl(file, LibC.BLKGETSIZE64, &length) == 0 ? (long)length : throw VolumeCalls.Failed($"Cannot determine the size of '{path}'");
    }

    // What was deleted is no part of the volume: not even where it shares a blob with something that is.
    private void ClearFree(ByteRange place, Span<byte> buffer)
    {
        var at = place.Offset;
        foreach (var used in Data.Within(place).Ranges)
        {
            buffer[(int)(at - place.Offset)..(int)(used.Offset - place.Offset)].Clear();
            at = used.End;
        }

        buffer[(int)(at - place.Offset)..].Clear();
    }

    internal static RangeSet DataOf(SafeFileHandle file, string path, long length)
    {
        var ranges = new List<ByteRange>();
        for (var at = 0L; at < length;)
        {
            var start = LibC.lseek(file, at, LibC.SeekData);
            if (start < 0)
            {
                var errno = Marshal.GetLastPInvokeError();
                if (errno == Errno.NoSuchAddress) break; // Nothing but a hole until the end.
                if (errno == Errno.InvalidArgument) return RangeSet.All(length); // A file system that does not know.
                throw VolumeCalls.Failed($"Cannot find the sparse regions of '{path}'", "volume.unreadable");
            }

            var end = LibC.lseek(file, start, LibC.SeekHole);
            if (end < 0) throw VolumeCalls.Failed($"Cannot find the sparse regions of '{path}'", "volume.unreadable");
            ranges.Add(ByteRange.Between(start, Math.Min(end, length)));
            at = end;
        }

        return RangeSet.Of(ranges);
    }
}
