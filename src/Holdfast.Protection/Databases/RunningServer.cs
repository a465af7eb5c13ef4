using Holdfast.Linux.Databases;
using Holdfast.Linux.Files;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases;

/// <summary>Observes the server of a data directory on this machine, without a login.</summary>
public static class RunningServer
{
    private static readonly TimeSpan AbsenceLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    // A job that does not run as root sees no other process, but it sees the server's locks.
    public static bool Uses(string data) =>
        DatabaseProcesses.At(data, HostProc.Path) is not null
        || DataDirectories.LockedFiles.Select(name => Path.Combine(data, name)).Where(File.Exists).Any(IsLocked);

    /// <summary>Waits until the server has ended its recovery, however long that takes.</summary>
    /// <returns>False if no server runs there.</returns>
    public static async Task<bool> AwaitReadyAsync(string data, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var seen = time.GetTimestamp(); time.GetElapsedTime(seen) < AbsenceLimit; )
        {
            if (Uses(data))
            {
                if (IsReady(data))
                    return true;
                seen = time.GetTimestamp();
            }

            await Task.Delay(Poll, time, cancellationToken);
        }

        return false;
    }

    /// <summary>Reads the history file that PostgreSQL wrote for a timeline; null if there is none.</summary>
    public static string? ReadHistory(string data, uint timeline) =>
        Files.PostmasterFile.TryReadText(Path.Combine(data, "pg_wal", WalFiles.HistoryName(timeline)));

    // A restored control file says "in production" until the recovery begins, so the signal file is read first.
    private static bool IsReady(string data) =>
        DataDirectories.EngineOf(data) == DataDirectories.Postgres
            ? !File.Exists(Path.Combine(data, "recovery.signal"))
                && ControlHeader.TryRead(data) is { IsInProduction: true }
            : ServerSocket.Find(data) is not null;

    private static bool IsLocked(string path)
    {
        using var file = Descriptor.OpenToRead(LinuxPath.Of(path), directory: false);
        return RecordLock.IsHeld(file.Number);
    }
}
