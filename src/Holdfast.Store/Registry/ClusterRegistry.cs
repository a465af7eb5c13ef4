using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Store.Registry;

/// <summary>The store in the domain's words. Every outcome has three values: won, lost, could not ask.</summary>
public sealed class ClusterRegistry(IClusterStore store)
{
    /// <summary>Gets the store beneath.</summary>
    public IClusterStore Store => store;

    /// <summary>Reads everything, linearizably.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public async Task<ClusterView> ReadAsync(CancellationToken cancellationToken) => ViewBuilder.From(await store.ReadAsync("", cancellationToken));

    /// <summary>Reads one record, linearizably; null when there is none.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    /// <exception cref="UnreadableRecordException">There is one that is no such record.</exception>
    public async Task<Versioned<T>?> FindAsync<T>(string key, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        var read = await store.ReadAsync(key, cancellationToken);
        if (!read.Records.TryGetValue(key, out var record)) return null;
        try
        {
            return new Versioned<T>(RegistryJson.Decode(record.Value, type), record.Revision);
        }
        catch (JsonException unreadable)
        {
            throw new UnreadableRecordException(key, record.Revision, unreadable);
        }
    }

    /// <summary>Writes one record if it is still at <paramref name="expectedRevision"/> (0: absent).</summary>
    public Task<CommitOutcome> PutAsync<T>(string key, T record, JsonTypeInfo<T> type, long expectedRevision, CancellationToken cancellationToken) =>
        store.CommitAsync(Replace(key, expectedRevision, record, type), cancellationToken);

    /// <summary>Registers or renews a node lease: conditional on the record being unchanged since <paramref name="expectedRevision"/> (DESIGN section 6, step 1).</summary>
    public Task<CommitOutcome> RenewLeaseAsync(LeaseRecord next, long expectedRevision, CancellationToken cancellationToken) =>
        PutAsync(RegistryKeys.Lease(next.Node), next, RegistryJson.Default.LeaseRecord, expectedRevision, cancellationToken);

    /// <summary>Does all that a renewal of a node's lease takes, in a way that can never be committed: who may have to renew it from one moment to the next has its connections then, and its code compiled.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public async Task RehearseRenewalAsync(NodeName node, CancellationToken cancellationToken)
    {
        if (await FindAsync(RegistryKeys.Lease(node), RegistryJson.Default.LeaseRecord, cancellationToken) is { } lease) await RenewLeaseAsync(lease.Value, long.MaxValue, cancellationToken);
    }

    /// <summary>Records that the owner took the role offline and closed the epoch (leases rule 11): only the owner's, so no planner key.</summary>
    public Task<CommitOutcome> ReleaseAsync(Placement released, long expectedRevision, CancellationToken cancellationToken) =>
        PutAsync(RegistryKeys.Placement(released.Role), released, RegistryJson.Default.Placement, expectedRevision, cancellationToken);

    /// <summary>What an owner says of a role, only while the placement that it speaks of is the present one. Many are committed as one, since a commit for each would take as long as there are roles.</summary>
    public static StoreTransaction Report(RoleStatus status, long placementRevision) =>
        new([new(RegistryKeys.Placement(status.Role), placementRevision)], [new(RegistryKeys.Status(status.Role), RegistryJson.Encode(status, RegistryJson.Default.RoleStatus))]);

    /// <summary>Commits as many of a plan's first steps as fit into one commit, with everything that was judged and the planner key (leases rules 9 and 13); the rest follows from the next view.</summary>
    /// <param name="steps">At least one.</param>
    /// <returns>What became of it, and the steps that were in it.</returns>
    public async Task<(CommitOutcome Outcome, IReadOnlyList<PlanStep> Steps)> CommitPlanAsync(NodeName by, ClusterView judged, IReadOnlyList<PlanStep> steps, CancellationToken cancellationToken)
    {
        var (planner, mark) = (new StoreCondition(RegistryKeys.Planner, judged.PlannerRevision), PlannerMark.Write(by));
        var (first, transaction) = TransactionBatch.Pack(steps, WithPlanner).First();
        return (await store.CommitAsync(transaction, cancellationToken), first);

        StoreTransaction WithPlanner(PlanStep step)
        {
            var own = Carry(step, judged);
            return new([planner, .. own.Conditions], [mark, .. own.Writes]);
        }
    }

    private static StoreTransaction Carry(PlanStep step, ClusterView judged) => step switch
    {
        PlanStep.EndLease end => Replace(RegistryKeys.Lease(end.Next.Node), end.JudgedRevision, end.Next, RegistryJson.Default.LeaseRecord),
        PlanStep.Place place => Replace(
            RegistryKeys.Placement(place.Next.Role), place.JudgedRevision, place.Next, RegistryJson.Default.Placement, [.. AlsoJudged(place)]),
        PlanStep.UpdateRole update => Replace(RegistryKeys.Role(update.Next.Name), update.JudgedRevision, update.Next, RegistryJson.Default.RoleSpec),
        PlanStep.UpdateNode update => Replace(RegistryKeys.Node(update.Next.Name), update.JudgedRevision, update.Next, RegistryJson.Default.NodeRecord),
        PlanStep.UpdateSettings update => Replace(RegistryKeys.Settings, update.JudgedRevision, update.Next, RegistryJson.Default.ClusterSettings),
        PlanStep.RemoveRole remove => new(
            [new(RegistryKeys.Role(remove.Role), remove.JudgedRevision), new(RegistryKeys.Placement(remove.Role), remove.JudgedPlacementRevision)],
            [new(RegistryKeys.Role(remove.Role), null), new(RegistryKeys.Status(remove.Role), null), new(RegistryKeys.Replication(remove.Role), null),
                .. judged.Rewinds.ContainsKey(remove.Role)
                    ? [new(RegistryKeys.Rewinds + remove.Role, null)]
                    : Array.Empty<StoreWrite>(),
                .. ReplicationWrites.Retire(judged, remove.Role),
                .. judged.StoredDataOf(remove.Role).Select(data => DataWrites.Forget(data.Role, data.Resource)),
                .. remove.Members.Select(node => new StoreWrite(RegistryKeys.Member(remove.Role, node), null))]),
        _ => throw new InvalidOperationException($"Unknown step {step.GetType().Name}."),
    };

    private static IEnumerable<StoreCondition> AlsoJudged(PlanStep.Place place)
    {
        if (place.LostOwner is { } lost) yield return new(RegistryKeys.Lease(lost.Node), lost.Revision);
        if (place.JudgedReplication is { } revision) yield return new(RegistryKeys.Replication(place.Next.Role), revision);
        if (place.JudgedLedger is { } ledger) yield return new(RegistryKeys.Ledger(place.Next.Role), ledger);
    }

    private static StoreTransaction Replace<T>(string key, long judgedRevision, T next, JsonTypeInfo<T> type, params ImmutableArray<StoreCondition> also) =>
        new([new(key, judgedRevision), .. also], [new(key, RegistryJson.Encode(next, type))]);
}
