using Holdfast.Agent.Backups;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Cluster;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;
using Holdfast.Configuration;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;

namespace Holdfast.Agent.Tests.Resources;

/// <summary>A role whose disk is lost, served by an appliance, and failed back, with a real store record.</summary>
[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DiskSuccessionTests : IAsyncLifetime, IDisposable
{
    private const string Lost = "/dev/disk/by-id/lost";
    private const string New = "/dev/disk/by-id/new";
    private const string Lun = "iscsi://192.0.2.50/iqn.2026-01.test:stand-in/0";

    private readonly MemoryClusterStore _store = new();
    private readonly ClusterFeed _feed;
    private readonly DataGuard _guard;

    public DiskSuccessionTests()
    {
        _feed = new(_store, NodeClock.Instance, TimeProvider.System);
        _guard = new(new("a"), _store, _feed, TimeProvider.System);
    }

    private ClusterView View => _feed.Current!.View;

    private RoleSpec Role => View.Roles.Values.Single().Value;

    public async Task InitializeAsync()
    {
        await StoreAsync(Declared(Lost) with { Desired = DesiredState.Offline });
        await MountAsync(Lost, "lost");
        await ApplyAsync(Lun, replaces: Lost);
        await MountAsync(Lun, "stand-in");
    }

    public Task DisposeAsync() => _store.DisposeAsync().AsTask();

    public void Dispose() { }

    [Theory]
    [InlineData("/dev/sdb", "lost")]
    [InlineData("UUID=u", "clone")]
    [InlineData("/srv/copy.img", null)]
    [InlineData(New, "lost")]
    public async Task After_a_failback_the_replaced_disk_is_refused_under_any_name_until_it_is_accepted(
        string device,
        string? wwid
    )
    {
        await FailBackAsync(New, "new");

        await AssertRefusedAsync("declaration.invalid", () => ApplyAsync(Lost));
        await AssertRefusedAsync("declaration.invalid", () => ApplyAsync(Lun));
        await ApplyAsync(device);
        await AssertRefusedAsync("resource.data-different", () => MountAsync(device, wwid));

        await _store.CommitAsync(
            DataAcceptance.Plan(View, Role.Name, Role.Resources[0].Name, new()).Transaction,
            default
        );
        await _feed.RefreshAsync(default);
        await MountAsync(device, wwid);
        await ApplyAsync(Lost);
    }

    [Fact]
    public async Task The_current_disk_may_be_renamed_and_another_file_system_may_be_declared()
    {
        await FailBackAsync(New, "new");

        await ApplyAsync("/dev/mapper/new");
        await MountAsync("/dev/mapper/new", "new");
        await ApplyAsync("/dev/sdz");
        await MountAsync("/dev/sdz", "other", uuid: "v");

        Assert.Equal("/dev/mapper/new", Assert.Single(Role.Successions).Device);
    }

    [Fact]
    public async Task A_failback_or_a_volume_recovery_makes_the_replaced_disk_current_again()
    {
        await FailBackAsync(Lost, "lost");
        await MountAsync(Lost, "lost");

        await ApplyAsync("/dev/sdc");
        await _guard.RecordMountAsync(ClaimOf("/dev/sdc", "c", "u"), isRestored: true, default);

        await MountAsync("/dev/sdc", "c");
        await AssertRefusedAsync("declaration.invalid", () => ApplyAsync(Lost));
    }

    [Fact]
    public async Task A_running_role_cannot_leave_its_stand_in_for_the_lost_disk()
    {
        await StoreAsync(Role with { Desired = DesiredState.Online });
        await ApplyAsync(Lun);

        await AssertRefusedAsync("declaration.invalid", () => ApplyAsync(Lost));
    }

    [Fact]
    public async Task A_configuration_backup_from_before_the_loss_is_refused()
    {
        await FailBackAsync(New, "new");
        var backup = View with { Roles = View.Roles.SetItem(Role.Name, new(Declared(Lost), 1)) };

        var refusal = Assert.Throws<HoldfastException>(() => RestoreTarget.RequireSafeStorage(backup, View));

        Assert.Contains("outdated data", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stand_in_of_an_earlier_release_retires_the_lost_disk_too()
    {
        await StoreAsync(Role with { Successions = [] });

        await FailBackAsync(New, "new");

        await AssertRefusedAsync("declaration.invalid", () => ApplyAsync(Lost));
    }

    private static RoleSpec Declared(string device, string? replaces = null) =>
        TestRole.Of(
            $"{{ type: disk, target: /srv/x, device: '{device}'{(replaces is null ? "" : $", replaces: {replaces}")} }}"
        );

    private static async Task AssertRefusedAsync(string code, Func<Task> action) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(action)).Code);

    private async Task FailBackAsync(string device, string wwid)
    {
        await ApplyAsync(Lun);
        await ApplyAsync(device);
        Assert.Null(Assert.Single(Role.Successions).Id);
        await MountAsync(device, wwid);
        Assert.Equal(wwid, Assert.Single(Role.Successions).Id?.Wwid);
    }

    private Task ApplyAsync(string device, string? replaces = null)
    {
        var after = Role with { Resources = Declared(device, replaces).Resources };
        after = StorageChanges.WithSuccessions(Role, after, View, RecordFormat.Newest, dryRun: false);
        return StorageChanges.Validate(Role, after, View, [after]).ToList() is [_, ..] problems
            ? throw DeclarationErrors.Of(problems)
            : StoreAsync(after);
    }

    private DeviceClaim ClaimOf(string device, string? wwid, string uuid) =>
        new(Role.Name, Role.Resources[0].Name, device, new(wwid, "", uuid));

    private async Task MountAsync(string device, string? wwid, string uuid = "u")
    {
        var claim = ClaimOf(device, wwid, uuid);
        _guard.RequireCurrentDisk(claim);
        await CommitAsync(
            new(RegistryKeys.DeviceClaims + claim.Unit(), RegistryJson.Encode(claim, RegistryJson.Default.DeviceClaim))
        );
        await _guard.RecordMountAsync(claim, isRestored: false, default);
        await _feed.RefreshAsync(default);
    }

    private Task StoreAsync(RoleSpec role) =>
        CommitAsync(new(RegistryKeys.Role(role.Name), RegistryJson.Encode(role, RegistryJson.Default.RoleSpec)));

    private async Task CommitAsync(StoreWrite write)
    {
        await _store.CommitAsync(new([], [write]), default);
        await _feed.RefreshAsync(default);
    }
}
