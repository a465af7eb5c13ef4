using Microsoft.Win32.SafeHandles;

namespace Holdfast.Vault.Indexes;

/// <summary>An unlinked file for the part of an index that is not kept in memory. It is created on first use.</summary>
internal sealed class SpillFile(string directory) : IDisposable
{
    private FileStream? _stream;
    private SafeFileHandle? _file;
    private bool _hasFailed;

    /// <summary>Writes bytes. Returns false, from then on, if the directory is full or read-only.</summary>
    public bool TryWrite(ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            if (!_hasFailed)
                RandomAccess.Write(_file ??= Create(), bytes, offset);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _hasFailed = true;
        }

        return !_hasFailed;
    }

    public void Read(Span<byte> bytes, long offset)
    {
        if (RandomAccess.Read(_file!, bytes, offset) != bytes.Length)
            throw new IOException($"The index's temporary file in {directory} was truncated.");
    }

    public void Dispose() => _stream?.Dispose();

    private SafeFileHandle Create()
    {
        var path = Path.Join(directory, $"holdfast-index-{Path.GetRandomFileName()}");
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        _stream = new(path, options);
        File.Delete(path);
        return _stream.SafeFileHandle;
    }
}
