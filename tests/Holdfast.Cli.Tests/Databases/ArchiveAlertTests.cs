using Holdfast.Agent.Api;
using Holdfast.Agent.Jobs.Protocol;
using Holdfast.Cli.Tests.Workers;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Cli.Tests.Databases;

public sealed class ArchiveAlertTests(WorkerFolder folder) : IClassFixture<WorkerFolder>
{
    [Fact]
    public async Task A_backup_job_keeps_its_snapshot_and_raises_an_alert_until_archiving_works()
    {
        using var site = new DebianSite();
        await site.CreateAsync("chmod 500 spool");

        var failing = await RunAsync(site);
        site.Shell("chmod 700 spool");
        var working = await RunAsync(site);

        var signal = Assert.Single(JobSignals.Of([new("db", null, null, [], [failing])]));
        Assert.Contains("WAL archiving is failing", signal.Because, StringComparison.Ordinal);
        Assert.Contains(DefaultAlertRules.All, rule => rule.Trigger == signal.Trigger);
        Assert.Empty(JobSignals.Of([new("db", null, null, [], [working, failing])]));
    }

    private async Task<RunInfo> RunAsync(DebianSite site)
    {
        var job = new JobOfTest(
            "db",
            folder.Properties(
                ("database", PropertyValue.Of("db")),
                ("data", PropertyValue.Of(site.Production.Data)),
                ("programs", PropertyValue.Of(DebianSite.Programs))
            )
        );
        var result = await new WorkerInProcess("database", job.Begin("a", 1).Assignment, name => new WorkerAnswer(
            name,
            Granted: true
        )).ResultAsync();
        Assert.True(result is { Completed: true, Snapshot: not null }, result.Reason);
        return new(
            "1",
            default,
            JobState.Completed,
            result.Reason,
            "a",
            1,
            0,
            0,
            null,
            null,
            result.Snapshot,
            result.Figures!
        );
    }
}
