using Holdfast.Cluster.Jobs;

namespace Holdfast.Cluster.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class PartialRunTests
{
    [Theory]
    [InlineData(JobState.Failed, RunFigures.Partial, RunStatus.Incomplete)]
    [InlineData(JobState.Completed, RunFigures.Partial, RunStatus.Incomplete)]
    [InlineData(JobState.Completed, RunFigures.Incomplete, RunStatus.Incomplete)]
    [InlineData(JobState.Failed, RunFigures.Incomplete, RunStatus.Failed)] // A backup that missed a whole source.
    [InlineData(JobState.Running, RunFigures.Partial, RunStatus.Running)]
    public void A_run_that_ended_without_some_data_is_incomplete(JobState state, string figure, RunStatus status) =>
        Assert.Equal(status, RunFigures.StatusOf(state, 1, new Dictionary<string, long> { [figure] = 1 }));
}
