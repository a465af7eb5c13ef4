using Holdfast.Agent.Declarations;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Agent.Tests.Operations;

[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class DeviceChangeTests : IDisposable
{
    private const string Own = "0b1c2d3e-0000-4000-8000-00000000000a";
    private const string Other = "0b1c2d3e-0000-4000-8000-00000000000b";

    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_running_role_is_not_stopped_for_another_file_system()
    {
        var (running, next) = (Recorded().OnlineOn("orders", "a"), WithImage(Other));

        var problem = Assert.Single(await DeviceChanges.CheckOnNodeAsync(next, running.View, N("b"), default));

        Assert.Equal("roles.orders.resources.it.device", problem.Path);
        Assert.Contains($"accept-data orders it --uuid {Other}", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_same_file_system_needs_nothing()
    {
        var (running, next) = (Recorded().OnlineOn("orders", "a"), WithImage(Own));

        Assert.Empty(await DeviceChanges.CheckOnNodeAsync(next, running.View, N("a"), default));
        Assert.Empty(DeviceChanges.Warnings(next, running.View));
    }

    [Fact]
    public async Task A_stopped_role_can_be_given_the_device_for_a_recovery()
    {
        var (stopped, next) = (Recorded(), WithImage(Other));

        Assert.Empty(await DeviceChanges.CheckOnNodeAsync(next, stopped.View, N("a"), default));
        Assert.Contains("accept-data", Assert.Single(DeviceChanges.Warnings(next, stopped.View)));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(", replaces: /dev/sdb", 0)]
    public void A_LUN_is_checked_at_the_start_unless_a_recovery_put_it_there(string keys, int warnings)
    {
        var next = Declare($"'iscsi://127.0.0.1/iqn.2026-01.test:disk/0'{keys}");

        Assert.Equal(warnings, DeviceChanges.Warnings(next, Recorded().OnlineOn("orders", "a").View).Count());
    }

    private static RoleSpec Declare(string device) =>
        TestRole.Of($"{{ type: disk, target: /srv/db, device: {device} }}");

    private static Scene Recorded()
    {
        var role = Declare("/dev/sdb");
        var scene = Of("a", "b").Role("orders", _ => role);
        var record = DataRecords.Expect(role.Name, role.Resources[0], DataKind.FileSystem, Own);
        return scene with { View = scene.View with { Data = scene.View.Data.Add(record.Unit(), new(record, 1)) } };
    }

    private RoleSpec WithImage(string uuid)
    {
        TestProcess.Run("/sbin/mkfs.ext4", "-q", "-U", uuid, _directory["new.img"], "4M").Succeeded();
        return Declare(_directory["new.img"]);
    }
}
