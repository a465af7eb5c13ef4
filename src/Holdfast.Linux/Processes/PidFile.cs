using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Holdfast.Linux.Processes;

/// <summary>Finds a daemon by its unit's <c>PIDFile=</c>, which it writes even if systemd did not start it.</summary>
public static class PidFile
{
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(1);

    /// <summary>Returns null if the file is missing or stale.</summary>
    public static int? FindProcess(string path)
    {
        try
        {
            if (
                new FileInfo(path) is not { Exists: true, LinkTarget: null, Length: > 0 and < 32 } file
                || !int.TryParse(File.ReadAllText(path), CultureInfo.InvariantCulture, out var id)
                || id <= 1
            )
                return null;

            // A process that is younger than the file has only reused the ID.
            using var process = Process.GetProcessById(id);
            return process.StartTime.ToUniversalTime() <= file.LastWriteTimeUtc + ClockTolerance ? id : null;
        }
        catch (Exception error)
            when (error is IOException or ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }
}
