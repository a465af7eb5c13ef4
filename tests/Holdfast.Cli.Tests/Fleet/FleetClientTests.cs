using System.IO.Compression;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>Holdfast and both scripts, as processes against a real fleet server.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class FleetClientTests(FleetSite site) : IClassFixture<FleetSite>
{
    private const string OddName = "it's \"é\" [1]* $HOME";
    private const string WaitForRelease = "touch started; until [ -e release ]; do sleep 0.1; done";

    [Theory, ClientData("holdfast")]
    public async Task The_server_judges_a_dump_by_its_size(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);
        var job = machine.Job() with { Kind = "command", Paths = [], DataName = "shop.sql", Command = "echo denied" };
        await machine.CompletedAsync(await machine.BackUpAsync(job with { Command = "seq 1000", MinBytes = 1000 }));

        await machine.MakeDueAsync(job with { MinBytes = 1000 });
        await machine.RunAsync("run");

        Assert.Equal(FleetRunState.Incomplete, (await machine.RunsAsync())[0].State);
        Assert.Contains("shrank from", (await machine.BackUpAsync(job)).Reason);
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_machine_backs_up_and_its_replacement_restores(string client)
    {
        using var machine = new TestMachine(site, client);
        var odd = Path.Join(machine.Data, OddName);
        File.WriteAllText(odd, "odd");
        File.WriteAllText(odd.Replace("*", "-sibling"), "sibling");
        File.WriteAllText(Path.Join(machine.Data, "a b.tmp"), "excluded");
        await machine.EnrollAsync();

        var snapshot = await machine.CompletedAsync(
            await machine.BackUpAsync(machine.Job(("bandwidth", "9MiB")) with { Exclude = ["a *.tmp"] })
        );

        Assert.Equal("", TestProcess.Run("find", machine.Home, "-maxdepth", "0", "-perm", "/077").Succeeded());
        Assert.Matches($"{machine.Name} +active +20", await site.AdminAsync("list"));
        Assert.Contains(snapshot[..8], await site.AdminAsync("show", machine.Name));
        Assert.Contains(snapshot[..8], await site.AdminAsync("snapshots", machine.Name));
        var listing = await site.AdminAsync("ls", machine.Name, snapshot[..8], machine.Data);
        Assert.Contains(OddName, listing);
        Assert.DoesNotContain(".tmp", listing);
        await site.AdminAsync("download", machine.Name, snapshot, odd, "--out", machine.Temp["copy"]);
        Assert.Equal("odd", File.ReadAllText(machine.Temp["copy"]));

        using var replacement = new TestMachine(site, client, machine.Name);
        await replacement.EnrollAsync();
        (await replacement.RunAsync("restore", snapshot, replacement.Data, odd)).Succeeded();
        Assert.Equal([replacement.Data + odd], Directory.GetFiles(replacement.Data, "*", SearchOption.AllDirectories));
        (await machine.RunAsync("run")).FailedWith("401");
        (await machine.UninstallAsync()).Succeeded();
        Assert.False(Directory.Exists(machine.Home));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_missing_path_or_a_failed_command_is_never_success(string client)
    {
        using var machine = await EnrolledAsync(client, allow: true);

        var missing = await machine.BackUpAsync(machine.Job() with { Paths = [machine.Data, machine.Temp["absent"]] });
        var dump = await machine.BackUpAsync(Dump(machine, "(echo half; exit 4) | gzip"));
        var before = await machine.BackUpAsync(
            machine.Job(("pre-command", "exit 3"), ("post-command", "touch $HOLDFAST_RESULT"))
        );
        var after = await machine.BackUpAsync(machine.Job(("post-command", "exit 3")));

        Assert.Contains(missing.State, (FleetRunState[])[FleetRunState.Incomplete, FleetRunState.Failed]);
        Assert.All([dump, before], run => Assert.Equal((FleetRunState.Failed, null), (run.State, run.Snapshot)));
        Assert.False(File.Exists(machine.Temp["failed"]));
        Assert.Equal(FleetRunState.Failed, after.State);
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_path_that_is_only_a_link_is_incomplete(string client)
    {
        using var machine = await EnrolledAsync(client);
        File.CreateSymbolicLink(machine.Temp["link"], machine.Data);

        var run = await machine.BackUpAsync(machine.Job() with { Paths = [machine.Temp["link"]] });

        Assert.Equal(FleetRunState.Incomplete, run.State);
        Assert.Contains(machine.Temp["link"], run.Reason);
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_backup_omits_the_credential_and_restoring_an_absent_path_fails(string client)
    {
        using var machine = await EnrolledAsync(client);
        var job = machine.Job() with { Paths = [machine.Temp.Path], Exclude = ["user"] };
        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(job));

        (await machine.RunAsync("restore", snapshot, "back", machine.Home)).FailedWith("in snapshot");
        (await machine.RunAsync("restore", snapshot, "back")).Succeeded();

        Assert.Equal("data", File.ReadAllText($"{machine.Temp["back"]}{machine.Data}/file"));
        Assert.False(Path.Exists(machine.Temp["back"] + machine.Home));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task The_machine_itself_refuses_a_relative_restore_target(string client)
    {
        using var machine = await EnrolledAsync(client, allow: true);
        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
        await site.AdminAsync("request-restore", machine.Name, snapshot, machine.Temp["back"]);
        var record = Path.Join(site.DirectoryOf(machine.Name), "machine.json");
        await site.WhileDownAsync(() =>
            File.WriteAllTextAsync(record, File.ReadAllText(record).Replace(machine.Temp["back"], "back"))
        );

        Assert.Contains("absolute path", (await machine.PollAsync()).Reason);
        Assert.False(Path.Exists(machine.Temp["back"]));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task Latest_is_the_last_completed_backup_as_on_the_server(string client)
    {
        using var machine = await EnrolledAsync(client);
        (await machine.RunAsync("restore", "latest", "back")).FailedWith("snapshot's ID");
        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
        File.CreateSymbolicLink(machine.Temp["link"], machine.Data);
        await machine.BackUpAsync(machine.Job() with { Paths = [machine.Temp["link"]] });

        (await machine.RunAsync("restore", "latest", "back")).Succeeded();

        Assert.Equal("data", File.ReadAllText($"{machine.Temp["back"]}{machine.Data}/file"));
    }

    [Theory, ClientData("holdfast")]
    public async Task A_check_and_a_prune_run_on_demand(string client)
    {
        using var machine = await EnrolledAsync(client);
        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));

        Assert.Contains("Would delete", await site.AdminAsync("prune", machine.Name, "--dry-run"));
        Assert.Contains("succeeded", await site.AdminAsync("check", machine.Name));
        Assert.Contains("succeeded", await site.AdminAsync("prune", machine.Name));
    }

    [Theory, ClientData("powershell")]
    public async Task A_typed_target_is_relative_to_the_location_of_PowerShell(string client)
    {
        using var machine = await EnrolledAsync(client);
        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
        var start = machine.StartInfo("restore");
        start.ArgumentList.Clear();
        start.Arguments = "-NoProfile -Command cd user; ../home/holdfast-fleet.ps1 restore latest back";

        (await TestProcess.RunAsync(start)).Succeeded();

        Assert.True(File.Exists($"{machine.Temp["user/back"]}{machine.Data}/file"));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task Dumps_hooks_and_restores_run_where_they_are_allowed(string client)
    {
        using var machine = await EnrolledAsync(client, allow: true);
        var job = Dump(machine, """cat hook; printf '%s\\' "a \"b\" é" """) with
        {
            Schedule = machine
                .Job(("pre-command", "echo pre >hook"), ("post-command", "touch $HOLDFAST_RESULT"))
                .Schedule,
        };

        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(job));
        await site.AdminAsync("request-restore", machine.Name, snapshot, machine.Temp["back"], "/shop.sql");
        await machine.CompletedAsync(await machine.PollAsync());
        await site.AdminAsync("request-restore", machine.Name, snapshot, machine.Temp["back"], "/absent");

        Assert.Equal(FleetRunState.Failed, (await machine.PollAsync()).State);
        Assert.Equal("pre\na \"b\" é\\", File.ReadAllText(machine.Temp["back/shop.sql"]));
        Assert.True(File.Exists(machine.Temp["ok"]));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task The_machine_itself_refuses_commands_and_restores_that_it_does_not_allow(string client)
    {
        using var machine = await EnrolledAsync(client, allow: true);
        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
        await site.AdminAsync("request-restore", machine.Name, snapshot, machine.Temp["ran"]);
        var config = Path.Join(machine.Home, "config");
        File.WriteAllText(config, File.ReadAllText(config).Replace("allow ", "# allow "));

        FleetRun[] runs =
        [
            await machine.PollAsync(),
            await machine.BackUpAsync(Dump(machine, "touch ran; echo dump")),
            await machine.BackUpAsync(machine.Job(("pre-command", "touch ran"))),
            await machine.BackUpAsync(machine.Job(("post-command", "touch ran"))),
        ];

        Assert.All(runs, run => Assert.Contains("local configuration does not allow", run.Reason));
        Assert.False(Path.Exists(machine.Temp["ran"]));
        File.AppendAllText(config, "allow commands \r\n");
        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job(("post-command", "touch ran"))));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_job_stops_when_its_window_closes_and_still_runs_its_post_command(string client)
    {
        using var machine = await EnrolledAsync(client, allow: true);
        var later = TimeProvider.System.GetUtcNow().AddHours(3);
        var hooked = machine.Job(("post-command", "touch $HOLDFAST_RESULT")).Schedule;
        await site.PutJobAsync(Dump(machine, "touch started; sleep 600 | gzip") with { Schedule = hooked });
        using var running = TestProcess.Start(machine.StartInfo("run"));
        await Wait.UntilAsync(() => File.Exists(machine.Temp["started"]) || running.HasExited);

        await site.PutJobAsync(machine.Job(("zone", "UTC"), ("window", $"{later:HH}:00-{later:HH}:30")));

        (await running.WaitForExitAsync()).FailedWith("did not complete");
        Assert.Equal(FleetRunState.Interrupted, Assert.Single(await machine.RunsAsync()).State);
        Assert.True(File.Exists(machine.Temp["failed"]));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_machine_follows_a_replacement_of_the_CA(string client)
    {
        await using var own = new FleetSite();
        await own.InitializeAsync();
        using var machine = new TestMachine(own, client);
        File.WriteAllText(Path.Join(machine.Data, "file"), "data");
        await machine.EnrollAsync();
        var old = File.ReadAllText(Path.Join(machine.Home, "ca.pem"));

        await own.AdminAsync("authority", "replace");
        Assert.Contains(machine.Name, await own.AdminAsync("authority", "show"));
        for (var poll = 0; poll < 4; poll++)
            (await machine.RunAsync("run")).Succeeded();
        await Wait.UntilAsync(async () => !(await own.AdminAsync("authority", "show")).Contains("waits"));

        await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));
        Assert.DoesNotContain(old, File.ReadAllText(Path.Join(machine.Home, "ca.pem")));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_value_from_the_server_is_neither_code_nor_an_option(string client)
    {
        using var machine = await EnrolledAsync(client);
        string[] values =
        [
            "--dry-run",
            "--pre-command=touch ran",
            "$(touch ran)",
            "x\" --dry-run \"",
            "x\\\\",
            "; touch ran",
        ];
        File.WriteAllText(machine.Temp["--dry-run"], "a file");

        var run = await machine.BackUpAsync(
            machine.Job() with
            {
                Exclude = values[1..],
                Paths = [machine.Data, values[0]],
            }
        );

        Assert.Contains("--dry-run", await site.AdminAsync("ls", machine.Name, await machine.CompletedAsync(run)));
        Assert.False(File.Exists(machine.Temp["ran"]));
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task One_job_runs_at_a_time_and_its_result_outlasts_an_outage(string client)
    {
        using var machine = await EnrolledAsync(client, allow: true);
        await machine.MakeDueAsync(machine.Job(("post-command", WaitForRelease)));
        using var first = TestProcess.Start(machine.StartInfo("run"));
        await Wait.UntilAsync(() => File.Exists(machine.Temp["started"]) || first.HasExited);

        var second = await machine.RunAsync("run");
        (await machine.UninstallAsync()).FailedWith("job is running");
        await site.WhileDownAsync(async () =>
        {
            File.WriteAllText(machine.Temp["release"], "");
            (await first.WaitForExitAsync()).FailedWith("rusted connection");
        });
        await machine.CompletedAsync(await machine.PollAsync());

        Assert.Contains("Another run is in progress", second.Output + second.Errors);
        Assert.Single(await machine.RunsAsync());
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_server_with_another_CA_never_gets_the_token(string client)
    {
        using var machine = new TestMachine(site, client);
        using var key = ECDsa.Create();
        var now = TimeProvider.System.GetUtcNow();
        using var other = new CertificateRequest("CN=other", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now.AddDays(-1),
            now.AddDays(1)
        );
        var token = await machine.AddAsync();
        var script = client == "holdfast" ? null : File.ReadAllText(machine.Script);
        if (script is not null)
            File.WriteAllText(
                machine.Script,
                Regex.Replace(script, "-----BEGIN CERTIFICATE-----[^']*", other.ExportCertificatePem())
            );

        var refused = await machine.InstallAsync(token.Replace(token.Split(',')[2], new string('0', 64)));

        refused.FailedWith("trusted");
        Assert.Matches($"{machine.Name} +pending", await site.AdminAsync("list"));
        if (script is not null)
            File.WriteAllText(machine.Script, script);
        (await machine.InstallAsync(token)).Succeeded();
        (await machine.InstallAsync(token)).FailedWith("already enrolled");
        File.WriteAllText(Path.Join(machine.Home, "ca.pem"), other.ExportCertificatePem());
        (await machine.RunAsync("run")).FailedWith("trusted connection");
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_directory_with_other_files_is_not_taken_over(string client)
    {
        using var machine = new TestMachine(site, client);
        machine.Temp.CreateSubdirectory("home/cache");

        (await machine.InstallAsync(await machine.AddAsync())).FailedWith("is not empty");

        Assert.Single(Directory.GetFileSystemEntries(machine.Home));
    }

    [Theory, ClientData("shell"), ClientData("powershell")]
    public async Task Restic_is_unpacked_and_run_only_if_its_hash_matches(string client)
    {
        using var machine = new TestMachine(site, client);
        var program = machine.Temp["restic"];
        File.WriteAllText(program, $"#!/bin/sh\ntouch ran\nexec {ClientDataAttribute.Restic} \"$@\"\n");
        var archive = machine.Temp[OddName + (client == "shell" ? ".bz2" : ".zip")];
        if (client == "shell")
            TestProcess.Run("sh", "-c", "bzip2 <\"$0\" >\"$1\"", program, archive).Succeeded();
        else
            using (var zip = ZipFile.Open(archive, ZipArchiveMode.Create))
                zip.CreateEntryFromFile(program, "restic_0.18.1_windows_amd64.exe");
        var (token, hash) = (await machine.AddAsync(archive, TestMachine.Sha256(archive)), File.ReadAllBytes(archive));

        File.AppendAllText(archive, "changed");
        (await machine.InstallAsync(token)).FailedWith("SHA-256");
        Assert.False(File.Exists(machine.Temp["ran"]));

        File.WriteAllBytes(archive, hash);
        (await machine.InstallAsync(token)).Succeeded();
        Assert.True(File.Exists(machine.Temp["ran"]));
    }

    private static FleetJob Dump(TestMachine machine, string command) =>
        machine.Job() with
        {
            Kind = "command",
            Paths = [],
            Command = command,
            DataName = "shop.sql",
        };

    private Task<TestMachine> EnrolledAsync(string client, bool allow = false) =>
        TestMachine.EnrolledAsync(site, client, allow);
}
