using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Cli.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
[Slow]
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

    [Fact]
    public async Task A_gap_fails_the_WAL_job_and_is_still_reported_after_a_new_base_backup()
    {
        using var site = new DebianSite();
        await site.CreateAsync();
        await RunAsync(site, "gap");
        site.Production.Sql("insert into t values (1)");
        site.Production.Archive();
        site.Shell("rm spool/*");
        site.Production.Sql("insert into t values (2)");
        site.Production.Archive();

        var result = await WorkAsync("gap", ("type", "log"), ("spool", $"{site.Root}/spool"));

        Assert.True(result is { Completed: false, Error: ErrorClass.Permanent, Snapshot: not null }, result.Reason);
        Assert.Contains("[database.wal-missing]", result.Reason, StringComparison.Ordinal);

        await RunAsync(site, "gap");
        var stored = await WorkAsync("gap", ("type", "log"), ("spool", $"{site.Root}/spool"));
        var idle = await WorkAsync("gap", ("type", "log"), ("spool", $"{site.Root}/spool"));
        string[] vault = ["--vault", folder.Vault, "--password-file", folder.PasswordFile];
        var listed = await CommandLineRun.OfAsync(["database", "list", "gap", .. vault]);

        Assert.Contains("The WAL of 'gap' has a gap", listed.Error, StringComparison.Ordinal);
        foreach (var run in new[] { stored, idle })
        {
            Assert.True(run.Completed, run.Reason);
            var signal = Assert.Single(JobSignals.Of([new("wal", null, null, [], [Completed(run)])]));
            Assert.Equal("wal-gap:wal", signal.Subject);
            Assert.Contains("cannot be restored", signal.Because, StringComparison.Ordinal);
        }
    }

    private Task<WorkerMessage.Result> WorkAsync(string database, params (string Key, string Value)[] settings)
    {
        var properties = folder.Properties([
            ("database", PropertyValue.Of(database)),
            .. settings.Select(setting => (setting.Key, PropertyValue.Of(setting.Value))),
        ]);
        var assignment = new JobOfTest(database, properties).Begin("a", 1).Assignment;
        return new WorkerInProcess("database", assignment, name => new WorkerAnswer(name, Granted: true)).ResultAsync();
    }

    private async Task<RunInfo> RunAsync(DebianSite site, string database = "db")
    {
        var result = await WorkAsync(database, ("data", site.Production.Data), ("programs", DebianSite.Programs));
        Assert.True(result is { Completed: true, Snapshot: not null }, result.Reason);
        return Completed(result);
    }

    private static RunInfo Completed(WorkerMessage.Result result) =>
        new(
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
