using Holdfast.Cluster;
using Holdfast.Linux.Processes;

namespace Holdfast.Cli.Daemons;

/// <summary>The leash as a child of <c>holdfast dev</c>, with the agent below it. What both write goes to a log file.</summary>
internal sealed class LeashProcess : IAsyncDisposable
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(40);

    private readonly ChildProcess _process;
    private readonly StreamWriter _log;
    private readonly TimeProvider _time;
    private volatile string? _lastLine;

    private LeashProcess(ChildProcess process, StreamWriter log, string logPath, TimeProvider time)
    {
        _process = process;
        _log = log;
        _time = time;
        LogPath = logPath;
        Exited = Task.WhenAll(process.WaitForExitAsync(CancellationToken.None), process.ReadLinesAsync(Keep));
    }

    public string LogPath { get; }

    /// <summary>Gets the end of the process and of its output.</summary>
    public Task Exited { get; }

    public static LeashProcess StartUnprivileged(string directory, string listen, TimeProvider time)
    {
        var self = Environment.ProcessPath ?? throw new InvalidOperationException("Cannot determine the path of this executable.");
        var leash = Path.Combine(AppContext.BaseDirectory, "holdfast-leash");
        if (!File.Exists(leash)) throw new HoldfastException(ErrorKind.Unavailable, "dev.no-leash", $"{leash} was not found.", "Build the whole product with ./build and run dist/holdfast.");

        var spec = new ProcessSpec(leash, ["--unprivileged", "--state", directory, "--run", directory, "--", self, "agent", "--development", "--state", directory, "--run-dir", directory, "--listen", listen]);
        var logPath = Path.Combine(directory, "dev.log");
        var log = new StreamWriter(logPath, append: false) { AutoFlush = true };
        try
        {
            return new LeashProcess(ChildProcess.Start(spec), log, logPath, time);
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    /// <summary>Asks it to stop everything and waits until it has; what does not stop in time is killed, and its roles with it.</summary>
    public async Task StopAsync()
    {
        _process.Terminate();
        await _process.WaitOrKillAsync(StopLimit, _time);
        await Exited;
    }

    /// <summary>What to say when it ended by itself.</summary>
    public HoldfastException Failure() => new(ErrorKind.Unavailable, "dev.ended",
        $"The leash exited with code {_process.ExitCode}{(_lastLine is { } line ? $": {line.TrimEnd('.')}" : "")}.", $"Its log is {LogPath}.");

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _process.Dispose();
        await _log.DisposeAsync();
    }

    private void Keep(string line)
    {
        if (string.IsNullOrWhiteSpace(line)) return;
        _lastLine = line;
        // Output and errors are read by two threads.
        lock (_log) _log.WriteLine(line);
    }
}
