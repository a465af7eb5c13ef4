using Holdfast.Linux.Native;

namespace Holdfast.Protection.Scanning;

internal static class FileExtents
{
    /// <summary>The ranges between two offsets that are not holes.</summary>
    public static IEnumerable<(long Start, long End)> Data(Descriptor file, long start, long end)
    {
        // A file of one block has no hole worth two system calls.
        if (end <= 4096 && start < end)
        {
            yield return (start, end);
            yield break;
        }

        while (start < end && file.NextData(start) is { } data && data < end)
        {
            var hole = LibC.lseek(file.Number, data, LibC.SeekHole);
            start = hole > data ? Math.Min(hole, end) : end;
            yield return (data, start);
        }
    }

    /// <summary>Fills the buffer. Returns false if the file ends first.</summary>
    public static bool TryRead(Descriptor file, Span<byte> buffer, long offset)
    {
        for (int done = 0, read; done < buffer.Length; done += read)
        {
            if ((read = file.Read(buffer[done..], offset + done)) == 0)
                return false;
        }

        return true;
    }

    /// <summary>Copies a file with its holes.</summary>
    public static void Copy(Descriptor from, Descriptor to, long size, Action<long> beforeWrite)
    {
        if (Data(from, 0, size).All(range => TryCopy(from, to, range.Start, range.End, beforeWrite)))
            SetLength(to, size);
    }

    /// <summary>Copies a range, as a reflink or on the server where possible. False if the file ends first.</summary>
    public static unsafe bool TryCopy(Descriptor from, Descriptor to, long start, long end, Action<long> beforeWrite)
    {
        using var buffer = new PooledBuffer(1 << 20);
        for (long offset = start, copied; offset < end; offset += copied)
        {
            var (source, target, length) = (offset, offset, Math.Min(end - offset, 8 << 20));
            beforeWrite(length);
            if ((copied = LibC.copy_file_range(from.Number, &source, to.Number, &target, (nuint)length, 0)) > 0)
                continue;
            if ((copied = from.Read(buffer.Bytes.AsSpan(0, (int)Math.Min(length, 1 << 20)), offset)) == 0)
                return false;
            to.Write(buffer.Bytes.AsSpan(0, (int)copied), offset);
        }

        return true;
    }

    public static void SetLength(Descriptor file, long length)
    {
        if (LibC.ftruncate(file.Number, length) != 0)
            throw LinuxError.Last("truncate");
    }
}
