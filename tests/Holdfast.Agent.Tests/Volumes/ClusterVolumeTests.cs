using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Jobs.Volumes;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Shares;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.Volumes;
using Holdfast.Agent.Status;
using Holdfast.Agent.Syncs;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Agent.Tests.Syncs;
using Holdfast.Agent.Volumes;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Tests.Volumes;
using Holdfast.Cluster.Upgrades;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Volumes;
using Holdfast.Store.Registry;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Agent.Tests.Volumes;

/// <summary>The volume data is attached to a, and the role app uses it on b.</summary>
[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class ClusterVolumeTests
{
    private const string Disk = "disk: { type: disk, device: /dev/x, fence: lease }";
    private const string Volume = "volume: { type: shared-volume, path: /srv/data }";
    private const string Data = $"data: {{ resources: {{ {Disk}, {Volume} }} }}";
    private const string Share =
        "ip: { type: ip-address, address: 10.0.0.9/24 }, share: { type: file-share, depends-on: [ip]";

    private const string Guest = "guest: { type: virtual-machine, accel: tcg";

    private static Scene Running => VolumeScene.Running(VolumeScene.Declared().Role("data", _ => Read(Data)[0]));

    [Fact]
    public void A_volume_is_completed_and_reads_back_from_its_own_yaml()
    {
        var roles = Read($"{Data}, app: {{ shared-volumes: [data] }}");

        Assert.Equal("/run/holdfast-volumes/data", roles[0].Resources[0].Text("target"));
        Assert.Equal("disk", Assert.Single(roles[0].Resources[1].DependsOn).Value);
        Assert.Equal(roles, DeclarationReader.Read(DeclarationWriter.Write(roles), "f", null).Roles);
        Assert.Equal(
            roles[0],
            SpecCompiler.Complete(VolumeService.Declare(new("data", "/dev/x", "/srv/data", Fence: "lease")))
        );
    }

    [Theory]
    [InlineData($"data: {{ resources: {{ {Volume} }} }}", "has one disk and one shared-volume")]
    [InlineData(
        $"data: {{ resources: {{ {Volume}, disk: {{ type: disk, device: /dev/x, target: /mnt }} }} }}",
        "cannot be set"
    )]
    [InlineData(
        $"data: {{ resources: {{ {Disk}, v: {{ type: shared-volume, path: / }} }} }}",
        "must be an absolute path"
    )]
    [InlineData(
        $"data: {{ resources: {{ {Disk}, v: {{ type: shared-volume, path: /srv/../etc }} }} }}",
        "must be an absolute path"
    )]
    [InlineData(
        $"data: {{ resources: {{ {Disk}, v: {{ type: shared-volume, path: /var }} }} }}",
        "overlaps /var/lib/holdfast"
    )]
    [InlineData(
        $"data: {{ resources: {{ {Disk}, v: {{ type: shared-volume, path: /d, owner-timeout: 0s }} }} }}",
        "from 1s to 1d"
    )]
    [InlineData($"data: {{ mode: everywhere, resources: {{ {Disk}, {Volume} }} }}", "runs everywhere")]
    [InlineData($"{Data}, app: {{ shared-volumes: [date] }}", "did you mean 'data'")]
    [InlineData("web: {}, app: { shared-volumes: [web] }", "shared volume")]
    [InlineData(
        $"{Data}, db: {{ resources: {{ d: {{ type: disk, device: /dev/y, target: /srv }} }} }}",
        "/srv overlaps /srv/data"
    )]
    [InlineData(
        $"{Data}, app: {{ shared-volumes: [data], resources: {{ {Share}, protocol: smb, path: /srv/data/a }} }} }}",
        "state: is missing"
    )]
    [InlineData(
        $"{Data}, app: {{ shared-volumes: [data], resources: {{ {Share}, protocol: smb, path: /srv/a, state: /srv/data/s }} }} }}",
        "/srv/a is not on"
    )]
    [InlineData(
        $"{Data}, app: {{ shared-volumes: [data], resources: {{ {Share}, protocol: nfs, path: /srv/data/a }} }} }}",
        "cannot export"
    )]
    [InlineData(
        $"{Data}, vm: {{ resources: {{ {Guest}, disks: [/a, /srv/data/b] }} }} }}",
        "/srv/data/b is on shared volume data; add data to the shared-volumes of role vm"
    )]
    [InlineData(
        $"{Data}, vm: {{ resources: {{ {Guest}, disks: /a, uefi-variables: /srv/data/v }} }} }}",
        "/srv/data/v is on shared volume data"
    )]
    public void A_mistake_is_reported(string roles, string expected)
    {
        var read = DeclarationReader.Read($"roles: {{ {roles} }}", "f", null);

        var problems = read.Problems.IsEmpty
            ? SpecRelations.Validate(read.Roles, read.Roles).Select(problem => problem.Message)
            : read.Problems.Select(problem => problem.ToString());

        Assert.Contains(expected, string.Join('\n', problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[]", "/srv/data/a", 1)]
    [InlineData("[data]", "/srv/data/a", 0)]
    [InlineData("[]", "/srv/database/a", 0)]
    public void A_volume_and_a_guest_on_it_are_checked_whichever_comes_later(string volumes, string disk, int problems)
    {
        var roles = Read($"{Data}, vm: {{ shared-volumes: {volumes}, resources: {{ {Guest}, disks: {disk} }} }} }}");

        Assert.All(roles, later => Assert.Equal(problems, SpecRelations.Validate([later], roles).Count));
    }

    [Fact]
    public async Task A_node_looks_for_the_disks_of_a_guest_only_while_it_can_read_their_volume()
    {
        var vm = Read($"vm: {{ shared-volumes: [data], resources: {{ {Guest}, disks: /srv/data/missing.img }} }} }}")[
            0
        ];
        async Task<int> CountProblemsAsync(Scene scene, params RoleSpec[] declared)
        {
            var context = new NodeCheckContext(N("c"), [], new FakePeers())
            {
                UnavailablePaths = [.. VolumeRelations.UnavailablePathsOf(vm, declared, scene.View, N("c"))],
            };
            return (await VirtualMachineType.Instance.CheckOnNodeAsync(vm, vm.Resources[0], context, default)).Count;
        }

        Assert.Equal(1, await CountProblemsAsync(Running));
        Assert.Equal(0, await CountProblemsAsync(Running.MountIs("data@c", OnlineState.Starting)));
        Assert.Equal(0, await CountProblemsAsync(Running.Says("data", OnlineState.Starting)));
        Assert.Equal(0, await CountProblemsAsync(Of("c"), Read(Data)[0]));
    }

    [Fact]
    public void Each_volume_gets_a_port_of_its_own_and_keeps_it()
    {
        var (data, logs) = (Read(Data)[0], Read(Data.Replace("data", "logs", StringComparison.Ordinal))[0]);
        var view = Of("a").Role("data", _ => VolumeSettings.Find(data)!.WithPort(7600)).View;

        var assigned = VolumeRelations.AssignPorts([logs, data], view);

        Assert.Equal([7601, 7600], assigned.Select(role => VolumeSettings.Find(role)!.Port));
        RoleSpec[] twins = [assigned[1], VolumeSettings.Find(logs)!.WithPort(7600)];
        Assert.Contains("is the port of", SpecRelations.Validate(twins, twins)[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Volumes_and_their_dependents_need_format_2_and_other_roles_keep_their_stored_form()
    {
        var roles = Read($"{Data}, app: {{ shared-volumes: [data] }}, web: {{}}");

        Assert.All(roles[..2], role =>
            Assert.Equal(
                "format.not-yet",
                Assert.Throws<HoldfastException>(() => RecordFormat.Require(role, 1, "It")).Code
            )
        );
        var stored = roles.Select(role => RegistryJson.Encode(role, RegistryJson.Default.RoleSpec)).ToList();
        Assert.Equal(roles, stored.Select(bytes => RegistryJson.Decode(bytes, RegistryJson.Default.RoleSpec)));
        Assert.DoesNotContain("volume", Encoding.UTF8.GetString(stored[2].Span), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void A_volume_in_use_can_be_neither_deleted_nor_turned_into_another_role()
    {
        var view = Running.View;
        var all = view.Roles.Values.Select(role => role.Value);

        var error = Assert.Throws<HoldfastException>(() => VolumeRelations.RequireNoDependents(view, R("data")));

        Assert.Equal("role.in-use", error.Code);
        Assert.Equal(2, VolumeRelations.ValidateChange(Read(Data)[0], Read("data: {}")[0], view, all).Count());
    }

    [Fact]
    public void Applying_a_file_does_not_end_maintenance_mode()
    {
        var declared = DeclarationReader.Read($"roles: {{ {Data} }}", "f", null);

        var after = declared.Over(Running.InMaintenance().View.Roles[R("data")].Value, declared.Roles[0]);

        Assert.True(after.Volume!.InMaintenance);
    }

    [Fact]
    public void The_server_is_told_only_the_mounts_of_nodes_that_hold_their_lease()
    {
        static VolumeConfig ConfigOf(Scene scene) =>
            VolumeConfigWriter.ConfigOf(scene.View, scene.View.Roles[R("data")].Value, N("a"), keys: null);

        Assert.Equal(["a", "b", "c"], ConfigOf(Running).Mounts.Select(mount => mount.Node));
        Assert.Equal(["a", "b"], ConfigOf(Running.Lost("c").Planned()).Mounts.Select(mount => mount.Node));
        var rebooted = Running.Lease("c", lease => lease with { Incarnation = 2 });
        Assert.Equal(["a", "b"], ConfigOf(rebooted).Mounts.Select(mount => mount.Node));
        Assert.Null(ConfigOf(Running.Lease("a", lease => lease with { Incarnation = 2 })).Server);
    }

    [Fact]
    public void A_role_is_frozen_while_its_volume_does_not_serve_its_node()
    {
        static string? WhyFrozen(Scene scene, string down = "") =>
            new FrozenRoles(scene.View, node => node.Value != down).WhyFrozen(scene.View.Roles[R("app")].Value, N("b"));
        var mount = Running.View.Statuses[R("data@b")];
        mount = mount with
        {
            Value = mount.Value with { Resources = [new(new("volume"), OnlineState.Online, "paused: No answer.")] },
        };
        var cutOff = Running with
        {
            View = Running.View with { Statuses = Running.View.Statuses.SetItem(R("data@b"), mount) },
        };

        Assert.Null(WhyFrozen(Running, down: "c"));
        Assert.EndsWith(
            "no node serves the volume",
            WhyFrozen(Running.Says("data", OnlineState.Starting)),
            StringComparison.Ordinal
        );
        Assert.EndsWith(
            "attached node a is suspended or down",
            WhyFrozen(Running, down: "a"),
            StringComparison.Ordinal
        );
        Assert.Equal("I/O on shared volume data is not served: No answer", WhyFrozen(cutOff));
    }

    [Theory]
    [InlineData("/srv/data/notes", OnlineState.Online, true)]
    [InlineData("/srv/data/notes", OnlineState.Starting, false)]
    [InlineData("/srv/database", OnlineState.Starting, true)]
    public void A_sync_endpoint_is_available_only_while_its_volume_serves(string path, OnlineState volume, bool works)
    {
        var view = Running.Says("data", volume).View.With(SyncViews.Sync(path));
        var incarnation = view.Leases[N("a")].Value.Incarnation;
        var workers = view.SyncEndpoints.Add("docs.x", new(new(N("a"), incarnation, view.Instance().Digest, "key"), 1));
        view = view with { SyncEndpoints = workers };
        var job = new JobInfo("docs", "sync", "", default, "", "a", null, null, null);

        var described = SyncDescriptions.Describe(view.Instance(), job, new(view, _ => true), default);

        var endpoint = described.Endpoints.Single(one => one.Name == "x");
        Assert.Equal(
            (works, works ? null : "I/O on shared volume data is not served: no node serves the volume"),
            (endpoint.Available, endpoint.Reason)
        );
    }

    [Fact]
    public void An_SMB_share_on_a_volume_lets_no_client_cache()
    {
        var role = Read(
            $"files: {{ shared-volumes: [data], resources: {{ {Share}, protocol: smb, path: /srv/data/a, state: /srv/data/s }} }} }}"
        )[0];

        Assert.EndsWith(
            "oplocks = no\nlevel2 oplocks = no\n[global]\nsmb2 leases = no\n",
            ShareConfiguration.Samba(role, role.Resources[^1], "files", "/run/x"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void The_preview_of_maintenance_mode_names_the_roles_that_move_and_those_that_stop()
    {
        var scene = Running
            .Role("bound", role => role with { SharedVolumes = [R("data")], PossibleOwners = [N("c")] })
            .OnlineOn("bound", "c")
            .Role("local", role => role with { SharedVolumes = [R("data")] })
            .OnlineOn("local", "a");

        var preview = VolumeService.Preview(scene.View, scene.Seen, R("data"));

        Assert.Equal([new AffectedRole("app", "b", "a"), new("bound", "c", null)], preview.Affected);
        var frozen = scene.Role("app", role =>
            role with
            {
                Maintenance = Maintenance.Begin(Noon, TimeSpan.FromHours(1), null),
            }
        );
        var error = Assert.Throws<HoldfastException>(() => VolumeService.Preview(frozen.View, frozen.Seen, R("data")));
        Assert.Equal("role.in-maintenance", error.Code);
    }

    [Fact]
    public void The_preview_names_the_attached_node_for_a_guest_that_is_still_starting()
    {
        var vm = Read($"app: {{ shared-volumes: [data], resources: {{ {Guest}, disks: /srv/data/a }} }} }}")[0];
        var scene = Running.Role("app", _ => vm).Says("app", OnlineState.Starting);

        Assert.Equal(
            [new AffectedRole("app", "b", "a")],
            VolumeService.Preview(scene.View, scene.Seen, R("data")).Affected
        );
    }

    [Fact]
    public void Each_node_has_its_own_status_of_the_volume_and_only_the_attached_one_backs_it_up()
    {
        var scene = Running.MountIs("data@c", OnlineState.Failed);
        var status = scene.View.Statuses[R("data")];
        status = status with { Value = status.Value with { Resources = [new(new("disk"), OnlineState.Online, "")] } };
        scene = scene with { View = scene.View with { Statuses = scene.View.Statuses.SetItem(R("data"), status) } };

        Assert.Equal(
            [SharedVolumePlace.AttachedHere, SharedVolumePlace.Online, SharedVolumePlace.Offline],
            scene.View.Nodes.Keys.Select(node => Assert.Single(SharedVolumes.Of(scene.View, node, Noon)).Status)
        );
        Assert.Equal(
            SharedVolumePlace.Maintenance,
            SharedVolumes.Of(scene.InMaintenance().View, N("b"), Noon)[0].Status
        );
        Assert.Equal(
            new("data/disk", "/srv/data", "/dev/x") { DiskFolder = "/run/holdfast-volumes/data" },
            Assert.Single(SharedVolumes.AttachedTo(scene.View, N("a")))
        );
        Assert.Empty(SharedVolumes.AttachedTo(scene.View, N("b")));
    }

    private static List<RoleSpec> Read(string roles)
    {
        var read = DeclarationReader.Read($"roles: {{ {roles} }}", "f", null);
        read.ThrowIfInvalid();
        return [.. read.Roles];
    }
}
