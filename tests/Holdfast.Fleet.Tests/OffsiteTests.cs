using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class OffsiteTests : OffsiteTest
{
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 3)]
    public async Task Copies_on_a_vault_server_expire_unless_it_is_append_only(bool isAppendOnly, int kept)
    {
        await using var server = await StartAsync(isAppendOnly);
        var machine = await EnrollAsync();
        List<string> snapshots = [];
        for (var day = 0; day < 3; day++)
        {
            snapshots.Add(await machine.BackUpAsync($"day {day}"));
            Advance(days: 1);
            await Server.Maintenance.CopyAsync(default); // Snapshots that are copied together share their packs.
        }

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);

        Assert.Empty((await StatusAsync()).Errors);
        Assert.Equal(snapshots[^kept..], await CopiedAsync());
        Assert.Equal(2 * kept, Packs().Length);
        await File.WriteAllTextAsync(Folder["password"], Password);
        var dump = await machine.ResticAsync("-r", Folder[Copies], "-p", Folder["password"], "dump", "latest", "/file");
        Assert.Equal("day 2", dump.Succeeded());
    }

    [Fact]
    public async Task The_copy_of_an_incomplete_backup_is_marked()
    {
        await using var server = await StartAsync();
        var machine = await EnrollAsync();
        var run = await machine.StartRunAsync();
        await machine.ReportAsync(run, 3, TestMachine.Summary(await machine.UploadSnapshotAsync("part")));

        await Server.Maintenance.CopyAsync(default);

        await using var vault = await OpenAsync(Copies);
        Assert.True(Assert.Single(await SnapshotFiles.ListAsync(vault, null, default)).Facts.IsIncomplete);
    }

    [Fact]
    public async Task Only_an_administrator_can_hold_a_copy()
    {
        await using var server = await StartAsync();
        var snapshots = await BackUpAsync(await EnrollAsync(), days: 3);
        await using var vault = await OpenAsync(Copies);
        var copy = (await SnapshotFiles.ListAsync(vault, null, default))[0];
        Assert.Matches("^hf:fleet=[0-9a-f]+/Completed/files$", string.Join(' ', copy.Tags));

        await SnapshotFiles.ReplaceAsync(vault, copy, copy with { Tags = [.. copy.Tags, ReservedTags.Hold] }, default);
        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);

        Assert.Equal([snapshots[0], snapshots[2]], await CopiedAsync());
    }

    [Fact]
    public async Task A_vault_that_cannot_be_healed_is_reported_and_nothing_is_removed_from_it()
    {
        await using var server = await StartAsync();
        var snapshots = await BackUpAsync(await EnrollAsync(), days: 2);
        Array.ForEach(Packs(), File.Delete);

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);

        Assert.Matches("^Off-site vault: .*vault repair index", (await StatusAsync()).VaultErrors![0]);
        Assert.Equal(snapshots, await CopiedAsync());
    }

    [Fact]
    public async Task The_copies_of_a_deleted_machine_outlive_a_new_one_of_its_name()
    {
        await using var server = await StartAsync();
        var old = await BackUpAsync(await EnrollAsync(), days: 2);
        await Admin.CallAsync(FleetApi.Revoke.At("pc"), default);
        await Admin.CallAsync(FleetApi.Delete.At("pc"), default);
        var current = await BackUpAsync(await EnrollAsync(), days: 2);

        await PruneAsync();
        await Server.Maintenance.CopyAsync(default);

        Assert.Equal([.. old, current[1]], await CopiedAsync());
    }

    [Fact]
    public async Task Copies_follow_a_rotation_of_the_password()
    {
        await using var server = await StartAsync();
        var snapshots = await BackUpAsync(await EnrollAsync(), days: 1);
        await using var registered = await OpenAsync("offsite/site");

        Password = "second";
        using var password = new VaultPassword(Password);
        await registered.Keys.ChangePasswordAsync(password, Cheap, default);
        await DeclareAsync(server);
        await Server.Maintenance.CopyAsync(default);

        Assert.Equal(snapshots, await CopiedAsync());
        Assert.Single(Directory.GetFiles(Folder[$"{Copies}/keys"]));
    }

    [Fact]
    public async Task Copies_keep_their_keys_when_the_registered_vault_is_created_again()
    {
        await using var server = await StartAsync();
        var machine = await EnrollAsync();
        await BackUpAsync(machine, days: 1);

        File.Delete(Folder["offsite/site/config"]);
        Directory.Delete(Folder["offsite/site/keys"], recursive: true);
        await CreateAsync();
        await BackUpAsync(machine, days: 1);

        Assert.Equal(2, (await CopiedAsync()).Count);
    }
}
