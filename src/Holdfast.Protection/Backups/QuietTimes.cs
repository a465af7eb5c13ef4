using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Backups;

/// <summary>Which files had been quiet when the snapshot before read them: only their times tell every change since.</summary>
/// <remarks>
/// A file system keeps times to some milliseconds, some to two seconds. What is written right after its file was read, to the same length, can leave the times as they were recorded: believed, the old content would be in
/// every snapshot to come. So what was changed shortly before that snapshot began, or later, is read again; once, because the next one begins after that.
/// </remarks>
/// <param name="parentBegan">When the snapshot before began to read.</param>
/// <param name="now">When this backup begins. A time that is still to come was made by a wrong clock, and would have its file read by each backup until then; so it is looked at when it has come.</param>
/// <param name="byModification">Whether the time of the inode's change is not to be asked.</param>
internal sealed class QuietTimes(DateTimeOffset parentBegan, DateTimeOffset now, bool byModification)
{
    public const long GrainSeconds = 2;

    // The times of a file server are by its own clock, which may be behind.
    private const long ClocksApartSeconds = 60;

    private readonly (long Seconds, int Nanoseconds) _onDisk = At(parentBegan, GrainSeconds);
    private readonly (long Seconds, int Nanoseconds) _elsewhere = At(parentBegan, GrainSeconds + ClocksApartSeconds);
    private readonly (long Seconds, int Nanoseconds) _now = At(now, 0);

    /// <summary>Whether a file that has the times it had is what it was.</summary>
    public bool IsQuiet(in FileStat stat)
    {
        var changed = byModification ? stat.Modified : stat.Changed;
        return IsEarlier(changed, stat.IsOnDisk ? _onDisk : _elsewhere) || IsEarlier(_now, changed);
    }

    private static bool IsEarlier((long Seconds, int Nanoseconds) one, (long Seconds, int Nanoseconds) other) =>
        one.Seconds < other.Seconds || (one.Seconds == other.Seconds && one.Nanoseconds < other.Nanoseconds);

    private static (long Seconds, int Nanoseconds) At(DateTimeOffset time, long before) =>
        (time.ToUnixTimeSeconds() - before, (int)(time.UtcTicks % TimeSpan.TicksPerSecond) * 100);
}
