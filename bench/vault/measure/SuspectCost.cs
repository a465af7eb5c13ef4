using System.Diagnostics;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Bench.Vault;

/// <summary>What the search for a suspect change adds to a backup. It reads nothing but the listed snapshots.</summary>
internal static class SuspectCost
{
    /// <returns>The time of the first call, which includes its compilation.</returns>
    public static double Milliseconds()
    {
        var history = Enumerable
            .Range(0, 1000)
            .Select(hour => new Snapshot
            {
                Time = DateTimeOffset.UnixEpoch.AddHours(hour),
                Tree = default,
                Paths = ["/srv"],
                Summary = new() { TotalFilesProcessed = 1000, FilesUnmodified = 990 },
            })
            .ToList();
        var started = Stopwatch.GetTimestamp();
        SuspectSnapshots.Mark(history[^1], history, judges: true, accepts: false);
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }
}
