using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.History;

/// <summary>
/// Reads this node's SQLite history as plain bytes, so that reading cannot change it. A copy is consistent if the
/// version is the same before and after.
/// </summary>
internal sealed class LocalHistoryFile(string stateDirectory)
{
    private const int PartBytes = 1 << 20;
    private readonly string _path = ManagementRole.HistoryIn(stateDirectory);

    private string WalPath => _path + "-wal";

    public HistoryFile Describe()
    {
        var (file, wal) = (new FileInfo(_path), new FileInfo(WalPath));
        return file.Exists
            ? new(_path, $"{VersionOf(file)}/{VersionOf(wal)}", file.Length, wal.Exists ? wal.Length : 0)
            : new(_path, "", 0, 0);
    }

    /// <exception cref="HoldfastException">Codes <c>history.file-unreadable</c>, <c>request.invalid</c>.</exception>
    public async Task<byte[]> ReadAsync(HistoryFileRange range, CancellationToken cancellationToken)
    {
        if (range.Offset < 0)
            throw new HoldfastException(ErrorKind.Invalid, "request.invalid", "offset: is negative.", "Start at 0.");
        try
        {
            using var handle = File.OpenHandle(range.Wal ? WalPath : _path, share: FileShare.ReadWrite);
            var part = new byte[PartBytes];
            return part[..await RandomAccess.ReadAsync(handle, part, range.Offset, cancellationToken)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "history.file-unreadable",
                $"{_path} cannot be read: {exception.Message}",
                "Check the disk that holds the state directory.",
                exception
            );
        }
    }

    private static string VersionOf(FileInfo file) =>
        file.Exists ? $"{file.Length}.{file.LastWriteTimeUtc.Ticks}" : "none";
}
