using System.Buffers.Binary;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DeviceClaimTests : IAsyncDisposable
{
    private static readonly Epoch First = new(1, 1);

    private readonly MemoryClusterStore _store = new();

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Theory]
    [InlineData(
        "UUID=0b3c1a52-7d6e-4c1f-9a80-5f2d3e4b6c7a",
        "/dev/disk/by-uuid/0B3C1A52-7D6E-4C1F-9A80-5F2D3E4B6C7A",
        "b",
        true
    )]
    [InlineData(
        "iscsi://10.0.0.1/iqn.2026-01.org.example:san/1",
        "iscsi://10.0.1.1/iqn.2026-01.org.example:san/1",
        "b",
        true
    )]
    [InlineData(
        "iscsi://10.0.0.1/iqn.2026-01.org.example:san/1",
        "iscsi://10.0.0.1/iqn.2026-01.org.example:san/2",
        "a",
        false
    )]
    [InlineData("/dev/sdb", "/dev/sdb", "a", true)]
    [InlineData("/dev/sdb", "/dev/sdb", "b", false)]
    public void A_file_that_names_one_device_twice_is_refused(string one, string other, string owner, bool isRefused)
    {
        var roles = new[] { Role("mail", one, "a"), Role("web", other, owner) };

        Assert.Equal(isRefused ? 2 : 0, SpecRelations.ValidateAmong(roles).Count);
    }

    [Fact]
    public async Task A_path_on_this_node_conflicts_with_its_UUID_in_a_role_of_another_node()
    {
        var uuid = Guid.NewGuid();
        var ext4 = new byte[128 << 10];
        BinaryPrimitives.WriteUInt16LittleEndian(ext4.AsSpan(0x438), 0xEF53);
        uuid.ToByteArray(bigEndian: true).CopyTo(ext4, 0x468);
        using var directory = new TempDirectory();
        var image = Path.Join(directory.Path, "mail.img");
        await File.WriteAllBytesAsync(image, ext4);
        var (mail, view) = (Role("mail", image, "a"), (await FeedAsync()).Current!.View);

        Assert.Single(await CheckAsync(uuid));
        Assert.Empty(await CheckAsync(Guid.NewGuid()));

        Task<List<SpecProblem>> CheckAsync(Guid other) =>
            DeviceRelations.CheckOnNodeAsync([mail], [mail, Role("web", $"UUID={other}", "c")], view, default);
    }

    [Fact]
    public void A_device_is_followed_down_to_its_disk()
    {
        using var sysfs = new TempDirectory();
        Add("sda", "device/wwid", "naa.1");
        Add("sdb", "device/wwid", "naa.1");
        Add("sdc", "device/wwid", "naa.2");
        Add("sda/sda2", "partition", "2");
        Add("multipath", "dm/uuid", "mpath-31", "sda", "sdb");
        Add("kpartx", "dm/uuid", "part2-mpath-31", "multipath");
        Add("lv", "dm/uuid", "LVM-x", "kpartx");
        Add("striped", "dm/uuid", "LVM-y", "multipath", "sdc");

        Assert.Equal(("naa.1", ""), Locate("multipath"));
        Assert.Equal(("naa.1", "/p2"), Locate("sda/sda2"));
        Assert.Equal(("naa.1", "/p2"), Locate("kpartx"));
        Assert.Equal(("naa.1", "/p2/LVM-x"), Locate("lv"));
        Assert.Null(Locate("striped"));

        (string, string)? Locate(string name) => DeviceIdReader.Locate(Path.Join(sysfs.Path, name));

        void Add(string device, string attribute, string value, params string[] lower)
        {
            var file = Path.Join(sysfs.Path, device, attribute);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, value + "\n");
            var slaves = Directory.CreateDirectory(Path.Join(sysfs.Path, device, "slaves")).FullName;
            foreach (var name in lower)
                File.CreateSymbolicLink(Path.Join(slaves, name), Path.Join(sysfs.Path, name));
        }
    }

    [Fact]
    public async Task Of_two_owners_that_have_not_seen_each_other_only_one_gets_the_device()
    {
        await PlaceAsync("mail");
        await PlaceAsync("web");
        var (one, other) = (await NodeAsync(), await NodeAsync());

        await one.ClaimAsync(Claim("mail"), First, default);
        var refusal = await Assert.ThrowsAsync<HoldfastException>(() => other.ClaimAsync(Claim("web"), First, default));

        Assert.Equal("resource.disk-in-use", refusal.Code);
        Assert.Contains(
            "/dev/web is the same device as /dev/mail, which mail/disk uses",
            refusal.Message,
            StringComparison.Ordinal
        );
        Assert.Equal(["mail/disk"], (await new ClusterRegistry(_store).ReadAsync(default)).DeviceClaims.Keys);
    }

    [Fact]
    public async Task An_unreadable_claim_keeps_other_roles_off_until_its_owner_has_written_it_again()
    {
        await PlaceAsync("mail");
        await PlaceAsync("web");
        await _store.CommitAsync(new([], [new("devices/mail/disk", "{"u8.ToArray())]), default);

        var refusal = await Assert.ThrowsAsync<HoldfastException>(async () =>
            await (await NodeAsync()).ClaimAsync(Claim("web"), First, default)
        );
        await (await NodeAsync()).ClaimAsync(Claim("mail"), First, default);

        Assert.Contains("devices/mail/disk cannot be read", refusal.Message, StringComparison.Ordinal);
        Assert.Empty((await FeedAsync()).Current!.View.Unreadable);
    }

    [Fact]
    public async Task A_restart_and_a_failover_write_nothing()
    {
        await PlaceAsync("mail");
        await (await NodeAsync()).ClaimAsync(Claim("mail"), First, default);
        await PlaceAsync("mail", epoch: new(1, 2));
        var feed = await FeedAsync();

        await new DeviceClaims(store: null!, feed, TimeProvider.System).ClaimAsync(Claim("mail"), new(1, 2), default);

        Assert.Equal(Claim("mail"), Assert.Single(feed.Current!.View.ActiveClaims()));
    }

    [Fact]
    public async Task A_stopped_role_gives_way_and_is_then_refused_itself()
    {
        await PlaceAsync("mail");
        await PlaceAsync("web");
        await (await NodeAsync()).ClaimAsync(Claim("mail"), First, default);
        await PlaceAsync("mail", PlacementPhase.Released);
        await Assert.ThrowsAsync<HoldfastException>(async () =>
            await (await NodeAsync()).ClaimAsync(Claim("web"), First, default)
        );

        await PlaceAsync("mail", PlacementPhase.Released, DesiredState.Offline);
        await (await NodeAsync()).ClaimAsync(Claim("web"), First, default);
        await PlaceAsync("mail");

        await Assert.ThrowsAsync<HoldfastException>(async () =>
            await (await NodeAsync()).ClaimAsync(Claim("mail"), First, default)
        );
        await (await NodeAsync()).ClaimAsync(Claim("web"), First, default);
    }

    private static DeviceClaim Claim(string role) => new(new(role), new("disk"), $"/dev/{role}", new("naa.1", "", "u"));

    private static RoleSpec Role(string name, string device, string owner) =>
        TestRole.Declared($"disk: {{ type: disk, device: '{device}', target: /srv/{name} }}") with
        {
            Name = new(name),
            PossibleOwners = [new(owner)],
        };

    private async Task PlaceAsync(
        string role,
        PlacementPhase phase = PlacementPhase.Assigned,
        DesiredState desired = DesiredState.Online,
        Epoch? epoch = null
    )
    {
        var name = new RoleName(role);
        var spec = Role(role, $"/dev/{role}", "a") with { Desired = desired };
        var placement = Placement.Unplaced(name) with { Phase = phase, Epoch = epoch ?? First, Owner = new("a") };
        StoreWrite[] writes =
        [
            new(RegistryKeys.Role(name), RegistryJson.Encode(spec, RegistryJson.Default.RoleSpec)),
            new(RegistryKeys.Placement(name), RegistryJson.Encode(placement, RegistryJson.Default.Placement)),
        ];
        await _store.CommitAsync(new([], [.. writes]), default);
    }

    // Without a watch, a node sees nothing new until it commits.
    private async Task<ClusterFeed> FeedAsync()
    {
        var feed = new ClusterFeed(_store, NodeClock.Instance, TimeProvider.System);
        await feed.RefreshAsync(default);
        return feed;
    }

    private async Task<DeviceClaims> NodeAsync() => new(_store, await FeedAsync(), TimeProvider.System);
}
