using Holdfast.Agent.Backups;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class DiskDeclarationTests
{
    private const string Replicated = "/dev/drbd/holdfast/data";
    private const string Lun = "iscsi://192.0.2.1:3260/iqn.2026-01.test:san/0";

    private static readonly ClusterView View = DiskScene.With(ReplicaState.Current, ReplicaState.Current).View;

    [Theory]
    [InlineData("/dev/sdb", "BlockDevice", null, false)]
    [InlineData("/dev/disk/by-id/wwn-1", "BlockDevice", "/dev/disk/by-id/wwn-1", false)]
    [InlineData("/dev/disk/by-uuid/ab", "BlockDevice", "AB", true)]
    [InlineData("/dev/disk/by-label/db", "BlockDevice", null, true)]
    [InlineData("UUID=ab", "AnyWithUuid", "AB", true)]
    [InlineData("/srv/db.img", "Image", null, false)]
    [InlineData(Lun, "Iscsi", "iqn.2026-01.test:san/0", false)]
    [InlineData("iscsi://user%secret@host/target", "InvalidUrl", null, false)]
    [InlineData(Replicated, "Replicated", Replicated, false)]
    public void A_device_is_parsed_into_its_source(string device, string kind, string? global, bool isByContent)
    {
        var source = DiskSource.Parse(device);

        Assert.Equal((kind, global, isByContent), (source.GetType().Name, source.GlobalName, source.IsNamedByContent));
        Assert.Equal(device != Replicated, source.NeedsFencing);
    }

    [Fact]
    public void A_target_that_serves_a_disk_is_its_only_user_and_suspends_the_evidence()
    {
        var target = Target(Replicated);
        var served = View with { Roles = View.Roles.Clear().Add(target.Name, new(target, 1)) };

        Assert.Contains(
            "also the device of files/disk",
            DeviceRelations.Validate(target, Roles(View)).Single().Message
        );
        Assert.True(served.IsRewritten("data"));
        Assert.False(View.IsRewritten("data"));
        Assert.Throws<HoldfastException>(() => ResourceTypes.RequireFormat(target, DiskRecord.SinceFormat));
        ResourceTypes.RequireFormat(target, DiskRecords.ServingFormat);
        Assert.ThrowsAny<Exception>(() => Target($"{Replicated}, /srv/other.img"));
    }

    [Theory]
    [InlineData("UUID=old", "outdated data")]
    [InlineData("/dev/sdb", "belongs to a replicated disk")]
    public void A_restore_refuses_the_devices_that_apply_refuses(string device, string problem)
    {
        var present = With(TestRole.Of($"{{ type: disk, target: /srv/x, device: '{Lun}', replaces: UUID=old }}"));
        var backup = With(TestRole.Of($"{{ type: disk, target: /srv/x, device: {device} }}"));

        var error = Assert.Throws<HoldfastException>(() => RestoreTarget.RequireSafeStorage(backup, present));

        Assert.Contains(problem, error.Message);
        RestoreTarget.RequireSafeStorage(present, present);
    }

    [Theory]
    [InlineData(DrbdLink.StandAlone, ResyncPauseCause.ConnectionLost)]
    [InlineData(DrbdLink.SyncSource, null)]
    public void A_pause_is_not_shown_during_the_next_attempt(DrbdLink link, ResyncPauseCause? shown)
    {
        var disk = View.FindDisk("data")! with
        {
            Pause = new(ResyncPauseCause.ConnectionLost, DateTimeOffset.UnixEpoch, 1),
        };
        var activity = new DiskActivity(true, link, DrbdDisk.UpToDate, false, 1, 0, null);

        Assert.Equal(shown, DiskStatus.Describe(View, disk, activity, activity).ResyncPause);
    }

    private static IEnumerable<RoleSpec> Roles(ClusterView view) => view.Roles.Values.Select(role => role.Value);

    private static ClusterView With(RoleSpec role) => View with { Roles = View.Roles.Add(role.Name, new(role, 1)) };

    private static RoleSpec Target(string images)
    {
        var read = DeclarationReader.Read(
            $$"""
            roles:
              export:
                possible-owners: [a]
                resources:
                  lun: { type: iscsi-target, iqn: "iqn.2026-01.test:x", address: 127.0.0.1, state: /run/x,
                    images: [{{images}}] }
            """,
            "test.yaml",
            null
        );
        read.ThrowIfInvalid();
        return read.Roles.Single();
    }
}
