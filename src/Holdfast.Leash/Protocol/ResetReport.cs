using System.Globalization;
using System.Text;
using Holdfast.Leash.Native;

namespace Holdfast.Leash.Protocol;

/// <summary>Why the leash reset this machine. Stored in the state directory as boot id, time and cause.</summary>
public sealed record ResetReport(string BootId, DateTimeOffset At, string Cause)
{
    private const string PendingFile = "reset-pending";
    private const string ConfirmedFile = "last-reset";

    /// <summary>Reads the report of the most recent reset; null when there is none.</summary>
    public static ResetReport? Last(string stateDirectory) => Read(Path.Combine(stateDirectory, ConfirmedFile));

    /// <summary>Durably records a reset that is about to happen.</summary>
    internal void WritePending(string stateDirectory)
    {
        using var file = new FileStream(Path.Combine(stateDirectory, PendingFile), FileMode.Create, FileAccess.Write);
        file.Write(Encoding.UTF8.GetBytes($"{BootId}\n{At.ToString("O", CultureInfo.InvariantCulture)}\n{Cause}\n"));
        file.Flush(flushToDisk: true);
    }

    /// <summary>Durably withdraws the pending report, so that a later power failure is not taken for a reset.</summary>
    internal static void Withdraw(string stateDirectory)
    {
        using var file = new FileStream(Path.Combine(stateDirectory, PendingFile), FileMode.Create, FileAccess.Write);
        file.Flush(flushToDisk: true);
    }

    /// <summary>At startup: a pending report of an earlier boot becomes the last reset, and is returned.</summary>
    internal static ResetReport? Confirm(string stateDirectory)
    {
        var path = Path.Combine(stateDirectory, PendingFile);
        if (Read(path) is { } report && report.BootId != BootClock.BootId)
        {
            File.Move(path, Path.Combine(stateDirectory, ConfirmedFile), overwrite: true);
            return report;
        }

        File.Delete(path);
        return null;
    }

    private static ResetReport? Read(string path) =>
        File.Exists(path)
        && File.ReadAllLines(path) is [var bootId, var time, var cause]
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
            ? new(bootId, at, cause)
            : null;
}
