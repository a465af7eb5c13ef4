namespace Holdfast.Sync.Scanning;

/// <summary>A write in the same clock tick as the one before it leaves a file's timestamps as they are.</summary>
internal static class RacyFiles
{
    /// <summary>How long a further write could still get this timestamp; zero once it cannot.</summary>
    public static TimeSpan Remaining(long timestamp, TimeProvider time)
    {
        // Whole seconds suggest FAT or an old server. Otherwise a tick is at most 10 ms.
        var tick = TimeSpan.FromMilliseconds(timestamp % 1_000_000_000 == 0 ? 2100 : 20);
        var age = time.GetUtcNow() - DateTimeOffset.UnixEpoch - TimeSpan.FromTicks(timestamp / 100);
        return age.Duration() < tick ? tick - age : TimeSpan.Zero;
    }

    public static bool IsRacy(long timestamp, TimeProvider time) => Remaining(timestamp, time) > TimeSpan.Zero;
}
