using Holdfast.Agent.Resources.Postgres.Members;
using Holdfast.Agent.Resources.Postgres.Server;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DiskMonitorTests
{
    private static readonly Task<string?> Hanging = new TaskCompletionSource<string?>().Task;
    private static readonly Task<string?> Written = Task.FromResult<string?>(null);

    [Fact]
    public void Heavy_load_is_no_stall_however_slow_it_makes_a_probe() =>
        Assert.Equal(0, StallAfterAMinute(Hanging, second => Sample(lsn: second / 20, isWriting: true)));

    [Fact]
    public void An_idle_disk_that_completes_probes_is_no_stall() =>
        Assert.Equal(0, StallAfterAMinute(Written, _ => Sample()));

    [Fact]
    public void A_stall_counts_from_the_first_write_that_is_known_to_wait()
    {
        Assert.Equal(55, StallAfterAMinute(Hanging, _ => Sample()));
        Assert.Equal(55, StallAfterAMinute(Hanging, _ => null));
        Assert.Equal(55, StallAfterAMinute(Task.FromResult<string?>("Input/output error"), _ => Sample()));
    }

    [Fact]
    public void A_probe_does_not_excuse_WAL_that_is_not_flushed() =>
        Assert.Equal(60, StallAfterAMinute(Written, _ => Sample(isWriting: true)));

    [Fact]
    public void A_refused_probe_neither_starts_nor_ends_a_stall()
    {
        var refused = Task.FromException<string?>(new InvalidOperationException());
        var probes = new Queue<Task<string?>>([Task.FromResult<string?>("Input/output error")]);

        Assert.Equal(0, StallAfterAMinute(refused, _ => Sample()));
        Assert.Equal(55, StallAfterAMinute(() => probes.TryDequeue(out var next) ? next : refused, _ => Sample()));
    }

    private static ServerSample Sample(long lsn = 0, bool isWriting = false) =>
        new()
        {
            IsPrimary = true,
            SystemId = "1",
            Version = "15.8",
            Position = new(2, lsn),
            IsWritingWal = isWriting,
        };

    private static double StallAfterAMinute(Task<string?> probe, Func<int, ServerSample?> sampleAt) =>
        StallAfterAMinute(() => probe, sampleAt);

    private static double StallAfterAMinute(Func<Task<string?>> probe, Func<int, ServerSample?> sampleAt)
    {
        var monitor = new DiskMonitor(probe);
        for (var second = 0; second <= 60; second++)
        {
            var now = TimeSpan.FromSeconds(second);
            monitor.Observe(sampleAt(second), new(now, now), TimeSpan.FromSeconds(30));
        }

        return monitor.Stall.TotalSeconds;
    }
}
