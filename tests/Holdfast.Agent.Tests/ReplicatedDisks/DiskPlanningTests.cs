using Holdfast.Agent.Declarations;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class DiskPlanningTests
{
    [Theory]
    [InlineData(ReplicaState.Current, true)]
    [InlineData(ReplicaState.Unconfirmed, false)]
    [InlineData(ReplicaState.Outdated, false)]
    [InlineData(ReplicaState.Failed, false)]
    public void Only_a_current_copy_takes_over_and_it_needs_no_fencing(ReplicaState peer, bool takesOver)
    {
        var scene = DiskScene.With(ReplicaState.Current, peer);

        var outcome = WhatIf.NodesLost(scene.View, scene.Seen, [new("a")]);

        Assert.Equal(takesOver ? "b" : "a", outcome.Placements[new("files")].Owner?.Value);
        Assert.Equal(takesOver, WhatIf.Reboot(scene.View, scene.Seen, new("a")).Yes);
        Assert.Equal(takesOver, !DiskNotes.ForDrain(DiskStatus.All(scene.View), "a").Any());
        Assert.Equal(
            takesOver ? DiskHealth.Healthy : DiskHealth.Degraded,
            DiskStatus.Describe(scene.View, scene.View.FindDisk("data")!).Health
        );
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("b", true)]
    [InlineData("c", false)]
    public void What_if_names_a_disk_that_would_lose_a_copy(string node, bool isNamed)
    {
        var scene = DiskScene.With(ReplicaState.Current, ReplicaState.Current);

        var outlook = Assert.Single(Outlooks.Lost(scene.View, scene.Seen, [node]).Roles);

        Assert.Equal(isNamed, outlook.Reason.Contains("disk data would not be redundant"));
    }

    [Fact]
    public void A_node_that_serves_a_diskless_owner_cannot_be_rebooted()
    {
        var scene = DiskScene.With(ReplicaState.Failed, ReplicaState.Current);

        Assert.False(WhatIf.Reboot(scene.View, scene.Seen, new("b")).Yes);
        Assert.Single(WhatIf.NodesLost(scene.View, scene.Seen, [new("b")]).Waiting);
    }

    [Fact]
    public void An_upgrade_waits_for_a_resync_and_the_disk_stays_mounted_in_a_suspension()
    {
        var view = DiskScene.With(ReplicaState.Current, ReplicaState.Outdated).View;

        Assert.Single(StandbyReadiness.Pending(view, new("a")));
        Assert.Empty(StandbyReadiness.Pending(view, new("b")));
        Assert.Equal(["files/disk"], FailsafeRules.FencedDisks(view));
    }

    [Theory]
    [InlineData(LeaseState.Live, false)]
    [InlineData(LeaseState.Ended, true)]
    public void A_copy_with_a_problem_is_the_last_resort(LeaseState peer, bool isEligible)
    {
        var view = DiskScene
            .With(ReplicaState.Current, ReplicaState.Current)
            .Lease("a", lease => lease with { State = peer })
            .View;
        var disk = view.FindDisk("data")!;
        disk = disk.With(new("b"), disk.Copies[1] with { Problem = "No such device." });
        view = view with { Disks = view.Disks.SetItem("data", new(disk, 2)) };

        Assert.Equal(isEligible, view.WhyNotCurrent(view.RoleOfDisk("data")!, new("b")) is null);
    }

    [Fact]
    public void No_copy_is_current_after_the_store_went_back()
    {
        var view = DiskScene.With(ReplicaState.Current, ReplicaState.Outdated).View;

        view = view with { Settings = view.Settings! with { Generation = view.Settings.Generation + 1 } };

        Assert.All(view.FindDisk("data")!.Copies, copy => Assert.Equal(ReplicaState.Unconfirmed, copy.State));
    }

    [Fact]
    public void A_restore_trusts_no_copy_and_replaces_no_disk()
    {
        var view = DiskScene.With(ReplicaState.Current, ReplicaState.Outdated).View;
        var renamed = view with { Disks = view.Disks.Clear().Add("other", view.Disks["data"]) };

        var step = Assert.Single(RestoredDisks.Steps(view, ClusterView.Empty));

        var restored = RegistryJson.Decode(step.Value!.Value, RegistryJson.Default.DiskRecord);
        Assert.All(restored.Copies, copy => Assert.Equal(ReplicaState.Unconfirmed, copy.State));
        Assert.Empty(RestoredDisks.Steps(view, view));
        Assert.Throws<HoldfastException>(() => RestoredDisks.Steps(view, renamed).ToList());
    }

    [Theory]
    [InlineData("a", "no current copy on another node")]
    [InlineData("b", "holdfast disk replace data b")]
    public void An_eviction_says_what_happens_to_the_disk(string node, string expected)
    {
        var view = DiskScene.With(ReplicaState.Current, ReplicaState.Outdated).View;

        var notes = DiskNotes.ForEviction([DiskStatus.Describe(view, view.FindDisk("data")!)], node);

        Assert.Contains(expected, Assert.Single(notes));
    }

    [Theory]
    [InlineData("/dev/drbd/holdfast/data", 0)]
    [InlineData("/dev/sdc", 0)]
    [InlineData("/dev/drbd/holdfast/other", 1)]
    [InlineData("/dev/sdb", 1)]
    [InlineData("/dev/drbd7900", 1)]
    public void A_role_cannot_name_a_missing_disk_or_bypass_replication(string device, int problems)
    {
        var view = DiskScene.With(ReplicaState.Current, ReplicaState.Current, device).View;
        var role = view.Roles[new("files")].Value;

        var found = ReplicatedDiskRelations
            .Validate(role, view)
            .Concat(StorageChanges.Validate(null, role, view, [role]));

        Assert.Equal(problems, found.Count());
    }

    [Theory]
    [InlineData(DrbdLink.Verifying, 4096L)]
    [InlineData(DrbdLink.Connecting, null)]
    public void Only_an_uninterrupted_comparison_has_a_result(DrbdLink meanwhile, long? differing)
    {
        var disk = DiskScene.With(ReplicaState.Current, ReplicaState.Current).View.FindDisk("data")!;
        var drbd = new DrbdState(DrbdLink.Connected, DrbdDisk.UpToDate, DrbdDisk.UpToDate)
        {
            Bytes = 1 << 20,
            OutOfSyncBytes = 4096,
        };
        var facts = new ReplicaFacts(disk with { VerifyDue = DateTimeOffset.MinValue }, new("a"), drbd, default);
        var verifier = new ReplicaVerifier();
        Assert.True(ReplicaVerifier.IsDue(facts));

        verifier.Started(facts);

        Assert.Null(verifier.Observe(facts with { Drbd = drbd with { Link = meanwhile } }));
        Assert.Equal(differing, verifier.Observe(facts)?.DifferingBytes);
    }
}
