using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class HealingTests : OffsiteTest
{
    [Fact]
    public async Task Every_kind_of_file_is_healed_and_the_repair_is_reported()
    {
        await DeclareDirectoryAsync();
        var machine = await EnrollAsync();
        await BackUpAsync(machine, days: 1);
        await Server.Maintenance.CheckAsync(default);
        var lastBackup = (await StatusAsync()).Jobs[0].LastBackup;

        foreach (var kind in (string[])["delete", "corrupt"])
        {
            foreach (var file in FileDamage.FilesIn(machine.VaultDirectory))
                FileDamage.Apply(kind, file.FullName);
            await CheckAndRepairAsync();

            var status = await StatusAsync();
            Assert.StartsWith("A repair was needed", Assert.Single(status.Errors), StringComparison.Ordinal);
            Assert.Equal((false, lastBackup), (status.CheckFailed, status.Jobs[0].LastBackup));
            Assert.Equal("day 0"u8.ToArray(), await DownloadAsync(Assert.Single(await SnapshotsAsync()), "/file"));
        }

        (await machine.ResticAsync("check", "--read-data")).Succeeded();
    }

    [Fact]
    public async Task A_missing_snapshot_directory_is_healed_only_if_every_snapshot_has_a_copy()
    {
        await DeclareDirectoryAsync();
        var machine = await EnrollAsync();
        await BackUpAsync(machine, days: 1);
        var directory = $"{machine.VaultDirectory}/snapshots";

        Directory.Delete(directory, recursive: true);
        await CheckAndRepairAsync();
        Assert.Equal("day 0"u8.ToArray(), await DownloadAsync(Assert.Single(await SnapshotsAsync()), "/file"));

        await machine.BackUpAsync("not copied");
        Directory.Delete(directory, recursive: true);
        await CheckAndRepairAsync();
        Assert.False(Directory.Exists(directory));
        Assert.Contains((await StatusAsync()).Errors, text => text.Contains("fleet repair", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Another_machines_vault_in_the_directory_is_not_repaired_away()
    {
        await PutJobsAsync(Job());
        var (machine, other) = (await EnrollAsync(), await EnrollAsync("other"));
        await machine.BackUpAsync("own");
        await other.UploadSnapshotAsync("other");
        await CheckAndRepairAsync();
        Directory.Move(machine.VaultDirectory, Folder["aside"]);
        Directory.Move(other.VaultDirectory, machine.VaultDirectory);
        Directory.Move(Folder["aside"], other.VaultDirectory);
        var before = FileDamage
            .FilesIn(machine.VaultDirectory)
            .ToDictionary(file => file.FullName, file => File.ReadAllBytes(file.FullName));

        await CheckAndRepairAsync();

        Assert.True((await StatusAsync()).CheckFailed);
        Assert.All(before, file => Assert.Equal(file.Value, File.ReadAllBytes(file.Key)));
    }

    [Fact]
    public async Task An_off_site_vault_is_healed_from_the_server()
    {
        await using var server = await StartAsync(isAppendOnly: true);
        var snapshots = await BackUpAsync(await EnrollAsync(), days: 1);
        foreach (var path in Packs().Concat(Directory.GetFiles(Folder[$"{Copies}/snapshots"])))
            FileDamage.Apply("corrupt", path);

        await CheckAndRepairAsync();
        await Server.Maintenance.CopyAsync(default);

        var copy = (await StatusAsync()).Jobs[0].Copies![0];
        Assert.Equal((false, null), (copy.CheckFailed, copy.Error));
        Assert.Equal(snapshots, await CopiedAsync());
    }

    [Fact]
    public async Task Stock_restic_stores_lost_data_again_and_so_heals_the_older_snapshot()
    {
        await PutJobsAsync(Job());
        var machine = await EnrollAsync();
        var (path, content) = (Folder["ledger"], RandomNumberGenerator.GetBytes(100_000));
        await File.WriteAllBytesAsync(path, content);
        await RunResticAsync();
        var first = Assert.Single(await SnapshotsAsync());
        FileDamage.Apply("corrupt", FileDamage.FilesIn(machine.VaultDirectory)[^1].FullName);

        Advance(days: 1);
        await Server.Maintenance.CheckAsync(default);
        Assert.Empty((await machine.PollAsync())["run"]);
        await Server.Maintenance.RepairAsync(default);
        var damaged = await Admin.CallAsync(FleetApi.GetMachine.At("pc"), default);
        Assert.Equal((true, null), (damaged.Machine.CheckFailed, damaged.Machine.Jobs[0].LastBackup));
        Assert.Equal([$"lost in snapshot {first[..8]}: {path}"], damaged.Vault!.Losses);
        Assert.Single(Directory.GetFiles($"{machine.VaultDirectory}/damaged"));

        await RunResticAsync();
        await Server.Maintenance.CheckAsync(default);

        var healed = await StatusAsync();
        Assert.False(healed.CheckFailed);
        Assert.True(healed.Jobs[0].LastRun!.State == FleetRunState.Completed || healed.Jobs[0].NextDue <= Now);
        Assert.Equal(content, await DownloadAsync(first, path));
        Assert.Empty(Directory.GetFiles($"{machine.VaultDirectory}/damaged"));

        async Task RunResticAsync()
        {
            var run = await machine.StartRunAsync();
            var result = await machine.ResticAsync("backup", "--json", path);
            await machine.ReportAsync(run, result.ExitCode, result.Output);
        }
    }

    [Fact]
    public async Task Latest_and_retention_pass_over_damaged_and_failed_backups()
    {
        await PutJobsAsync(Job("every 1d", ("daily", "1")));
        var machine = await EnrollAsync();
        Assert.Equal("", await machine.Http.GetStringAsync("/v1/latest"));
        var good = await machine.BackUpAsync("good");
        Advance(days: 1);
        await machine.BackUpAsync(RandomNumberGenerator.GetHexString(50_000));
        await machine.UploadSnapshotAsync("unreported");
        FileDamage.FilesIn(machine.VaultDirectory)[^1].Delete();

        Advance(days: 8);
        await Server.Maintenance.PruneAsync(default);

        Assert.Matches($"^warning .* damaged.*\nsnapshot {good}\n$", await machine.Http.GetStringAsync("/v1/latest"));
        Assert.Equal("good"u8.ToArray(), await DownloadAsync("latest", "/file"));
    }

    [Fact]
    public async Task The_leftovers_of_a_first_backup_stay_until_the_quota_needs_the_space()
    {
        await PutJobsAsync(Job() with { Retention = new() { When = "every 1m" } });
        var machine = await EnrollAsync();
        await Admin.CallAsync(FleetApi.PutMachine.At("pc"), new(QuotaBytes: 1 << 20), default);

        await FailAfterUploadAsync();
        Assert.Single(FileDamage.FilesIn($"{machine.VaultDirectory}/data"));
        await FailAfterUploadAsync();

        Assert.InRange((await StatusAsync()).VaultBytes, 0, 50_000);

        async Task FailAfterUploadAsync()
        {
            var run = await machine.StartRunAsync();
            await Record.ExceptionAsync(async () =>
            {
                await using var vault = await machine.OpenAsync();
                await vault.SaveAsync(Vault.Blobs.BlobKind.Data, RandomNumberGenerator.GetBytes(700_000), default);
                await vault.FlushAsync(default);
            });
            await machine.ReportAsync(run, 1, "");
            Advance(days: 1);
            await Server.Maintenance.PruneAsync(default);
        }
    }

    [Fact]
    public async Task An_off_site_vault_that_does_not_answer_delays_only_its_own_copies()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var job = await DeclareDirectoryAsync();
        var dead = job.Copies![0] with { Location = $"rest:http://{silent.LocalEndpoint}/" };
        await PutJobsAsync(job with { Copies = [dead] });
        await (await EnrollAsync()).BackUpAsync("data");
        Advance(days: 0.01);
        using var stop = new CancellationTokenSource();
        var waiting = Server.Maintenance.CopyAsync(stop.Token);
        await PutJobsAsync(job with { Copies = [dead, job.Copies[0]] });

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);

        Assert.False(waiting.IsCompleted);
        await stop.CancelAsync();
        Assert.Equal([null, Now], (await StatusAsync()).Jobs[0].Copies!.Select(copy => copy.LastCopy));
    }

    private async Task CheckAndRepairAsync()
    {
        await Admin.CallAsync(FleetApi.Check.At("pc"), default);
        await Server.Maintenance.CheckAsync(default);
        await Server.Maintenance.RepairAsync(default);
    }
}
