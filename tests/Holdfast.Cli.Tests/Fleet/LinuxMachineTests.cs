using System.Security.Cryptography;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Protection.Tests.Databases;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>What only Holdfast does on a fleet machine, and the commands that manage one.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class LinuxMachineTests(FleetSite site) : IClassFixture<FleetSite>, IDisposable
{
    private readonly TestMachine _machine = new(site, "holdfast");

    private string ClusterKey => _machine.Temp["state/trust/cluster.key"];

    [Fact]
    public async Task An_image_is_backed_up_and_restored()
    {
        var content = RandomNumberGenerator.GetBytes(1 << 20);
        File.WriteAllBytes(_machine.Temp["disk.img"], content);
        await _machine.EnrollAsync();

        var run = await _machine.BackUpAsync(
            _machine.Job() with
            {
                Kind = "image",
                Paths = [_machine.Temp["disk.img"]],
            }
        );
        var snapshot = await _machine.CompletedAsync(run);
        (await _machine.RunAsync("leave", "--dry-run")).Succeeded();
        (await _machine.RunAsync("restore", snapshot, _machine.Temp["back.img"], "--dry-run")).Succeeded();
        Assert.False(File.Exists(_machine.Temp["back.img"]));
        (await _machine.RunAsync("restore", snapshot, _machine.Temp["back.img"])).Succeeded();

        Assert.Equal(content, File.ReadAllBytes(_machine.Temp["back.img"]));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(_machine.Temp["home/config"])
        );
    }

    [Fact]
    public async Task A_restore_fails_after_restoring_the_rest_if_one_of_its_paths_is_not_in_the_snapshot()
    {
        using var machine = await TestMachine.EnrolledAsync(site, "holdfast", allow: false);
        var snapshot = await machine.CompletedAsync(await machine.BackUpAsync(machine.Job()));

        var restore = await machine.RunAsync("restore", snapshot, "back", machine.Data, "/typo");

        restore.FailedWith("restore.partial-match");
        restore.FailedWith("holdfast fleet env");
        Assert.Equal("data", File.ReadAllText($"{machine.Temp["back"]}{machine.Data}/file"));
    }

    [RootFact]
    public async Task Each_database_backup_restores_without_any_other_snapshot()
    {
        using var server = PostgresServer.Create();
        await _machine.EnrollAsync(allow: true);
        var job = _machine.Job(("post-command", "touch $HOLDFAST_RESULT")) with
        {
            Kind = "database",
            Paths = [server.Data],
            DataName = "orders",
            Engine = "postgresql",
        };

        server.Ask("create table orders as select generate_series(1, 100)");
        var first = await _machine.CompletedAsync(await _machine.BackUpAsync(job));
        server.Ask("insert into orders values (101)");
        server.Archive();
        var second = await _machine.CompletedAsync(await _machine.BackUpAsync(job));

        Assert.Equal("100", await CountRestoredOrdersAsync(first));
        File.Delete(Path.Join(site.DirectoryOf(_machine.Name), "vault/snapshots", first));
        Assert.Equal("101", await CountRestoredOrdersAsync(second));
        Assert.True(File.Exists(_machine.Temp["ok"]));
    }

    [Fact]
    public async Task A_result_that_cannot_be_saved_is_still_reported()
    {
        using var machine = await TestMachine.EnrolledAsync(site, "holdfast", allow: false);
        machine.Temp.CreateSubdirectory("home/result");

        Assert.Equal(FleetRunState.Completed, (await machine.BackUpAsync(machine.Job())).State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_conversion_reuses_an_enrollment_unless_it_is_revoked(bool isRevoked)
    {
        WriteNode(isClient: true);
        var token = await _machine.AddAsync();
        (await _machine.InstallAsync(token)).Succeeded();
        if (isRevoked)
            await site.AdminAsync("revoke", _machine.Name);

        var converted = await _machine.RunAsync("convert", token);

        Assert.Equal(isRevoked, converted.Errors.Contains("holdfast fleet leave"));
        Assert.Equal(isRevoked, File.Exists(ClusterKey));
    }

    [Fact]
    public async Task The_service_outlasts_an_outage_and_reports_the_job_that_its_stop_interrupts()
    {
        await _machine.EnrollAsync(allow: true);
        await site.PutJobAsync(_machine.Job());
        using var service = TestProcess.Start(_machine.StartInfo("run", "--continuous"));
        await Wait.UntilAsync(async () => await _machine.RunsAsync() is [{ Ended: not null }]);
        await site.WhileDownAsync(() => service.WaitForOutputAsync("fleet.unreachable"));

        await _machine.MakeDueAsync(_machine.Job(("pre-command", "touch started; exec sleep 600")));
        await Wait.UntilAsync(() => File.Exists(_machine.Temp["started"]) || service.HasExited);

        Assert.Equal(130, (await service.StopAsync()).ExitCode);
        Assert.Equal(FleetRunState.Interrupted, (await _machine.RunsAsync())[0].State);
    }

    [Fact]
    public async Task A_failed_run_names_its_cause()
    {
        await _machine.EnrollAsync();

        var run = await _machine.BackUpAsync(_machine.Job() with { Kind = "image", Paths = ["/absent.img"] });

        Assert.Contains("/absent.img", run.Reason);
    }

    [Fact]
    public async Task A_client_loses_the_clusters_keys_only_once_it_is_enrolled()
    {
        WriteNode(isClient: true);
        var token = await _machine.AddAsync();

        (await _machine.RunAsync("convert", token + "0")).FailedWith("fleet.token-refused");
        Assert.True(File.Exists(ClusterKey));
        var output = (await _machine.RunAsync("convert", token)).Succeeded();

        Assert.Contains("holdfast node revoke laptop", output);
        Assert.Equal([_machine.Temp["state/events.jsonl"]], Directory.GetFileSystemEntries(_machine.Temp["state"]));
        (await _machine.RunAsync("run")).Succeeded();
    }

    [Theory]
    [InlineData(false, "fleet.not-a-client")]
    [InlineData(true, "fleet.agent-running")]
    public async Task A_member_or_a_running_agent_is_not_converted(bool isClient, string code)
    {
        WriteNode(isClient);
        if (isClient)
            File.CreateSymbolicLink(
                Path.Join(_machine.Temp.CreateSubdirectory("run").FullName, "agent.sock"),
                site.Api.Address
            );

        (await _machine.RunAsync("convert", await _machine.AddAsync())).FailedWith(code);

        Assert.True(File.Exists(ClusterKey));
        Assert.False(Directory.Exists(_machine.Home));
    }

    [Fact]
    public async Task Settings_change_one_at_a_time_and_a_revoked_machine_can_be_deleted()
    {
        await site.AdminAsync("add", _machine.Name, "--label", "a,b", "--quota", "2G");

        await site.AdminAsync("set", _machine.Name, "--silent-after", "2d");
        var kept = await SettingsAsync();
        await site.AdminAsync("set", _machine.Name, "--label", "", "--quota", "default");

        Assert.Equal("a,b 2147483648 172800", kept);
        Assert.Equal("  172800", await SettingsAsync());
        await site.AdminAsync("revoke", _machine.Name);
        await site.AdminAsync("delete", _machine.Name);
        Assert.DoesNotContain(_machine.Name, await site.AdminAsync("list", "--json"));
    }

    [Fact]
    public async Task Joining_as_a_client_warns_and_points_to_the_fleet()
    {
        string[] join = ["node", "join", "--token=t", "--node=n", "--address=127.0.0.1", "--run-dir", _machine.Data];

        Assert.Contains("holdfast fleet add", (await CommandLineRun.OfAsync([.. join, "--client"])).Error);
        Assert.DoesNotContain("fleet add", (await CommandLineRun.OfAsync(join)).Error);
    }

    public void Dispose() => _machine.Dispose();

    private async Task<string> CountRestoredOrdersAsync(string snapshot)
    {
        using var target = new TempDirectory();
        File.SetUnixFileMode(target.Path, File.GetUnixFileMode(target.Path) | UnixFileMode.OtherExecute);
        var restore =
            $"database restore orders --base {snapshot} --until-snapshot {snapshot} --target {target["data"]}";
        var variables = (await _machine.RunAsync("env")).Succeeded();
        (await TestProcess.RunAsync("sh", "-c", $"{variables}{ProductProgram.InShell} {restore}")).Succeeded();
        using var restored = PostgresServer.On(target["data"]);
        return restored.Ask("select count(*) from orders");
    }

    private async Task<string> SettingsAsync()
    {
        var settings = (await site.Api.CallAsync(FleetApi.GetMachine.At(_machine.Name), default)).Machine.Settings;
        return $"{string.Join(',', settings.Labels ?? [])} {settings.QuotaBytes} {settings.SilentAfterSeconds}";
    }

    // As 'node join' writes it.
    private void WriteNode(bool isClient)
    {
        _machine.Temp.CreateSubdirectory("state/trust");
        File.WriteAllText(ClusterKey, "key");
        File.WriteAllText(_machine.Temp["state/events.jsonl"], "");
        File.WriteAllText(
            _machine.Temp["state/node.json"],
            $$"""
            { "clusterId": "1", "clusterName": "office", "node": "laptop", "address": "127.0.0.1", "apiPort": 7443,
              "store": "Etcd", "voter": false, "client": {{(
                isClient ? "true" : "false"
            )}}, "voters": [], "profile": "wan" }
            """
        );
    }
}
