using System.Globalization;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>
/// A child process in a session of its own that thaws a file system once: at a deadline, or when its input ends, which
/// also happens when this process dies.
/// </summary>
internal sealed class ThawGuard : IAsyncDisposable
{
    // It ignores the signals that a service manager sends to a whole group, and reads fsfreeze into the page cache
    // first. A freeze flushes the disk, so it can begin after the deadline: a thaw that fails is repeated.
    private const string Script = """
        trap "" HUP INT TERM
        cat /usr/sbin/fsfreeze /sbin/fsfreeze >/dev/null 2>&1
        echo ready
        order=$(timeout "$2" cat); ended=$?
        until [ "$order" = cancel ] || fsfreeze --unfreeze "$1" 2>/dev/null || [ $ended != 124 ]; do
          order=$(timeout 1 cat); ended=$?
        done
        rm -f "$3"
        """;

    private readonly ChildProcess _process;

    private ThawGuard(ChildProcess process) => _process = process;

    public int Id => _process.Id;

    /// <param name="note">The file that it removes at its end.</param>
    public static ThawGuard Start(string mount, TimeSpan deadline, string note)
    {
        var seconds = Math.Max(1, Math.Ceiling(deadline.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
        var spec = new ProcessSpec("setsid", ["sh", "-c", Script, "holdfast-thaw", mount, seconds, note])
        {
            WorkingDirectory = "/",
            Environment = new Dictionary<string, string?> { ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin" },
        };
        return new(ChildProcess.Start(spec, inheritError: true));
    }

    /// <summary>Returns false if it has ended instead.</summary>
    public async Task<bool> WaitUntilReadyAsync(CancellationToken cancellationToken) =>
        await _process.StandardOutput.ReadLineAsync(cancellationToken) == "ready";

    /// <summary>Makes it end without a thaw, because a freeze that exists belongs to another program.</summary>
    public void Cancel()
    {
        try
        {
            _process.StandardInput.BaseStream.Write("cancel\n"u8);
        }
        catch (IOException)
        {
            // It has ended.
        }
    }

    /// <summary>Thaws, and waits for the exit.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The pipe is broken after a cancellation that came too late.
        }

        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }
}
