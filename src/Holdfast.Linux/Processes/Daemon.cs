using System.Globalization;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Processes;

/// <summary>Lets this process outlive its caller. Create it at the start, and detach once it is ready.</summary>
public sealed class Daemon
{
    private const int GetDescriptorFlags = 1;
    private const int SetDescriptorFlags = 2;
    private const int CloseOnExec = 1;
    private const int Append = 0x400;
    private const uint OwnerOnly = 0b110_000_000;

    private readonly List<int> _inherited;

    public Daemon()
    {
        // The console classes have duplicates of the standard streams.
        string?[] streams = [FileOf(0), FileOf(1), FileOf(2)];
        _inherited =
        [
            .. Directory
                .GetFileSystemEntries("/proc/self/fd")
                .Select(path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture))
                .Where(fd =>
                    fd > 2
                    && LibC.fcntl(fd, GetDescriptorFlags, 0) is >= 0 and var flags
                    && (flags != CloseOnExec || streams.Contains(FileOf(fd)))
                ),
        ];
    }

    /// <summary>Leaves the caller's session, lets go of its pipes and terminal, and sends output to a file.</summary>
    public void Detach(string logPath)
    {
        var nothing = Open("/dev/null", LibC.ReadWrite);
        var log = Open(logPath, LibC.WriteOnly | LibC.Create | Append);
        _ = LibC.setsid();
        foreach (var fd in _inherited)
            _ = (LibC.dup2(nothing, fd), LibC.fcntl(fd, SetDescriptorFlags, CloseOnExec));
        _ = (LibC.dup2(nothing, 0), LibC.dup2(log, 2), LibC.dup2(log, 1), LibC.close(nothing), LibC.close(log));
    }

    private static string? FileOf(int fd) => new FileInfo($"/proc/self/fd/{fd}").LinkTarget;

    private static int Open(string path, int flags) =>
        LibC.open(path, flags | LibC.CloseOnExec, OwnerOnly) is >= 0 and var fd ? fd : throw Errno.Failure(path);
}
