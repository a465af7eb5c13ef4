using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Backups;

/// <summary>A file's content as far as it went when it was opened; its holes are not read.</summary>
/// <remarks>What is appended meanwhile is the next backup's: of a file that grows faster than it is read there would be no end. Files of the kernel's own say that they are empty, and are read as far as they go.</remarks>
internal sealed class FileContent(Descriptor file, in FileStat stat) : IContent
{
    private readonly bool _isSparse = stat.IsSparse;
    private readonly long _size = (long)stat.Size;
    private long _dataBegin; // What was asked last: data from here are no hole …
    private long _nextHole = -1; // … up to here.

    public int Read(Span<byte> buffer, long offset) => file.Read(_size == 0 ? buffer : buffer[..(int)Math.Clamp(_size - offset, 0, buffer.Length)], offset);

    public long ZerosAt(long offset)
    {
        if (!_isSparse || (offset >= _dataBegin && offset < _nextHole)) return 0;
        var data = Math.Min(file.NextData(offset) ?? _size, _size);
        if (data > offset) return data - offset;
        _dataBegin = offset;
        var hole = LibC.lseek(file.Number, offset, LibC.SeekHole);
        _nextHole = hole < 0 ? _size : hole;
        return 0;
    }
}
