using System.Globalization;
using System.Text;
using Holdfast.Linux.Files;

namespace Holdfast.Hosting;

/// <summary>
/// Notices that over a day has passed on the wall clock while a server did not run. That is a long shutdown or a wrong
/// clock, which one machine cannot tell apart (ADR 104).
/// </summary>
public sealed class ClockGapTracker
{
    private const string Version = "1";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly TimeProvider _time;
    private (DateTimeOffset Time, long Timestamp) _seen;
    private DateTimeOffset _resumed;
    private DateTimeOffset _saved;

    /// <param name="directory">Where the last time is kept.</param>
    public ClockGapTracker(string directory, TimeProvider time)
    {
        (_path, _time) = (Path.Join(directory, "last-running"), time);
        (var seen, _resumed) = Read() ?? (time.GetUtcNow(), default);
        _seen = (seen, time.GetTimestamp());
    }

    /// <summary>Gets whether such a gap ended within the last day, so that nothing should be deleted by age.</summary>
    public bool IsRecent => Observe() is var (now, resumed) && IsInDayAfter(resumed, now);

    /// <summary>Records the time, at most once an hour. It has one caller.</summary>
    public void Save()
    {
        var (now, resumed) = Observe();
        if ((now - _saved).Duration() < SaveInterval)
            return;
        var text = FormattableString.Invariant($"{Version} {now:O} {resumed:O}\n");
        DurableFile.Write(_path, Encoding.UTF8.GetBytes(text), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        _saved = now;
    }

    private static bool IsInDayAfter(DateTimeOffset start, DateTimeOffset time) => start <= time && time - start < Day;

    private (DateTimeOffset Now, DateTimeOffset Resumed) Observe()
    {
        lock (_gate)
        {
            var now = _time.GetUtcNow();

            // A machine that only ever runs for some hours must still empty its trash.
            if (now - _seen.Time - _time.GetElapsedTime(_seen.Timestamp) > Day && !IsInDayAfter(_resumed, _seen.Time))
                _resumed = now;
            _seen = (now, _time.GetTimestamp());
            return (now, _resumed);
        }
    }

    private (DateTimeOffset Seen, DateTimeOffset Resumed)? Read() =>
        File.Exists(_path)
        && File.ReadAllText(_path).Split(' ') is [Version, var first, var second]
        && DateTimeOffset.TryParse(first, CultureInfo.InvariantCulture, out var seen)
        && DateTimeOffset.TryParse(second, CultureInfo.InvariantCulture, out var resumed)
            ? (seen, resumed)
            : null;
}
