using System.Collections.Immutable;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.DataIdentity;

/// <summary>
/// Compares the data on this node with the cluster's records, and maintains them (ADR 141). A start with the right data
/// never waits for the store.
/// </summary>
internal sealed partial class DataGuard(NodeName node, IClusterStore store, ClusterFeed feed, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UnsettledInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private ClusterView View => feed.Current!.View;

    /// <summary>Reads a resource's data before it starts, if there is a record to compare it with.</summary>
    /// <exception cref="HoldfastException"><c>resource.data-missing</c>, <c>resource.data-different</c>.</exception>
    public async Task VerifyAsync(RoleName role, ResourceSpec resource, CancellationToken cancellationToken)
    {
        if (
            Find(View, role, resource) is { } record
            && await ResourceData.ReadAsync(resource, record.Ids, cancellationToken) is { } found
        )
            await VerifyAsync(role, resource, found, cancellationToken);
    }

    /// <summary>Verifies IDs that the resource has read itself.</summary>
    public async Task VerifyAsync(
        RoleName role,
        ResourceSpec resource,
        ImmutableArray<string> found,
        CancellationToken cancellationToken
    )
    {
        var view = View;
        if (Find(view, role, resource) is not { } record || record.Matches(found))
            return;

        await TryStoreAsync(view, role, resource, record.AfterCheck(node, found), cancellationToken);
        var problem = DataProblems.Describe(record, node, found);

        // A role's status shows only the message.
        throw found.IsEmpty
            ? ResourceFailure.Of(
                "data-missing",
                $"Its data is missing. {problem.Message} {problem.Hint}{ResourceData.DescribeEmptyStart(resource)}"
            )
            : ResourceFailure.Of("data-different", $"Its data is different. {problem.Message} {problem.Hint}");
    }

    /// <summary>
    /// Records the data of an online resource until cancelled. It reports a mismatch or an error, but stops nothing.
    /// </summary>
    /// <param name="addEvent">Records an event from its kind and message.</param>
    public async Task WatchAsync(
        RoleName role,
        ResourceSpec resource,
        Action<string, string> addEvent,
        CancellationToken cancellationToken
    )
    {
        if (
            ResourceData.KindByType.GetValueOrDefault(resource.Type) is not { } kind
            || kind is DataKind.Database or DataKind.JobVault or DataKind.DataPlaces
        )
            return;

        var wasWrong = false;
        try
        {
            while (true)
                await Task.Delay(await CheckAsync(), time, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The resource stops.
        }
        catch (Exception error)
        {
            addEvent("resource.problem", $"The data of {resource.Name} cannot be checked: {error.Message}");
        }

        async Task<TimeSpan> CheckAsync()
        {
            var view = View;
            var record = Find(view, role, resource);

            // A disk counts as online during the write-back of another, whatever it holds.
            if (
                view.Roles.GetValueOrDefault(role.Role).Value is not { WriteBack: null }
                || await ResourceData.ReadAsync(resource, record?.Ids ?? [], cancellationToken) is not { } found
            )
                return Interval;
            if (record is null && found.IsEmpty)
                return UnsettledInterval;

            // A mismatch must be seen twice: when a lease ends, the leash unmounts before the agent learns of it.
            var isWrong = record?.Matches(found) == false;
            (var isUnconfirmed, wasWrong) = (isWrong && !wasWrong, isWrong);
            if (isUnconfirmed)
                return UnsettledInterval;

            if (isWrong && await ResourceData.FindDiscardedAsync(record!, cancellationToken) is [_, ..] discarded)
            {
                var rest = record!.Accept(record!.Ids.RemoveRange(discarded), keep: false);
                if (await TryCommitAsync(view, DataWrites.Replace(view, role, resource.Name, rest), cancellationToken))
                    addEvent("resource.data-changed", $"{string.Join(", ", discarded)} became blank while in use.");
                return UnsettledInterval;
            }

            var next = record?.AfterCheck(node, found) ?? DataRecords.Expect(role, resource, kind, found);
            if (!await TryStoreAsync(view, role, resource, next, cancellationToken))
                return UnsettledInterval;
            if (
                record is null
                && view.Data.GetValueOrDefault(next.Unit()).Value is { Location: not "" } old
                && !old.Matches(found)
            )
            {
                addEvent(
                    "resource.data-changed",
                    $"{resource.Name} now uses {next.Location}, which does not hold its data from {old.Location}."
                );
            }

            // Only a check while the guest runs can tell a discarded image from a lost one.
            return isWrong || next.Ids.Any(id => ResourceData.IsRawImage(kind, id)) ? UnsettledInterval : Interval;
        }
    }

    /// <summary>Records the file system that a recovery has written, and returns when that is stored.</summary>
    public async Task RecordDiskAsync(
        RoleSpec role,
        ResourceSpec disk,
        WriteBackOrder order,
        string uuid,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var view = View;
            var record = Find(view, role.Name, disk) ?? DataRecords.Expect(role.Name, disk, DataKind.FileSystem);
            var next = DataUpkeep.AfterWriteBack(record, role, order, uuid);
            if (await TryStoreAsync(view, role.Name, disk, next, cancellationToken))
                return;
            await Task.Delay(RetryDelay, time, cancellationToken);
        }
    }

    /// <summary>Returns the vaults that a job's worker may use here; null if the job names none.</summary>
    public ExpectedVault? ExpectVault(RoleName role, ResourceSpec job) =>
        job.Text("vault") is { } location
            ? new(job.Name.Value, JobVaultRules.Expect(View, role, job, node, !VaultPlace.IsOnServer(location)))
            : null;

    /// <summary>Records the vault that a worker found. If the store is unavailable, the next run does that.</summary>
    public Task RecordVaultAsync(
        RoleName role,
        ResourceSpec job,
        ExpectedVault expected,
        string found,
        CancellationToken cancellationToken
    )
    {
        var view = View;
        var record = Find(view, role, job) ?? DataRecords.Expect(role, job, DataKind.JobVault, expected.Ids);
        var next = JobVaultRules.AfterOpen(record, node, expected.Ids, found);
        return TryStoreAsync(view, role, job, next, cancellationToken);
    }

    /// <summary>Applies <see cref="DataUpkeep"/> until cancelled.</summary>
    public async Task MaintainAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = feed.Current;
            if (state is { View: var view } && feed.Trouble is null)
            {
                foreach (var record in view.Data.Values.Select(stored => stored.Value))
                {
                    var next = DataUpkeep.Next(view, record);
                    if (ReferenceEquals(next, record))
                        continue;
                    var change = DataWrites.Replace(view, record.Role, record.Resource, next);
                    await TryCommitAsync(view, change, cancellationToken);
                }
            }

            await feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    private static DataRecord? Find(ClusterView view, RoleName role, ResourceSpec resource) =>
        view.ExpectedData(role, resource) is { } record && ResourceData.Applies(record, resource) ? record : null;

    /// <summary>
    /// Returns whether nothing is left to store. That includes a resource that has been reconfigured.
    /// </summary>
    private async Task<bool> TryStoreAsync(
        ClusterView view,
        RoleName role,
        ResourceSpec resource,
        DataRecord next,
        CancellationToken cancellationToken
    ) =>
        ReferenceEquals(next, Find(view, role, resource))
        || view.FindResource(role, resource.Name) is not { } declared
        || DataRecords.LocationOf(next.Kind, declared) != next.Location
        || await TryCommitAsync(view, DataWrites.Replace(view, role, resource.Name, next), cancellationToken);

    private async Task<bool> TryCommitAsync(
        ClusterView view,
        StoreTransaction transaction,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var outcome = await store.CommitAsync(transaction, cancellationToken);
            await feed.SeeAsync(outcome, view, cancellationToken);
            return outcome is CommitOutcome.Committed;
        }
        catch (StoreUnavailableException)
        {
            return false;
        }
    }
}
