using System.Net;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class DamagedRecordTests : FleetServerTest
{
    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("""{"format":1,"value":{}}""")]
    [InlineData("""{"format":2}""")]
    public async Task A_damaged_record_locks_out_only_its_machine_which_keeps_its_backups(string? content)
    {
        await PutJobsAsync(Job());
        var (machine, other) = (await EnrollAsync(), await EnrollAsync("other"));
        var snapshot = await machine.BackUpAsync("data");

        await DamageAsync("machines/pc/machine.json", content);

        await other.BackUpAsync("data");
        var status = await StatusAsync();
        Assert.Equal(FleetMachineState.Damaged, status.State);
        Assert.Contains("machine.json", Assert.Single(status.VaultErrors!), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Conflict, await machine.SendAsync(HttpMethod.Get, "config"));
        Assert.Equal("data"u8.ToArray(), await DownloadAsync(snapshot, "/file"));
        await RefusedAsync("fleet.not-revoked", () => Admin.CallAsync(FleetApi.Delete.At("pc"), default));
        await RefusedAsync("fleet.machine-damaged", () => TokenAsync());

        await machine.EnrollAsync(await TokenAsync(replace: true));
        var next = await machine.BackUpAsync("more");
        Assert.Equal([next, snapshot], await SnapshotsAsync());
        Assert.Empty((await StatusAsync()).Errors);
    }

    [Fact]
    public async Task A_directory_without_a_record_and_an_ID_is_reported_and_left_alone()
    {
        var directory = Folder.CreateSubdirectory("data/machines/pc");
        await RestartAsync();

        await RefusedAsync("fleet.machine-damaged", () => TokenAsync(replace: true));

        Assert.Equal(FleetMachineState.Damaged, (await StatusAsync()).State);
        Assert.Empty(directory.GetFileSystemInfos());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{")]
    public async Task Snapshots_whose_arrivals_were_lost_never_expire(string? content)
    {
        await PutJobsAsync(Job("every 1d", ("daily", "1")));
        var machine = await EnrollAsync();
        for (var day = 0; day < 3; day++)
        {
            var snapshot = await machine.BackUpAsync($"{day}");
            File.SetLastWriteTimeUtc($"{machine.VaultDirectory}/snapshots/{snapshot}", Now.UtcDateTime);
            Advance(days: 1);
        }

        await DamageAsync("machines/pc/arrivals.json", content);
        await machine.BackUpAsync("next");
        Assert.Contains("arrivals.json", Assert.Single((await StatusAsync()).VaultErrors!), StringComparison.Ordinal);
        await PruneAsync();

        Assert.Equal(4, (await SnapshotsAsync()).Length);
    }

    [Fact]
    public async Task Backups_continue_after_damage_to_the_records_that_can_be_rebuilt()
    {
        var machine = await EnrollAsync();

        foreach (var file in (string[])["contacts.json", "jobs.json", "key.json", "key-copy.json"])
        {
            await DamageAsync(file, "{");
            Assert.Contains(Server.Services.StartupWarnings, text => text.Contains(file, StringComparison.Ordinal));
        }

        await DamageAsync("machines/pc/runs.json", "{");
        await PutJobsAsync(Job());

        Assert.Equal("data"u8.ToArray(), await DownloadAsync(await machine.BackUpAsync("data"), "/file"));
        Assert.Contains("runs.json", Assert.Single((await StatusAsync()).Errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_master_key_is_never_replaced()
    {
        File.Delete(Folder["data/key.json"]);

        await RefusedAsync("fleet.record-damaged", () => DamageAsync("key-copy.json", null));

        Assert.False(File.Exists(Folder["data/key.json"]));
    }

    private async Task DamageAsync(string file, string? content)
    {
        await StopAsync();
        File.Delete(Folder[$"data/{file}"]);
        if (content is not null)
            await File.WriteAllTextAsync(Folder[$"data/{file}"], content);
        await RestartAsync();
    }
}
