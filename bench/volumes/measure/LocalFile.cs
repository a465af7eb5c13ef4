using Microsoft.Win32.SafeHandles;

namespace Holdfast.Bench.Volumes;

/// <summary>A file on a mount, used with <c>pread</c>, <c>pwrite</c> and <c>fsync</c>.</summary>
internal sealed class LocalFile(string path) : IBenchFile
{
    private readonly SafeFileHandle _file = File.OpenHandle(
        path,
        FileMode.Open,
        FileAccess.ReadWrite,
        FileShare.ReadWrite
    );

    public void Read(Span<byte> buffer, long offset)
    {
        if (RandomAccess.Read(_file, buffer, offset) != buffer.Length)
            throw new EndOfStreamException($"{path} is too short.");
    }

    public void Write(ReadOnlySpan<byte> data, long offset) => RandomAccess.Write(_file, data, offset);

    public void Sync() => RandomAccess.FlushToDisk(_file);

    public void Dispose() => _file.Dispose();
}
