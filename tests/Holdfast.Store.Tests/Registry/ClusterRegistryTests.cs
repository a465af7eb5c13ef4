using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store.Registry;
using Holdfast.Store.Tests.Memory;

namespace Holdfast.Store.Tests.Registry;

/// <summary>What many roles want written at once is more than a store takes as one: it goes there in parts, and who wrote it is told which.</summary>
[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class ClusterRegistryTests
{
    private static readonly NodeName A = new("a");
    private static readonly string Long = new('x', 20_000);

    [Fact]
    public async Task A_plan_too_large_for_one_commit_is_begun()
    {
        await using var store = new MemoryClusterStore();
        var registry = new ClusterRegistry(store);
        List<PlanStep> plan = [.. Enumerable.Range(100, 100).Select(n => Place($"r{n}"))];

        var (outcome, first) = await registry.CommitPlanAsync(A, await registry.ReadAsync(CancellationToken.None), plan, CancellationToken.None);
        var (again, second) = await registry.CommitPlanAsync(A, await registry.ReadAsync(CancellationToken.None), plan[first.Count..], CancellationToken.None);

        Assert.IsType<CommitOutcome.Committed>(outcome);
        Assert.IsType<CommitOutcome.Committed>(again);
        Assert.InRange(first.Count, 10, 99);
        Assert.Equal(plan[..first.Count], first);
        Assert.Equal(first.Count + second.Count, (await registry.ReadAsync(CancellationToken.None)).Placements.Count);
    }

    [Fact]
    public async Task A_placement_is_refused_when_the_replication_record_has_changed()
    {
        await using var store = new MemoryClusterStore();
        var registry = new ClusterRegistry(store);
        var judged = await registry.ReadAsync(CancellationToken.None);
        var step = (PlanStep.Place)Place("db");
        await store.MustCommitAsync(Transactions.Writes(("replication/db", "{}")));

        Assert.IsType<CommitOutcome.Conflict>((await registry.CommitPlanAsync(A, judged, [step with { JudgedReplication = 0 }], CancellationToken.None)).Outcome);
        Assert.IsType<CommitOutcome.Committed>((await registry.CommitPlanAsync(A, judged, [step], CancellationToken.None)).Outcome);
    }

    [Fact]
    public async Task A_role_is_removed_with_its_replication_record_and_member_reports()
    {
        await using var store = new MemoryClusterStore();
        await store.MustCommitAsync(Transactions.Writes(("replication/db", "{}"), ("members/db@a", "{}"), ("members/other@a", "{}")));
        var step = new PlanStep.RemoveRole(new("db"), 0, 0, Because.Of("delete", "It is deleted.")) { Members = [A] };

        await new ClusterRegistry(store).CommitPlanAsync(A, ClusterView.Empty, [step], CancellationToken.None);

        Assert.Equal(["members/other@a", RegistryKeys.Planner], (await store.ReadAsync("", CancellationToken.None)).Records.Keys);
    }

    [Fact]
    public void What_is_too_large_for_company_goes_alone()
    {
        var packed = TransactionBatch.Pack([10, 900_000, 10, 10], bytes => new([], [new($"{Guid.NewGuid()}", new byte[bytes])])).ToList();

        Assert.Equal([[10], [900_000], [10, 10]], packed.Select(part => part.Items));
    }

    [Fact]
    public async Task A_renewal_that_is_only_rehearsed_changes_nothing()
    {
        await using var store = new MemoryClusterStore();
        var registry = new ClusterRegistry(store);
        await registry.RehearseRenewalAsync(A, CancellationToken.None); // No lease yet.
        await registry.RenewLeaseAsync(new LeaseRecord { Node = A, Incarnation = 1, Nonce = "n", Duration = TimeSpan.FromSeconds(1), Margin = TimeSpan.Zero, State = LeaseState.Live, BootId = "b" }, 0, CancellationToken.None);
        var before = (await store.ReadAsync("", CancellationToken.None)).Revision;

        await registry.RehearseRenewalAsync(A, CancellationToken.None);

        Assert.Equal(before, (await store.ReadAsync("", CancellationToken.None)).Revision);
    }

    private static PlanStep.Place Place(string role)
    {
        var because = Because.Of("test", Long);
        var free = Placement.Unplaced(new(role));
        return new(free with { History = [new Decision(free.Epoch, free.Phase, free.Owner, free.Kind, DateTimeOffset.UnixEpoch, because)] }, 0, LostOwner: null, because);
    }
}
