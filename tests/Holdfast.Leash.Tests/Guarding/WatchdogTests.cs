using Holdfast.Leash.Guarding;
using Holdfast.Leash.Native;

namespace Holdfast.Leash.Tests.Guarding;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class WatchdogTests
{
    private const long Millisecond = 1_000_000;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Lease, pause between renewals and K of the timing profiles, in milliseconds.</summary>
    public static TheoryData<int, int, int, bool> Profiles => new() { { 500, 60, 80, false }, { 700, 100, 120, false }, { 6000, 1000, 500, true }, { 30_000, 5000, 500, true } };

    [Theory]
    [MemberData(nameof(Profiles))]
    public void It_never_fires_while_the_guard_lives_and_in_time_when_it_does_not(int lease, int pause, int killTime, bool isCovered)
    {
        var path = Path.GetTempFileName();
        var kill = TimeSpan.FromMilliseconds(killTime);
        var watchdog = new Watchdog(Libc.Open(path, Libc.O_WRONLY | Libc.O_APPEND), Timeout);
        Assert.Equal(isCovered, watchdog.Judge(lease * Millisecond, kill));

        var lost = lease * 3; // No renewal gets through from then on.
        var firesAt = long.MaxValue;
        var late = 0L;
        for (long now = 0, sent = 0; now < lease * 6; now += 25)
        {
            if (now < lost && now >= sent + pause) sent = now;
            var deadline = sent + lease;
            // The sweep takes half of K; it is not fed meanwhile. Then nothing of a role is here.
            if (now >= deadline && now < deadline + (killTime / 2)) continue;

            Assert.True(now < firesAt, $"It resets a healthy machine at {now} ms.");
            var length = new FileInfo(path).Length;
            watchdog.Feed(now < deadline ? (deadline - now) * Millisecond : null, kill);
            if (new FileInfo(path).Length > length) firesAt = now + (long)Timeout.TotalMilliseconds;

            // Should the guard stop right now:
            if (now < deadline) late = Math.Max(late, firesAt - (deadline + killTime));
        }

        Assert.Equal(isCovered, late <= 0);
        watchdog.Close();
        File.Delete(path);
    }

    [Fact]
    public void After_the_letter_that_stops_it_nothing_is_written_though_the_guard_still_runs()
    {
        var path = Path.GetTempFileName();
        int Open() => Libc.Open(path, Libc.O_WRONLY | Libc.O_APPEND);
        var device = Open();
        var watchdog = new Watchdog(device, Timeout);
        watchdog.Feed(null, default);
        watchdog.Close();
        List<int> again = []; // Until its number is in use once more: what is written to it would be seen.
        while (again.Count == 0 || (again[^1] != device && again.Count < 100)) again.Add(Open());
        Assert.Equal(device, again[^1]);

        watchdog.Feed(null, default);

        Assert.Equal([0, (byte)'V'], File.ReadAllBytes(path));
        foreach (var descriptor in again) Libc.close(descriptor);
        File.Delete(path);
    }
}
