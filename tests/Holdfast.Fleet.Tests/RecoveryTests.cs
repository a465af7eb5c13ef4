using System.Net;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Fleet.Recovery;
using Holdfast.Vault.Crypto;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class RecoveryTests : OffsiteTest
{
    [Fact]
    public async Task Machines_continue_with_a_recovered_server_and_nothing_expires_until_the_recovery_is_complete()
    {
        await using var server = await StartAsync();
        var (machine, idle, revoked) = (await EnrollAsync(), await EnrollAsync("idle"), await EnrollAsync("revoked"));
        machine.Claims += "allow restores\n";
        var copied = await BackUpAsync(machine, days: 2);
        await Admin.CallAsync(FleetApi.Revoke.At("revoked"), default);
        await Admin.CallAsync(FleetApi.Restore.At("pc"), new("latest", "/"), default);
        Advance(days: 0.01);
        await Server.Maintenance.CopyAsync(default);
        await machine.ReportAsync(await machine.StartRunAsync(), 0, "");
        copied.Add(await machine.BackUpAsync("newer than the records"));
        await Server.Maintenance.CopyAsync(default);
        var (arrivals, lastBackup) = (await ArrivalsAsync(), (await StatusAsync()).Jobs[0].LastBackup);
        var configured = Now;
        Advance(days: 0.01);

        await LoseServerAsync();
        var result = await RecoverAsync(configured: configured);
        await RestartAsync();
        await DeclareAsync(server);

        Assert.Equal((3, 3, 0), (result.Machines, result.Snapshots, result.Warnings.Count));
        Assert.False(result.IsIncomplete);
        Assert.Equal(arrivals, await ArrivalsAsync());
        Assert.Equal(lastBackup, (await StatusAsync()).Jobs[0].LastBackup);
        Assert.Equal("newer than the records", (await machine.ResticAsync("dump", "latest", "/file")).Succeeded());
        Assert.Equal(HttpStatusCode.Unauthorized, await revoked.SendAsync(HttpMethod.Get, "config"));
        await (await idle.OpenAsync()).DisposeAsync();
        Assert.Null(Server.Services.Machines.Get("pc").Record.Restore);

        Advance(days: 8);
        copied.Add(await machine.BackUpAsync("after"));
        await Server.Maintenance.PruneAsync(default);
        await Admin.CallAsync(FleetApi.Forget.At("pc", (await SnapshotsAsync())[3]), default);
        await Server.Maintenance.CopyAsync(default);
        Assert.Equal(3, (await SnapshotsAsync()).Length);
        Assert.Equal(copied, await CopiedAsync());

        await Admin.CallAsync(FleetApi.CompleteRecovery, default);
        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);
        Assert.Equal([copied[3]], await CopiedAsync());
    }

    [Fact]
    public async Task Every_copy_is_recovered_if_the_saved_arrivals_are_damaged()
    {
        await DeclareDirectoryAsync();
        await BackUpAsync(await EnrollAsync(), days: 2);
        FileDamage.Apply("truncate", Folder["data/machines/pc/arrivals.json"]);
        Advance(days: 1);
        await Server.Maintenance.CopyAsync(default);
        await LoseServerAsync();

        var result = await RecoverAsync();
        await RestartAsync();

        Assert.Equal((2, 2), (result.Snapshots, (await SnapshotsAsync()).Length));
    }

    [Fact]
    public async Task Copies_that_are_newer_than_a_disk_backup_are_reported_and_never_expire()
    {
        await using var server = await StartAsync();
        var machine = await EnrollAsync();
        await BackUpAsync(machine, days: 1);
        var older = FileDamage
            .FilesIn(Folder["data/machines"])
            .ToDictionary(file => file.FullName, file => File.ReadAllBytes(file.FullName));
        var newer = await BackUpAsync(machine, days: 2);
        await StopAsync();
        Array.ForEach(FileDamage.FilesIn(Folder["data/machines"]), file => file.Delete());
        foreach (var (path, content) in older)
            await File.WriteAllBytesAsync(path, content);

        var result = await RecoverAsync();
        await RestartAsync();
        await DeclareAsync(server);
        var after = await BackUpAsync(machine, days: 1);
        await RefusedAsync("fleet.retention-paused", () => Admin.CallAsync(FleetApi.Prune.At("pc"), default));
        await Admin.CallAsync(FleetApi.CompleteRecovery, default);
        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);

        Assert.StartsWith("Machine pc has 2 newer snapshots", result.Warnings[^1], StringComparison.Ordinal);
        Assert.Equal([.. newer, .. after], await CopiedAsync());
    }

    [Theory]
    [InlineData("truncate")]
    [InlineData("corrupt")]
    public async Task A_vault_with_a_damaged_interim_password_is_fetched_again(string kind)
    {
        await using var server = await StartAsync();
        await BackUpAsync(await EnrollAsync(), days: 1);
        await LoseServerAsync();
        await RecoverAsync();
        FileDamage.Apply(kind, Folder["data/machines/pc/interim-password"], position: 0.5);

        await RestartAsync();
        await DeclareAsync(server);
        await Server.Maintenance.RepairAsync(default);

        Assert.Equal("day 0"u8.ToArray(), await DownloadAsync(Assert.Single(await SnapshotsAsync()), "/file"));
        Assert.Single(Directory.GetDirectories(Folder["data/machines/pc"], "vault.damaged-*"));
    }

    [Fact]
    public async Task A_machine_that_moved_to_another_policy_gets_its_earlier_backup_back()
    {
        var east = await DeclareDirectoryAsync();
        var reference = east.Copies![0].PasswordFile;
        Directory.Move(Folder["offsite/site"], Folder["offsite/east"]);
        await CreateAsync();
        var west = east with { Name = "west" };
        east = east with { Copies = [new(Folder["offsite/east"], reference)] };
        await PutJobsAsync(east);
        var machine = await EnrollAsync();
        var snapshots = await BackUpAsync(machine, days: 1);
        await PutJobsAsync(east with { Machines = "other" }, west);
        snapshots.AddRange(await BackUpAsync(machine, days: 1));
        await LoseServerAsync();

        var result = await RecoverAsync();
        await RestartAsync();
        Server.Services.Jobs.Accept(new([], new Dictionary<string, VaultLogin> { [reference] = new("", Password) }));
        Advance(days: 0.01);
        await Server.Maintenance.RepairAsync(default);

        Assert.Equal((1, snapshots.Count), (result.Snapshots, (await SnapshotsAsync()).Length));
        Assert.True(result.IsIncomplete);
    }

    [Fact]
    public async Task A_rehearsal_writes_nothing_off_site()
    {
        await using var server = await StartAsync();
        var machine = await EnrollAsync();
        await BackUpAsync(machine, days: 1);
        var before = OffsiteFiles();

        await LoseServerAsync();
        await RecoverAsync(isRehearsal: true);
        await RestartAsync();
        await DeclareAsync(server);
        await BackUpAsync(machine, days: 1);

        Assert.Equal(before, OffsiteFiles());
        await RefusedAsync("fleet.rehearsal", () => Admin.CallAsync(FleetApi.CompleteRecovery, default));

        List<(string, DateTime)> OffsiteFiles() =>
            [
                .. Directory
                    .GetFileSystemEntries(Folder["offsite"], "*", SearchOption.AllDirectories)
                    .Select(path => (path, File.GetLastWriteTimeUtc(path))),
            ];
    }

    [Fact]
    public async Task An_interrupted_recovery_resumes_with_a_configuration_from_before_a_rotation()
    {
        await using var server = await StartAsync();
        await EnrollAsync("second");
        await BackUpAsync(await EnrollAsync(), days: 1);
        var configured = Now;
        Advance(days: 0.01);
        Server.Services.Keys.Rotate(new string('r', 32));
        await Server.Maintenance.CopyAsync(default);
        await LoseServerAsync();

        await Assert.ThrowsAsync<OperationCanceledException>(() => RecoverAsync(stopAt: "second"));
        await RefusedAsync("fleet.recovery-unfinished", RestartAsync);
        await RecoverAsync(configured: configured);
        await RestartAsync();

        Assert.Equal("day 0"u8.ToArray(), await DownloadAsync(Assert.Single(await SnapshotsAsync()), "/file"));
    }

    [Fact]
    public async Task Neither_a_running_server_nor_another_fleet_is_overwritten()
    {
        await using var server = await StartAsync();
        await RefusedAsync("fleet.no-records", () => RecoverAsync());
        await Server.Maintenance.CopyAsync(default);
        await RefusedAsync("fleet.directory-in-use", () => RecoverAsync());

        await LoseServerAsync();
        await RestartAsync();
        await StopAsync();

        await RefusedAsync("fleet.directory-in-use", () => RecoverAsync());
    }

    private async Task<List<(DateTimeOffset, string?, FleetRunState?)>> ArrivalsAsync()
    {
        var list = await Admin.CallAsync(FleetApi.ListSnapshots.At("pc"), default);
        return [.. list.Snapshots.Select(one => (one.Arrived, one.Job, one.State))];
    }

    private async Task LoseServerAsync()
    {
        await StopAsync();
        Directory.Delete(Folder["data"], recursive: true);
    }

    private async Task<FleetRecoveryResult> RecoverAsync(
        bool isRehearsal = false,
        DateTimeOffset? configured = null,
        string? stopAt = null
    )
    {
        using var password = new VaultPassword(Password);
        var recovery = new FleetRecovery(Folder["offsite/site"], new(), password);
        var request = new FleetRecoveryRequest((await recovery.FindAsync(null, default)).FleetId, Folder["data"])
        {
            IsRehearsal = isRehearsal,
            ConfigurationTime = configured,
            Owner = Environment.UserName,
        };
        return await recovery.RestoreAsync(request, Say, default);

        void Say(string line)
        {
            if (line.Split(' ')[^1] == stopAt)
                throw new OperationCanceledException();
        }
    }
}
