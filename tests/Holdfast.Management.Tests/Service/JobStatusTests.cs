using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Api;

namespace Holdfast.Management.Tests.Service;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class JobStatusTests(DevService dev)
{
    [Fact]
    public async Task A_job_that_waits_to_retry_needs_attention_until_its_run_is_cancelled()
    {
        using var declaration = new StringContent(
            $$"""
            kind: Job
            name: flaky
            run: command
            user: {{Environment.UserName}}
            command: [/bin/false]
            retries: { permanent: "1", back-off: 1h }
            """
        );
        await dev.Admin.PostAsync("apply", declaration);
        try
        {
            await WaitForStatusAsync("idle");
            var run = (await dev.Admin.PostAsync("jobs/flaky/run")).Text("run");
            await WaitForStatusAsync("retrying");

            var overview = await dev.Admin.GetAsync("overview");
            Assert.Equal(1, overview.GetProperty("jobs").GetProperty("retrying").GetInt32());
            Assert.Contains(overview.GetProperty("needs").EnumerateArray(), need => need.Text("link") == "/jobs/flaky");
            Assert.Matches("flaky +command +retrying", await dev.RunAsync(0, ["job", "list"]));

            await dev.Admin.PostAsync("jobs/flaky/cancel");
            var page = await dev.Admin.WaitForAsync("operations?job=flaky&state=skipped", found =>
                found.GetProperty("items").GetArrayLength() > 0
            );
            Assert.Equal("cancelled", page.GetProperty("items")[0].Text("status"));
            Assert.Matches($"{run} +cancelled", await dev.RunAsync(0, ["job", "history", "flaky"]));
            Assert.DoesNotContain("/jobs/flaky", (await dev.Admin.GetAsync("overview")).GetRawText());
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "roles/flaky")).Dispose();
        }

        Task WaitForStatusAsync(string status) =>
            dev.Admin.WaitForAsync("jobs/flaky", detail => detail.GetProperty("job").Text("status") == status);
    }

    [Fact]
    public void Many_blocked_jobs_are_one_entry_on_the_overview()
    {
        var jobs = Enumerable
            .Range(0, 200)
            .Select(n => new JobInfo($"j{n}", "backup", "daily", JobState.Waiting, "offline", null, null, null, null)
            {
                Status = n < 50 ? JobStatus.Blocked : JobStatus.Scheduled,
            });

        var need = Assert.Single(JobAttention.Needs([.. jobs]));

        Assert.Equal(("50 jobs cannot run: j0, j1, j2 and 47 more.", "/jobs?now=blocked"), (need.Sentence, need.Link));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(0, 0)] // Files that vanish during a backup are issues too, but lose nothing.
    public void An_incomplete_snapshot_raises_an_alert(long incomplete, int alerts)
    {
        var figures = new Dictionary<string, long> { ["issues"] = 1, [RunFigures.Incomplete] = incomplete };
        var run = new RunInfo("r", default, JobState.Completed, "", "a", 1, 0, 0, null, null, null, figures);

        Assert.Equal(alerts, JobSignals.Of([new("j", null, null, [], [run])]).Length);
    }
}
