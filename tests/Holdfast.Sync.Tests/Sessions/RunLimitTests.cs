using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Simulation;

namespace Holdfast.Sync.Tests.Sessions;

/// <summary>Runs in which every batch is followed by another change.</summary>
[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class RunLimitTests
{
    [Theory]
    [InlineData(SyncRule.Copy, 2, 19, 0)]
    [InlineData(SyncRule.Copy, 2, int.MaxValue, 1)]
    [InlineData(SyncRule.MultiWay, 3, int.MaxValue, 1)]
    public void A_run_that_reaches_its_limit_fails_only_if_changes_are_left(
        SyncRule rule,
        int endpoints,
        int changes,
        int failed
    )
    {
        using var sync = new SimulatedSync(rule, endpoints);
        var written = 0;
        sync.Write(sync.A, "d", 0, 1);
        sync.RunOnce();
        sync.Write(sync.A, "d", 0, 1);
        sync.BeforeApply(sync.B, _ =>
        {
            if (written < changes)
                sync.Write(sync.A, "d", ++written, 1);
        });

        var status = sync.RunOnce();

        Assert.Equal(failed, Math.Sign(status.FailedPaths));
        Assert.Equal(failed == 0, sync.Trees.All(tree => tree.List().SequenceEqual(sync.A.List())));
        Assert.All(status.Failures, failure => Assert.Equal("sync.changes-left", failure.Code));
        changes = 0;
        Assert.Equal(0, sync.RunOnce().FailedPaths);
        Assert.All(sync.Trees, tree => Assert.Equal(sync.A.List(), tree.List()));
    }
}
