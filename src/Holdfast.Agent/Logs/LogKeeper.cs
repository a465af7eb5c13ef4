using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Logs;

/// <summary>
/// Records when the files in the log directory grow, and keeps them from filling the disk, which the store may share.
/// Programs hold their files open and append to them, so they never wait for the agent (ADR 127).
/// </summary>
/// <param name="keptBytes">How much of a file remains when it has grown to twice that size.</param>
internal sealed partial class LogKeeper(
    string folder,
    TimeProvider time,
    ILogger logger,
    int keptBytes = LogKeeper.UsualBytes
)
{
    public const int UsualBytes = 16 << 20;

    private const int MaxQueued = 1024;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Lock _files = new();
    private readonly Dictionary<string, LogIndex> _indexes = [];
    private readonly Channel<(string File, string Text)> _queued = Channel.CreateBounded<(string, string)>(MaxQueued);
    private readonly ConcurrentDictionary<string, bool> _failing = new();
    private volatile TaskCompletionSource _nudge = new();
    private bool _isWatching;

    /// <summary>Gets a number that changes when the machine restarts.</summary>
    public long Boot { get; init; } =
        BitConverter.ToInt64(Guid.Parse(File.ReadAllText("/proc/sys/kernel/random/boot_id")).ToByteArray());

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.Yield(); // The agent's start must not wait for the disk.
        while (!cancellationToken.IsCancellationRequested)
        {
            _nudge = new(TaskCreationOptions.RunContinuationsAsynchronously);
            Look();
            await Task.WhenAny(_nudge.Task, Task.Delay(Pause, time, cancellationToken));
        }
    }

    /// <summary>Looks at once, so that the last lines of a program get an earlier time than those of its successor.</summary>
    public void Nudge() => _nudge.TrySetResult();

    /// <summary>Queues the output of a finished command for a file that no program writes to. Never waits.</summary>
    public void Append(string file, string output)
    {
        if (!_queued.Writer.TryWrite((file, StampedLine.Format(time.GetUtcNow(), StampedLine.NoRun, output))))
            Log.Failed(logger, file, "output was discarded, because the disk is too slow");
        Nudge();
    }

    /// <summary>Brings all logs up to date, and returns their file names, the most recently written first.</summary>
    public List<string> List()
    {
        lock (_files)
        {
            while (_queued.Reader.TryRead(out var queued))
                Try(queued.File, () => File.AppendAllText(Path.Join(folder, queued.File), queued.Text));
            var files = new DirectoryInfo(folder).GetFiles("*.log");
            foreach (var file in files)
                Try(file.Name, () => Maintain(file));
            _isWatching = true;
            return [.. files.OrderByDescending(file => file.LastWriteTimeUtc).Select(file => file.Name)];
        }
    }

    public void Look() => Try(folder, () => List());

    /// <summary>Reads a log while it cannot be rotated.</summary>
    public T Read<T>(string file, Func<string, LogIndex, T> read)
    {
        var path = Path.Join(folder, file);
        lock (_files)
            return read(path, Observe(new FileInfo(path)));
    }

    private void Maintain(FileInfo file)
    {
        var index = Observe(file);
        if (file.Length > 2L * keptBytes)
            index.RemoveStart(Shorten(file.FullName));
        index.Save();
    }

    private LogIndex Observe(FileInfo file)
    {
        if (!_indexes.TryGetValue(file.Name, out var index))
            index = _indexes[file.Name] = new(file.FullName);
        if (file.Length != index.Length)
        {
            // Whole seconds, so that it is zero unless the cluster has overruled this machine's clock.
            var correction = Math.Truncate((time.GetUtcNow() - TimeProvider.System.GetUtcNow()).TotalSeconds);
            index.Observe(file.Length, file.LastWriteTimeUtc.AddSeconds(correction), isEstimate: !_isWatching);
        }

        index.BeginBoot(Boot, _isWatching ? 0 : index.Length);
        return index;
    }

    /// <summary>
    /// Moves the end of a file to its start, which needs no free space, and returns how far it moved. A program cannot be
    /// told to open another file. What it prints in the microseconds between the last read and the cut is lost.
    /// </summary>
    private long Shorten(string path)
    {
        using var file = File.OpenHandle(path, access: FileAccess.ReadWrite, share: FileShare.ReadWrite);
        var buffer = new byte[256 << 10];
        var (from, to) = (RandomAccess.GetLength(file) - keptBytes, 0L);

        // Bounded, because a program may print faster than this moves.
        while (to < 2L * keptBytes && RandomAccess.Read(file, buffer, from) is > 0 and var read)
        {
            var moved = buffer.AsSpan(0, read);
            if (to == 0)
                moved = moved[(moved.IndexOf((byte)'\n') + 1)..]; // Begins with a whole line.
            RandomAccess.Write(file, moved, to);
            (from, to) = (from + read, to + moved.Length);
        }

        RandomAccess.SetLength(file, to);
        return from - to;
    }

    private void Try(string file, Action action)
    {
        try
        {
            action();
            _failing.TryRemove(file, out _);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (_failing.TryAdd(file, true))
                Log.Failed(logger, file, error.Message);
        }
    }

    private static partial class Log // Event ids 2050-2059: the logs of what runs here.
    {
        [LoggerMessage(2050, LogLevel.Warning, "Cannot maintain the log {File}: {Reason}")]
        public static partial void Failed(ILogger logger, string file, string reason);
    }
}
