using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using static Holdfast.Management.Tests.Policies.PolicySamples;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyStatusTests
{
    [Theory]
    [InlineData(JobStatus.Scheduled, JobState.Completed, PolicyStatus.Active, null)]
    [InlineData(JobStatus.Running, JobState.Completed, PolicyStatus.Active, null)]
    [InlineData(JobStatus.Scheduled, JobState.Failed, PolicyStatus.Failed, "Job j failed: no room.")]
    [InlineData(JobStatus.Running, JobState.Failed, PolicyStatus.Failed, "Job j failed: no room.")]
    [InlineData(JobStatus.Scheduled, JobState.Missed, PolicyStatus.Missed, "Job j missed a run: no room.")]
    [InlineData(JobStatus.Blocked, JobState.Completed, PolicyStatus.Blocked, "Job j cannot run: now.")]
    [InlineData(JobStatus.Retrying, JobState.Completed, PolicyStatus.Retrying, "Job j failed and will retry: now.")]
    [InlineData(JobStatus.Paused, JobState.Completed, PolicyStatus.Paused, "Job j is paused.")]
    [InlineData(JobStatus.Disabled, JobState.Completed, PolicyStatus.Paused, "Job j is disabled.")]
    public void A_policy_has_the_status_of_its_job(JobStatus job, JobState last, PolicyStatus expected, string? reason)
    {
        var status = PolicyStatusRules.Of(Gold, [], [Job("j", job, last)], []);

        Assert.Equal((expected, reason), (status.Status, status.Reason));
    }

    [Fact]
    public void The_worst_cause_is_reported()
    {
        JobInfo[] jobs = [Job("a", JobStatus.Paused, JobState.Completed), Job("b", JobStatus.Idle, JobState.Failed)];
        PolicyProblem[] problems = [new("vaults", "is empty.")];

        Assert.Equal(
            new PolicyStatusInfo(
                "gold",
                PolicyStatus.Failed,
                "Job b failed: no room. Also affected: 1 other job.",
                "b"
            ),
            PolicyStatusRules.Of(Gold, [], jobs, problems)
        );
        Assert.Equal(PolicyStatus.Unknown, PolicyStatusRules.Of(Gold, [], [], problems).Status);
        Assert.Equal(PolicyStatus.Unreachable, PolicyStatusRules.Of(Gold, [("office", "Gone.")], jobs, []).Status);
        Assert.Equal(PolicyStatus.Suspended, PolicyStatusRules.Of(Gold with { Suspended = true }, [], jobs, []).Status);
    }

    [Fact]
    public void An_incomplete_snapshot_is_not_active()
    {
        var job = Job("j", JobStatus.Scheduled, JobState.Completed, incomplete: 1);

        Assert.Equal(PolicyStatus.Incomplete, PolicyStatusRules.Of(Gold, [], [job], []).Status);
    }

    [Fact]
    public void A_policy_says_that_a_backup_has_never_run()
    {
        var job = Job("j", JobStatus.Scheduled, JobState.Completed) with { Kind = "backup", Last = null };

        Assert.Equal("Not every backup job has run yet.", PolicyStatusRules.Of(Gold, [], [job], []).Reason);
    }

    [Fact]
    public void A_failed_copy_is_named_beside_a_failed_backup()
    {
        var copy = Job("far", JobStatus.Idle, JobState.Failed) with { Kind = "copy" };

        var status = PolicyStatusRules.Of(Gold, [], [Job("a", JobStatus.Idle, JobState.Failed), copy], []);

        Assert.Equal("Job a failed: no room. Job far failed: no room.", status.Reason);
    }

    private static JobInfo Job(string name, JobStatus status, JobState last, long incomplete = 0)
    {
        var figures = new Dictionary<string, long> { [RunFigures.Incomplete] = incomplete };
        var run = new RunInfo("r", default, last, "no room", "a", 1, 0, 0, null, null, null, figures);
        return new(name, "backup", "daily", JobState.Waiting, "now", "a", null, run, null, Status: status);
    }
}
