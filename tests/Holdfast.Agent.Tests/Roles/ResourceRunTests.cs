using System.Runtime.CompilerServices;
using Holdfast.Agent.Roles;

namespace Holdfast.Agent.Tests.Roles;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ResourceRunTests
{
    [Fact]
    public void A_role_keeps_nothing_of_a_stopped_run_and_still_abandons_the_next()
    {
        using var abandoned = new CancellationTokenSource();
        var stopped = StartAndStop(abandoned.Token);
        var running = new ResourceRun(null!, null!, abandoned.Token);

        GC.Collect();
        Assert.False(stopped.IsAlive);
        abandoned.Cancel();
        Assert.True(running.Stop.IsCancellationRequested);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference StartAndStop(CancellationToken abandoned)
    {
        var run = new ResourceRun(null!, null!, abandoned);
        run.Stop.Cancel();
        return new(run.Stop);
    }
}
