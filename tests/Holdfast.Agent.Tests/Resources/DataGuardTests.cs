using Holdfast.Agent.Declarations;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Cluster;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DataGuardTests : IAsyncLifetime, IDisposable
{
    private static readonly RoleName Role = new("files");

    private readonly MemoryClusterStore _store = new();
    private readonly TempDirectory _directory = new();
    private readonly ClusterFeed _feed;
    private readonly DataGuard _guard;

    public DataGuardTests()
    {
        _feed = new(_store, NodeClock.Instance, TimeProvider.System);
        _guard = new(new("a"), _store, _feed, TimeProvider.System);
    }

    private ClusterView View => _feed.Current!.View;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _store.DisposeAsync().AsTask();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Every_resource_type_declares_what_identifies_its_data() =>
        Assert.Equal(ResourceTypes.All.Select(type => type.Name).Order(), ResourceData.KindByType.Keys.Order());

    [Fact]
    public async Task A_disk_needs_its_file_system_until_a_recovery_changes_it()
    {
        var disk = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1"));
        await RecoverAsync(disk, "old");
        var revision = View.Revision;
        await _guard.VerifyAsync(Role, disk, ["old"], default);
        Assert.Equal(revision, View.Revision);

        var refusal = await Assert.ThrowsAsync<HoldfastException>(() =>
            _guard.VerifyAsync(Role, disk, ["new"], default)
        );
        Assert.Contains("file system old, but /dev/sdb1 on node a has file system new", refusal.Message);
        Assert.Single(View.ExpectedData(Role, disk)!.Mismatches);

        await RecoverAsync(disk, "new");
        await _guard.VerifyAsync(Role, disk, ["new"], default);
        Assert.Empty(View.ExpectedData(Role, disk)!.Mismatches);
    }

    [Fact]
    public async Task A_disk_needs_its_file_system_on_another_device_too()
    {
        await RecoverAsync(await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1")), "old");
        var wrong = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdc1"));

        var refusal = await Assert.ThrowsAsync<HoldfastException>(() =>
            _guard.VerifyAsync(Role, wrong, ["other"], default)
        );
        Assert.Contains("file system old, but /dev/sdc1 on node a has file system other", refusal.Message);
        Assert.Single(View.ExpectedData(Role, wrong)!.Mismatches);

        var renamed = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/mapper/files"));
        Assert.Empty(View.ExpectedData(Role, renamed)!.Mismatches);
        await _guard.VerifyAsync(Role, renamed, ["old"], default);

        await RecoverAsync(await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdc1")), "restored");
        await _guard.VerifyAsync(Role, wrong, ["restored"], default);
    }

    [Fact]
    public async Task A_vault_server_needs_one_of_its_vaults_under_any_name()
    {
        var server = await DeclareAsync("vault-server", "path", PropertyValue.Of(_directory["vaults"]));
        Write("vaults/office/pc/config", "first");
        await LearnAsync(server);

        Directory.Move(_directory["vaults/office"], _directory["away"]);
        await AssertRefusedAsync(server, "resource.data-missing");
        for (var number = 0; number < 10; number++)
            Write($"vaults/{number}/config", $"other {number}");
        await AssertRefusedAsync(server, "resource.data-different");

        Directory.Move(_directory["away"], _directory["vaults/renamed"]);
        await _guard.VerifyAsync(Role, server, default);
        await LearnAsync(server);
    }

    [Fact]
    public async Task An_instant_restore_that_was_online_refuses_an_empty_target_but_not_a_new_one()
    {
        var restore = await DeclareAsync("instant-restore", "target", PropertyValue.Of(_directory["shop"]));
        await _guard.VerifyAsync(Role, restore, default);
        Write("shop/orders", "data");
        await LearnAsync(restore);
        await _guard.VerifyAsync(Role, restore, default);

        Directory.Delete(_directory["shop"], recursive: true);
        await AssertRefusedAsync(restore, "resource.data-missing");
        Directory.CreateDirectory(_directory["shop/lost+found"]);
        await AssertRefusedAsync(restore, "resource.data-missing");

        var moved = await DeclareAsync("instant-restore", "target", PropertyValue.Of(_directory["new"]));
        await _guard.VerifyAsync(Role, moved, default);
    }

    [Fact]
    public async Task A_fleet_server_needs_its_key_but_not_the_ID_that_older_builds_lack()
    {
        var server = await DeclareAsync("fleet-server", "path", PropertyValue.Of(_directory.Path));
        Write("key.json", "{}");
        Write("id.json", """{"format":1,"value":"0123456789abcdef"}""");
        await LearnAsync(server);

        Write("id.json", """{"format":1,"value":"ffffffffffffffff"}""");
        await AssertRefusedAsync(server, "resource.data-different");
        Write("id.json", "damaged");
        await _guard.VerifyAsync(Role, server, default);
        File.Delete(_directory["id.json"]);
        await _guard.VerifyAsync(Role, server, default);
        File.Delete(_directory["key.json"]);
        await AssertRefusedAsync(server, "resource.data-missing");
    }

    [Theory]
    [InlineData("disk.raw")]
    [InlineData("disk.qcow2")]
    public async Task A_guest_needs_data_in_each_image_that_had_some(string name)
    {
        var image = new byte[1024];
        if (name == "disk.qcow2")
        {
            "QFI"u8.CopyTo(image);
            (image[39], image[46]) = (1, 2); // An L1 table with one entry, at byte 512.
        }

        string[] disks = [_directory["boot.raw"], _directory[name], _directory["unused.raw"]];
        var guest = await DeclareAsync("virtual-machine", "disks", PropertyValue.Of(disks));
        Write("boot.raw", "boot");
        Write("unused.raw", "");
        await File.WriteAllBytesAsync(disks[1], [.. image[..512], 1]);
        await LearnAsync(guest);
        Write("boot.raw", "reinstalled");
        await _guard.VerifyAsync(Role, guest, default);

        await File.WriteAllBytesAsync(disks[1], image);
        await AssertRefusedAsync(guest, "resource.data-different");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_role_loses_its_records(bool byOlderBuild)
    {
        var disk = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1"));
        await RecoverAsync(disk, "old");

        if (byOlderBuild)
        {
            await CommitAsync(new StoreWrite(RegistryKeys.Role(Role), null));
            await MaintainUntilAsync(() => View.Data.IsEmpty);
            return;
        }

        var (declared, placed) = (View.Roles[Role].Revision, View.Placements[Role].Revision);
        var step = new PlanStep.RemoveRole(Role, declared, placed, Because.Of("delete", "It is deleted."));
        await new ClusterRegistry(_store).CommitPlanAsync(new("a"), View, [step], default);
        Assert.Empty((await _store.ReadAsync(RegistryKeys.Data, default)).Records);
    }

    [Fact]
    public async Task An_undo_brings_back_the_recorded_file_system_but_does_not_accept_a_foreign_one()
    {
        var disk = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1"));
        await RecoverAsync(disk, "own");
        await RecoverAsync(disk, "older", replaced: "own");
        await RecoverAsync(disk, "own", replaced: "older");
        await _guard.VerifyAsync(Role, disk, ["own"], default);

        await RecoverAsync(disk, "own", replaced: "foreign");
        await RecoverAsync(disk, "foreign", replaced: "own");

        Assert.Equal("own", Assert.Single(View.ExpectedData(Role, disk)!.Ids));
    }

    [Theory]
    [InlineData("new")]
    [InlineData(null)]
    public async Task The_record_follows_a_recovery_by_an_older_build(string? plannedUuid)
    {
        var disk = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1"));
        await RecoverAsync(disk, "old");
        var held = new WriteBack(OrderOf(plannedUuid, "old"), RestartRole: true);
        await ChangeRoleAsync(role => role with { WriteBack = held });
        var record = View.ExpectedData(Role, disk)!;
        Assert.Same(record, DataUpkeep.Next(View, record));

        await ChangeRoleAsync(role => role with { WriteBack = held with { Attempt = 1 } });

        await MaintainUntilAsync(() => View.ExpectedData(Role, disk)!.Matches(["new"]));
        record = View.ExpectedData(Role, disk)!;
        Assert.Same(record, DataUpkeep.Next(View, record));
    }

    [Fact]
    public async Task Only_a_stand_in_ends_the_record_of_the_former_device_without_a_start()
    {
        await RecoverAsync(await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1")), "old");
        var moved = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdc1"));
        Assert.Equal("/dev/sdc1", DataUpkeep.Next(View, View.StoredDataOf(Role)[0])?.Location);

        var standIn = moved with { Properties = moved.Properties.Add("replaces", PropertyValue.Of("/dev/sdb1")) };
        await ChangeRoleAsync(role => role with { Resources = [standIn] });

        Assert.Null(DataUpkeep.Next(View, View.StoredDataOf(Role)[0]));
        await _guard.VerifyAsync(Role, standIn, ["new"], default);
    }

    [Fact, Slow]
    public async Task A_running_guest_may_discard_a_raw_image_but_not_lose_one()
    {
        string[] disks = [_directory["scratch.raw"], _directory["lost.raw"]];
        var guest = await DeclareAsync("virtual-machine", "disks", PropertyValue.Of(disks));
        Write("scratch.raw", "data");
        Write("lost.raw", "data");
        await LearnAsync(guest);
        Write("scratch.raw", "\0\0\0\0");
        File.Delete(disks[1]);

        string? message = null;
        await RunUntilAsync(
            stop => _guard.WatchAsync(Role, guest, (_, text) => message = text, stop),
            () => message is not null
        );

        Assert.Equal($"{disks[0]} became blank while in use.", message);
        await AssertRefusedAsync(guest, "resource.data-missing");
        Write("lost.raw", "data");
        await _guard.VerifyAsync(Role, guest, default);
    }

    [Theory]
    [InlineData("/srv/vault", "")]
    [InlineData("rest:https://anna:secret@backup/office", "first")]
    public async Task Jobs_share_their_vaults_but_each_node_may_have_its_own_directory(string vault, string elsewhere)
    {
        var job = await DeclareAsync("job", "vault", PropertyValue.Of(vault));
        await OpenAsync("first");
        var revision = View.Revision;
        await OpenAsync("first");
        Assert.Equal(revision, View.Revision);
        Assert.DoesNotContain("secret", View.ExpectedData(Role, job)!.Location);
        Assert.Empty(View.ExpectedData());

        await OpenAsync("second");

        Assert.Equal("second", Assert.Single(View.ExpectedData(Role, job)!.Mismatches).Found[0]);
        Assert.Equal("first", Assert.Single(_guard.ExpectVault(Role, job with { Name = new("other") })!.Ids));
        var otherNode = new DataGuard(new("b"), _store, _feed, TimeProvider.System);
        Assert.Equal(elsewhere, string.Concat(otherNode.ExpectVault(Role, job)!.Ids));

        Task OpenAsync(string id) => _guard.RecordVaultAsync(Role, job, _guard.ExpectVault(Role, job)!, id, default);
    }

    [Theory]
    [InlineData("policy", "first")]
    [InlineData("host", "")]
    public async Task Only_the_job_of_a_policy_expects_its_vault_at_a_new_location(string key, string expected)
    {
        var job = await DeclareAsync("job", "vault", PropertyValue.Of("/srv/old"));
        await _guard.RecordVaultAsync(Role, job, _guard.ExpectVault(Role, job)!, "first", default);
        var keys = job.Properties.SetItem("vault", PropertyValue.Of("/srv/new")).Add(key, PropertyValue.Of("gold"));
        var moved = job with { Properties = keys };

        await ChangeRoleAsync(role => role with { Resources = [moved] });

        Assert.Equal(expected, string.Concat(_guard.ExpectVault(Role, moved)!.Ids));
    }

    [Fact]
    public async Task Each_SFTP_user_has_its_own_vault_at_a_relative_path()
    {
        var job = await DeclareAsync("job", "vault", PropertyValue.Of("sftp://anna@backup/vault"));
        await _guard.RecordVaultAsync(Role, job, _guard.ExpectVault(Role, job)!, "first", default);
        var other = job.Properties.SetItem("vault", PropertyValue.Of("sftp://ben@backup/vault"));

        Assert.Single(_guard.ExpectVault(Role, job)!.Ids);
        Assert.Empty(_guard.ExpectVault(Role, job with { Properties = other })!.Ids);
    }

    [Fact]
    public async Task A_disk_that_returns_keeps_the_order_of_its_accepted_file_systems()
    {
        var disk = await DeclareAsync("disk", "device", PropertyValue.Of("/dev/sdb1"));
        var record = DataRecords.Expect(Role, disk, DataKind.FileSystem, ["second", "original"]);

        var returned = record.AfterCheck(new("a"), []).AfterCheck(new("a"), ["original"]);

        Assert.Empty(returned.Mismatches);
        Assert.Equal("original", returned.Ids[^1]);
    }

    private static WriteBackOrder OrderOf(string? uuid, string? replaced) =>
        new("main", "/vault", "/key", $"{Guid.NewGuid():n}", "/image", "/dev/sdb1", 1)
        {
            Uuid = uuid,
            ReplacedUuid = replaced,
        };

    private static async Task RunUntilAsync(Func<CancellationToken, Task> loop, Func<bool> isDone)
    {
        using var stop = new CancellationTokenSource();
        var running = loop(stop.Token);
        try
        {
            await Wait.UntilAsync(isDone, "the record is stored", TimeSpan.FromSeconds(30));
        }
        finally
        {
            await stop.CancelAsync();
        }

        Assert.True(await Record.ExceptionAsync(() => running) is null or OperationCanceledException);
    }

    private Task RecoverAsync(ResourceSpec disk, string uuid, string? replaced = null) =>
        _guard.RecordDiskAsync(View.Roles[Role].Value, disk, OrderOf(uuid, replaced), uuid, default);

    private Task MaintainUntilAsync(Func<bool> isDone) =>
        RunUntilAsync(stop => Task.WhenAll(_feed.RunAsync(stop), _guard.MaintainAsync(stop)), isDone);

    private Task ChangeRoleAsync(Func<RoleSpec, RoleSpec> change)
    {
        var value = RegistryJson.Encode(change(View.Roles[Role].Value), RegistryJson.Default.RoleSpec);
        return CommitAsync(new StoreWrite(RegistryKeys.Role(Role), value));
    }

    private Task LearnAsync(ResourceSpec resource) =>
        RunUntilAsync(
            stop => _guard.WatchAsync(Role, resource, (_, _) => { }, stop),
            () => View.ExpectedData(Role, resource) is { Mismatches: [] }
        );

    private async Task AssertRefusedAsync(ResourceSpec resource, string code)
    {
        var refusal = await Assert.ThrowsAsync<HoldfastException>(() => _guard.VerifyAsync(Role, resource, default));
        Assert.Equal(code, refusal.Code);
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_directory[name])!);
        File.WriteAllText(_directory[name], text);
    }

    private async Task<ResourceSpec> DeclareAsync(string type, string key, PropertyValue value)
    {
        var resource = new ResourceSpec { Name = new("main"), Type = type };
        resource = resource with { Properties = resource.Properties.Add(key, value) };
        var (role, placement) = (new RoleSpec { Name = Role, Resources = [resource] }, Placement.Unplaced(Role));
        await CommitAsync(
            new(RegistryKeys.Role(Role), RegistryJson.Encode(role, RegistryJson.Default.RoleSpec)),
            new(RegistryKeys.Placement(Role), RegistryJson.Encode(placement, RegistryJson.Default.Placement))
        );
        return resource;
    }

    private async Task CommitAsync(params StoreWrite[] writes)
    {
        await _store.CommitAsync(new([], [.. writes]), default);
        await _feed.RefreshAsync(default);
    }
}
