using Holdfast.Store.Registry;

namespace Holdfast.Store;

/// <summary>
/// Carries an administrator's request through an election or a short stall of the store. Never use it for a lease,
/// which counts from the attempt that was committed (leases rule 1).
/// </summary>
public sealed class RetryingStore(IClusterStore store, TimeProvider time) : IClusterStore
{
    /// <summary>No attempt starts later than this after the first one.</summary>
    public static readonly TimeSpan RetryLimit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public async Task<StoreView> ReadAsync(string prefix, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await store.ReadAsync(prefix, cancellationToken);
            }
            catch (StoreUnavailableException) when (time.GetElapsedTime(start) < RetryLimit)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    public async Task<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var first = await store.CommitAsync(transaction, cancellationToken);
        if (first is not CommitOutcome.Unknown || !CommitsAtMostOnce(transaction))
            return first;

        while (time.GetElapsedTime(start) < RetryLimit)
        {
            await Task.Delay(Pause, time, cancellationToken);
            switch (await store.CommitAsync(transaction, cancellationToken))
            {
                case CommitOutcome.Committed committed:
                    return committed;
                // The conflict is with an earlier attempt or with somebody else, who may also have overwritten it.
                case CommitOutcome.Conflict:
                    return await FindCommitAsync(transaction, cancellationToken) ?? first;
            }
        }

        return first;
    }

    public IAsyncEnumerable<StoreChange> WatchAsync(
        string prefix,
        long afterRevision,
        CancellationToken cancellationToken
    ) => store.WatchAsync(prefix, afterRevision, cancellationToken);

    public ValueTask DisposeAsync() => store.DisposeAsync();

    /// <summary>Whether a commit breaks the transaction's own conditions, so that a late attempt is refused.</summary>
    private static bool CommitsAtMostOnce(StoreTransaction transaction) =>
        transaction.Writes.Any(write =>
            transaction.Conditions.Any(condition =>
                condition.Key == write.Key && (condition.Revision != 0 || write.Value is not null)
            )
        );

    /// <summary>The commit, if one revision wrote exactly what the transaction writes; otherwise null.</summary>
    private async Task<CommitOutcome?> FindCommitAsync(
        StoreTransaction transaction,
        CancellationToken cancellationToken
    )
    {
        StoreView view;
        try
        {
            var prefix = transaction.Writes.Select(write => write.Key).Aggregate(CommonPrefix);
            view = await ReadAsync(prefix, cancellationToken);
        }
        catch (StoreUnavailableException)
        {
            return null;
        }

        HashSet<long> revisions = [];
        foreach (var write in transaction.Writes)
        {
            var record = view.Records.GetValueOrDefault(write.Key);
            if (record is null && write.Value is null)
                continue;

            // The planner replaces it at once. The role's own record shows whether the transaction committed.
            if (record is not null && IsPlacementOfNewRole(write.Key, transaction))
                continue;
            if (record is null || write.Value is not { } value || !value.Span.SequenceEqual(record.Value.Span))
                return null;
            revisions.Add(record.Revision);
        }

        var revision = revisions.FirstOrDefault(view.Revision);
        var isNew = transaction.Conditions.All(condition => condition.Revision < revision);
        return revisions.Count <= 1 && isNew ? new CommitOutcome.Committed(revision) : null;
    }

    private static bool IsPlacementOfNewRole(string key, StoreTransaction transaction) =>
        key.StartsWith(RegistryKeys.Placements, StringComparison.Ordinal)
        && transaction.Conditions.Contains(new(key, 0))
        && RegistryKeys.Roles + key[RegistryKeys.Placements.Length..] is var role
        && transaction.Writes.Any(write => write.Key == role && write.Value is not null);

    private static string CommonPrefix(string left, string right) => left[..left.AsSpan().CommonPrefixLength(right)];
}
