using System.Collections.Immutable;
using Holdfast.Agent.Recoveries;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.Tests.Recoveries;

/// <summary>The list of recoveries, and the alerts and refusals that follow from it.</summary>
[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class RecoveryListTests
{
    private static readonly ResourceSpec Vm = new()
    {
        Name = new ResourceName("vm"),
        Type = "snapshot-vm",
        Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty.Add("state", PropertyValue.Of("/state")),
    };

    private static readonly RoleSpec Role = new() { Name = new RoleName("shop"), Resources = [Vm] };

    [Fact]
    public void A_silent_node_hides_neither_its_roles_nor_the_recoveries_of_other_nodes()
    {
        var list = List(owner: "a", a: null, b: Report(Status("manual")));

        Assert.Equal(
            [("manual", "b", RecoveryState.Running), ("shop.vm", "a", RecoveryState.Unknown)],
            list.Recoveries.Select(one => (one.Name, one.Node!, one.State))
        );
        Assert.Equal("a", Assert.Single(list.Warnings).Node);
        Assert.True(list.Find("shop").MayHaveChanges);
    }

    [Fact]
    public void Only_the_owner_reports_for_a_resource()
    {
        var list = List(owner: "b", a: Report(Status("shop.vm") with { Id = "0a0a" }), b: Report(Status("shop.vm")));

        Assert.Equal(("b", "1234abcd"), (list.Find("shop.vm").Node, list.Find("shop.vm").Status?.Id));
        Assert.Null(list.Find("0a0a").Role);
    }

    [Fact]
    public void A_name_that_two_nodes_use_is_refused()
    {
        var list = List(owner: "a", a: Report(Status("same") with { Id = "0a0a" }), b: Report(Status("same")));

        Assert.Equal("recovery.ambiguous", Assert.Throws<HoldfastException>(() => list.Find("same")).Code);
    }

    [Theory]
    [InlineData("shop.vm")]
    [InlineData("manual")]
    public void An_alert_stays_while_its_node_is_silent_and_closes_with_its_problem(string name)
    {
        var full = Status(name) with { Problems = [new("overlay.full", "The disk is full.", default)] };

        var open = RecoverySignals.Of(List(owner: "a", a: Report(full), b: Report()), []);

        Assert.Equal("The disk is full.", Assert.Single(open).Because);
        Assert.Same(open[0], Assert.Single(RecoverySignals.Of(List(owner: "a", a: null, b: Report()), open)));
        Assert.Empty(RecoverySignals.Of(List(owner: "a", a: Report(Status(name)), b: null), open));
    }

    [Theory]
    [InlineData(false, "recovery:shop.vm")]
    [InlineData(true, "recovery:unresponsive@a")]
    public void A_recovery_that_hangs_for_minutes_on_a_live_node_raises_an_alert(bool roleReplies, string subject)
    {
        var report = Report() with { Survey = new(roleReplies ? [Status("shop.vm")] : [], ["0a0a"]) };
        var (hanging, down) = (List(owner: "a", a: report, b: null), List(owner: "a", a: null, b: null));
        var (hung, start) = (new HungRecoveries(), DateTimeOffset.UnixEpoch);

        Assert.Empty(hung.Observe(hanging, start));
        var open = RecoverySignals.Of(hanging, [], hung.Observe(hanging, start.AddMinutes(3)));

        Assert.Equal(subject, Assert.Single(open).Subject);
        Assert.Empty(hung.Observe(down, start.AddMinutes(4)));
        Assert.Empty(RecoverySignals.Of(List(owner: "a", a: Report(Status("shop.vm")), b: null), open));
    }

    [Theory]
    [InlineData("a", "/state/", true)]
    [InlineData("a", "/other/../state/inner", true)]
    [InlineData("a", "/state2", false)]
    [InlineData("b", "/state", false)]
    public void A_directory_of_another_recovery_on_the_node_is_refused(string node, string target, bool isRefused)
    {
        var others = List(owner: "a", a: Report(), b: Report()).Recoveries;
        var request = new StartRecoveryRequest(RecoveryKind.InstantRestore, "main", node, Target: target);

        var error = Record.Exception(() => new RecoveryDirectories("/s", "/m").RequireUnused(request, "new", others));

        Assert.Equal(isRefused ? "recovery.directory-in-use" : null, (error as HoldfastException)?.Code);
    }

    [Theory]
    [InlineData("/shared/disk.raw", false)]
    [InlineData("/dev/disk/by-id/wwn-1", false)]
    [InlineData("/shared/../local.raw", true)]
    [InlineData("/dev/shm/disk.raw", true)]
    public void A_role_that_can_move_is_mirrored_only_to_what_moves_with_it(string target, bool isRefused)
    {
        var disk = new ResourceSpec
        {
            Name = new ResourceName("disk"),
            Type = "disk",
            Properties = Vm.Properties.Clear().Add("target", PropertyValue.Of("/shared")),
        };
        var vm = Vm with { DependsOn = [disk.Name] };
        var role = Role with { Resources = [disk, vm] };

        var error = Record.Exception(() => RecoveryLifecycle.RequireSharedTarget(role, vm, target));

        Assert.Equal(isRefused ? "mirror.target-not-shared" : null, (error as HoldfastException)?.Code);
        RecoveryLifecycle.RequireSharedTarget(role with { PossibleOwners = [new NodeName("a")] }, vm, target);
    }

    [Fact]
    public void Record_format_1_gets_no_alert_and_no_new_recovery()
    {
        var full = Status("manual") with { Problems = [new("overlay.full", "The disk is full.", default)] };

        Assert.Empty(RecoverySignals.Of(List(owner: "a", a: Report(full), b: null) with { Format = 1 }, []));
        Assert.Equal("format.not-yet", Assert.Throws<HoldfastException>(() => FormatGuard.Require("A mount", 1)).Code);
    }

    [Fact]
    public void A_resource_is_not_discarded_under_a_dependent_or_without_its_disk()
    {
        var disk = new ResourceSpec { Name = new ResourceName("disk"), Type = "disk" };
        var vm = Vm with { DependsOn = [disk.Name] };
        var role = Role with { Resources = [disk, vm] };
        var attached = Summary("a") with { Resources = [new("disk", "disk", "online", "")] };
        var user = new ResourceSpec
        {
            Name = new ResourceName("user"),
            Type = "process",
            DependsOn = [vm.Name],
        };

        Assert.Equal("a", RecoveryLifecycle.NodeWithState(role, attached, vm));
        AssertRefused(role, attached with { Owner = null });
        AssertRefused(role, attached with { Resources = [new("disk", "disk", "offline", "")] });
        AssertRefused(role with { Resources = [disk, vm, user] }, attached);

        void AssertRefused(RoleSpec spec, RoleSummary summary) =>
            Assert.Equal(
                "recovery.discard-refused",
                Assert.Throws<HoldfastException>(() => RecoveryLifecycle.NodeWithState(spec, summary, vm)).Code
            );
    }

    [Fact]
    public void A_discard_needs_confirmation_for_an_image_file_but_not_for_a_complete_restore()
    {
        var image = Status("san") with { ChangedBytes = 0, Disks = [new(0, "/lun0.img", HasOverlay: false)] };
        var restore = Status("files") with { Kind = RecoveryKind.InstantRestore };

        Assert.Equal("recovery.serves-disks", CodeOf(image));
        Assert.Equal("recovery.has-changes", CodeOf(restore with { Progress = new("Hydrating", 1, 2, false) }));
        Assert.Null(CodeOf(restore with { Progress = new("Hydrated", 2, 2, true) }));

        static string? CodeOf(RecoveryStatus status) =>
            (
                (HoldfastException?)
                    Record.Exception(() =>
                        RecoveryLifecycle.RequireNothingToConfirm(RecoveryInfo.Standalone(status, "a"))
                    )
            )?.Code;
    }

    private static RecoveryList List(string owner, NodeRecoveries? a, NodeRecoveries? b) =>
        RecoveryInventory.Join(
            [(Role, Summary(owner))],
            new Dictionary<string, NodeRecoveries?> { ["a"] = a, ["b"] = b },
            format: 2
        );

    private static RoleSummary Summary(string owner) =>
        new("shop", owner, "1", default, "online", "", DesiredState.Online, "", [new("vm", Vm.Type, "online", "")]);

    private static NodeRecoveries Report(params RecoveryStatus[] running) =>
        new(new(running, []), new Dictionary<string, RecoveryBackup>());

    private static RecoveryStatus Status(string name) =>
        new()
        {
            Id = "1234abcd",
            Name = name,
            Kind = RecoveryKind.Vm,
            Created = default,
            StateDirectory = "/state",
            Snapshots = [],
            Problems = [],
        };
}
