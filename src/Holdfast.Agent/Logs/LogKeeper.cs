using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Logs;

/// <summary>
/// Keeps what roles, jobs and etcd print from filling the disk, which the store may share: of a file in the log folder that has grown to twice the bound, the newest half is kept.
/// </summary>
/// <remarks>
/// Who prints has the file open, to append, and cannot be told to open another. So its end is moved to its start, which needs no room on a disk that is full, and the rest is cut off. What
/// is printed between the last look at the end and the cut is lost: some microseconds' worth.
/// </remarks>
internal sealed partial class LogKeeper(string folder, TimeProvider time, ILogger logger, int keptBytes = LogKeeper.UsualBytes)
{
    /// <summary>How much of the newest output is always kept.</summary>
    public const int UsualBytes = 16 << 20;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Looks again and again until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Pause, time, cancellationToken);
            Look();
        }
    }

    /// <summary>Shortens what has grown too large.</summary>
    public void Look()
    {
        try
        {
            foreach (var file in new DirectoryInfo(folder).EnumerateFiles("*.log"))
            {
                if (file.Length > 2L * keptBytes) Shorten(file.FullName);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            Log.NotShortened(logger, folder, failed.Message);
        }
    }

    private void Shorten(string path)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var buffer = new byte[256 << 10];
        long to = 0;
        // Not for ever, should more be printed than can be moved.
        for (long from = RandomAccess.GetLength(file) - keptBytes; to < 2L * keptBytes && RandomAccess.Read(file, buffer, from) is > 0 and var read; from += read)
        {
            var moved = buffer.AsSpan(0, read);
            if (to == 0) moved = moved[(moved.IndexOf((byte)'\n') + 1)..]; // Begins with a whole line.
            RandomAccess.Write(file, moved, to);
            to += moved.Length;
        }

        RandomAccess.SetLength(file, to);
    }

    private static partial class Log // Event ids 2050-2059: the logs of what runs here.
    {
        [LoggerMessage(2050, LogLevel.Warning, "Cannot rotate the logs in {Folder}: {Reason}")]
        public static partial void NotShortened(ILogger logger, string folder, string reason);
    }
}
