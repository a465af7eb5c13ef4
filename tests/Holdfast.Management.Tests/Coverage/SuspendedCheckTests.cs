using Holdfast.Cluster.Jobs;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SuspendedCheckTests
{
    [Theory]
    [InlineData(JobStatus.Disabled, -1, false)]
    [InlineData(JobStatus.Disabled, 1, true)]
    [InlineData(JobStatus.Scheduled, -1, true)]
    public void The_finding_of_a_stopped_check_job_ends_when_another_passes_later(
        JobStatus status,
        int hours,
        bool isDamaged
    )
    {
        var world = new CoverageWorld();
        world.Job("finder", "a", Far, "run=check");
        world.Job("other", "a", Far, "run=check");
        var failed = Info("finder").Last! with { State = JobState.Failed, Ended = Now.AddHours(hours) };
        world.Runs = job =>
            job.Name == "finder"
                ? job with
                {
                    Info = Info(job.Name, status) with { Last = failed },
                    FailedCheck = failed,
                }
                : job with
                {
                    Info = Info(job.Name),
                };

        Assert.Equal(isDamaged, world.Evaluate().DamagedVaults!.ContainsKey("far"));
    }
}
