using System.Net;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class RunTests : FleetServerTest
{
    [Theory]
    [InlineData(0, FleetRunState.Completed)]
    [InlineData(3, FleetRunState.Incomplete)]
    [InlineData(1, FleetRunState.Failed)]
    [InlineData(77, FleetRunState.Failed)]
    [InlineData(130, FleetRunState.Interrupted)]
    public async Task Only_exit_code_0_meets_the_RPO_and_a_run_survives_a_restart(int exitCode, FleetRunState state)
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var run = await machine.StartRunAsync();
        var snapshot = await machine.UploadSnapshotAsync("data");
        await RestartAsync();

        await machine.ReportAsync(run, exitCode, $"\e[31m{{\"message\":1}}\n{TestMachine.Summary(snapshot)}");
        await machine.ReportAsync(run, 0, TestMachine.Summary(snapshot));

        var job = Assert.Single((await StatusAsync()).Jobs);
        Assert.Equal((state, exitCode == 0), (job.LastRun!.State, job.RpoMet));
        Assert.Equal(exitCode is 0 or 1 or 3 ? snapshot : null, job.LastRun.Snapshot);
        Assert.StartsWith(
            "?[31m",
            (await Admin.CallAsync(FleetApi.GetLog.At("pc", run), default)).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_run_without_a_result_fails_if_it_may_have_skipped_its_post_command()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        await machine.StartRunAsync();
        await PutJobsAsync(With("post-command", "start"));

        await machine.PollAsync();

        var run = (await StatusAsync()).Jobs[0].LastRun!;
        Assert.Equal(FleetRunState.Failed, run.State);
        Assert.Contains("post-command may not have run", run.Reason);
    }

    [Fact]
    public async Task Success_needs_a_snapshot_that_arrived_during_the_run_and_is_still_there()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var old = await machine.BackUpAsync("data");
        Advance(days: 2);
        var run = await machine.StartRunAsync();
        await machine.UploadAsync(
            "snapshots",
            await File.ReadAllBytesAsync($"{machine.VaultDirectory}/snapshots/{old}")
        );

        await machine.ReportAsync(run, 0, TestMachine.Summary(old));

        var job = Assert.Single((await StatusAsync()).Jobs);
        Assert.Equal((FleetRunState.Failed, false, Now.AddDays(-2)), (job.LastRun!.State, job.RpoMet, job.LastBackup));
        File.Delete($"{machine.VaultDirectory}/snapshots/{old}");
        Assert.Empty(await SnapshotsAsync());
        Assert.Null(Assert.Single((await StatusAsync()).Jobs).LastBackup);
    }

    [Fact]
    public async Task Missed_runs_become_one_and_an_idle_poll_writes_nothing()
    {
        await PutJobsAsync(Job("0 2 * * *"));
        var machine = await EnrollAsync();
        await machine.BackUpAsync("first");
        Advance(days: 5);
        Assert.Equal(FleetMachineState.Silent, (await StatusAsync()).State);
        await machine.BackUpAsync("second");
        var files = new DirectoryInfo(Folder["data"]).EnumerateFiles("*", SearchOption.AllDirectories);
        var written = files.Max(file => file.LastWriteTimeUtc);

        machine.Claims = machine.Claims.Replace("version 1", "version \e[2J", StringComparison.Ordinal);
        Assert.Empty((await machine.PollAsync())["run"]);

        var status = await StatusAsync();
        Assert.Equal((FleetMachineState.Active, "?[2J"), (status.State, status.Version));
        Assert.Equal(Now.AddHours(14), status.Jobs[0].NextDue);
        Assert.Equal(
            written,
            new DirectoryInfo(Folder["data"])
                .GetFiles("*", SearchOption.AllDirectories)
                .Max(file => file.LastWriteTimeUtc)
        );
    }

    [Fact]
    public async Task A_failed_run_is_retried_three_times_after_a_pause()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();

        for (var attempt = 0; attempt < 4; attempt++)
        {
            await machine.ReportAsync(await machine.StartRunAsync(), 1, "Fatal: no space");
            Assert.Empty((await machine.PollAsync())["run"]);
            Advance(days: 0.1);
        }

        Assert.Empty((await machine.PollAsync())["run"]);
        Assert.Equal(["files: The run failed with exit code 1. Fatal: no space"], (await StatusAsync()).Errors);
    }

    [Fact]
    public async Task A_run_waits_for_its_window_and_is_cancelled_when_that_closes_unless_it_is_manual()
    {
        await PutJobsAsync(With("window", "22:00-04:00"));
        var machine = await EnrollAsync();
        Assert.Empty((await machine.PollAsync())["run"]);
        Advance(days: 0.5);
        var run = await machine.StartRunAsync();
        const string Status = """{"message_type":"status","total_bytes":9,"bytes_done":4}""";

        Assert.Empty((await machine.PostAsync($"/v1/runs/{run}/progress", Status)).Keys);
        Assert.Equal(4, (await StatusAsync()).Jobs[0].LastRun!.BytesDone);
        Advance(days: 0.5);
        Assert.Equal(["yes"], (await machine.PostAsync($"/v1/runs/{run}/progress", Status)).Keys["cancel"]);
        Assert.Empty((await machine.PollAsync())["run"]);
        Assert.Equal(FleetRunState.Interrupted, (await StatusAsync()).Jobs[0].LastRun!.State);
        await Admin.CallAsync(FleetApi.Run.At("pc"), default);
        Assert.Empty((await machine.PostAsync($"/v1/runs/{await machine.StartRunAsync()}/progress", Status)).Keys);
    }

    [Fact]
    public async Task A_job_waits_for_its_calendar_and_applies_by_pattern_and_label()
    {
        await PutJobsAsync(With("not-on", "calendar holidays") with { Machines = "p*", Label = "office" });
        var (machine, other) = (await EnrollAsync(), await EnrollAsync("other"));
        Assert.Empty((await StatusAsync()).Jobs);
        foreach (var name in new[] { "pc", "other" })
            await Admin.CallAsync(FleetApi.PutMachine.At(name), new(["office"]), default);

        Assert.Contains("calendar holidays", Assert.Single((await StatusAsync()).Errors), StringComparison.Ordinal);
        NamedCalendar holidays = new() { Name = "holidays", Days = ["2001-01-01"] };
        Server.Services.Jobs.Accept(new([holidays], Server.Services.Jobs.Logins));

        Assert.Equal(["/srv"], (await machine.PollAsync())["path"]);
        Assert.Empty((await other.PollAsync())["run"]);
    }

    [Fact]
    public async Task A_job_that_could_add_a_key_is_refused_and_the_old_jobs_stay()
    {
        await PutJobsAsync(Job());

        await RefusedAsync("fleet.invalid", () => PutJobsAsync(Job() with { Paths = ["/a\ncommand true"] }));
        await RefusedAsync("fleet.invalid", () => PutJobsAsync(Job("sometimes")));

        Assert.Equal(["/srv"], (await (await EnrollAsync()).PollAsync())["path"]);
    }

    [Fact]
    public async Task A_restore_goes_only_to_a_machine_that_allows_it_and_only_once()
    {
        var machine = await EnrollAsync();
        var snapshot = await machine.UploadSnapshotAsync("data");
        var request = new FleetRestoreRequest(snapshot[..8], "/restored", ["/file"]);

        await RefusedAsync("fleet.restore-not-allowed", () =>
            Admin.CallAsync(FleetApi.Restore.At("pc"), request, default)
        );
        machine.Claims += "allow restores\n";
        await machine.PollAsync();
        await Admin.CallAsync(FleetApi.Restore.At("pc"), request, default);

        var job = await machine.PollAsync();
        Assert.Equal(["restore", snapshot, "/restored"], [.. job["kind"], .. job["snapshot"], .. job["target"]]);
        Assert.Empty((await machine.PollAsync())["run"]);
    }

    [Fact]
    public async Task Only_a_client_that_can_map_owners_is_asked_to()
    {
        var (machine, plain) = await AllowRestoresAsync("linux");
        var request = plain with { OwnershipByName = true, ReplaceSource = true };
        await RefusedAsync("fleet.invalid", () => Admin.CallAsync(FleetApi.Restore.At("pc"), request, default));
        machine.Claims = "os linux\nclient holdfast\nversion 0.3.0\nallow restores\n";
        await machine.PollAsync();

        var commands = await Admin.CallAsync(FleetApi.DescribeRestore.At("pc"), request, default);
        await Admin.CallAsync(FleetApi.Restore.At("pc"), request, default);

        var job = await machine.PollAsync();
        Assert.Equal(["on", "on"], [.. job["ownership-by-name"], .. job["replace-source"]]);
        Assert.Contains("--ownership-by-name --replace-source", commands.OnMachine, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("linux", "restored")]
    [InlineData("linux", "")]
    [InlineData("windows", "C:restored")]
    [InlineData("windows", @"\restored")]
    public async Task A_restore_needs_an_absolute_target(string system, string target)
    {
        var (machine, request) = await AllowRestoresAsync(system);

        await RefusedAsync("fleet.restore-invalid", () =>
            Admin.CallAsync(FleetApi.Restore.At("pc"), request with { Target = target }, default)
        );

        Assert.Empty((await machine.PollAsync())["run"]);
    }

    [Fact]
    public async Task A_failed_restore_is_reported_without_its_password_until_one_succeeds()
    {
        var (machine, request) = await AllowRestoresAsync("linux");

        await Admin.CallAsync(FleetApi.Restore.At("pc"), request, default);
        await machine.ReportAsync(await machine.StartRunAsync(), 1, "cannot open https://pc:hunter2@server/");
        Assert.DoesNotContain("hunter2", (await StatusAsync()).FailedRestore!.Reason, StringComparison.Ordinal);
        await Admin.CallAsync(FleetApi.Restore.At("pc"), request, default);
        await machine.ReportAsync(await machine.StartRunAsync(), 0, "");

        Assert.Null((await StatusAsync()).FailedRestore);
    }

    [Fact]
    public async Task A_waiting_restore_keeps_its_snapshot_and_is_cancelled_after_a_day()
    {
        var (machine, request) = await AllowRestoresAsync("linux");
        await Admin.CallAsync(FleetApi.Restore.At("pc"), request, default);

        await RefusedAsync("snapshot.in-use", () =>
            Admin.CallAsync(FleetApi.Forget.At("pc", request.Snapshot), default)
        );
        Advance(days: 1);

        Assert.Empty((await machine.PollAsync())["run"]);
        Assert.Contains("cancelled", (await StatusAsync()).FailedRestore!.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""["/srv/queue"]""", "The backup completed, but /srv/queue kept changing and may be inconsistent.")]
    [InlineData("[1]", "The backup completed.")]
    public async Task A_run_names_the_files_that_kept_changing(string files, string reason)
    {
        await PutJobsAsync(With("command-timeout", "2m"));
        var machine = await EnrollAsync();
        var job = await machine.PollAsync();
        var summary = TestMachine.Summary(await machine.UploadSnapshotAsync("data"));

        await machine.ReportAsync(job["run"].Single(), 0, summary.Insert(1, $"\"changed_files\":{files},"));

        Assert.Equal(reason, (await StatusAsync()).Jobs[0].LastRun?.Reason);
    }

    [Theory]
    [InlineData("files", "total_files_processed", false)]
    [InlineData("command", "total_bytes_processed", false)]
    [InlineData("files", "total_files_processed", true)]
    public async Task A_backup_without_data_meets_the_RPO_only_if_that_is_allowed(string kind, string key, bool allow)
    {
        await PutJobsAsync(With("command-timeout", "2m") with { Kind = kind, Command = "true", AllowEmpty = allow });
        var machine = await EnrollAsync();
        var job = await machine.PollAsync();
        var summary = TestMachine.Summary(await machine.UploadSnapshotAsync("data"));

        await machine.ReportAsync(job["run"].Single(), 0, summary.Insert(1, $"\"{key}\":0,"));

        Assert.Equal(("120", allow), (job["command-timeout-seconds"].Single(), job.Contains("allow-empty")));
        Assert.Equal(allow, (await StatusAsync()).Jobs[0].RpoMet);
    }

    [Fact]
    public async Task Databases_and_images_are_not_handed_out_as_plain_files()
    {
        var machine = await EnrollAsync();
        machine.Claims = "os linux\nclient holdfast\nallow restores\n";
        await PutJobsAsync(Job() with { Kind = "database", DataName = "orders" });
        var request = new FleetRestoreRequest(await machine.BackUpAsync("base"), "/restored");
        await PutJobsAsync(Job() with { Name = "disk", Kind = "image" });
        var image = await machine.BackUpAsync("segments");

        var commands = await Admin.CallAsync(FleetApi.DescribeRestore.At("pc"), request, default);

        Assert.Matches($"database restore .* orders --base {request.Snapshot}", commands.OnMachine);
        await RefusedAsync("fleet.invalid", () => Admin.CallAsync(FleetApi.Restore.At("pc"), request, default));
        await DownloadAsync(image, "/", HttpStatusCode.BadRequest);
    }

    private async Task<(TestMachine, FleetRestoreRequest)> AllowRestoresAsync(string system)
    {
        var machine = await EnrollAsync();
        machine.Claims = $"os {system}\nclient restic\nallow restores\n";
        await machine.PollAsync();
        return (machine, new(await machine.UploadSnapshotAsync("data"), "/restored"));
    }

    private static FleetJob With(string key, string value) =>
        Job() with
        {
            Schedule = new Dictionary<string, PropertyValue>(Job().Schedule) { [key] = PropertyValue.Of(value) },
        };
}
