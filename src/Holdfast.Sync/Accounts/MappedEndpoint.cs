using System.Runtime.CompilerServices;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Accounts;

/// <summary>
/// Shows an endpoint's entries in the numbers of the session's <see cref="AccountTable"/>, and sends it its own IDs. A
/// description passes as it is. The caller disposes the inner endpoint.
/// </summary>
/// <param name="onMissing">Is told each account that gets a substitute.</param>
internal sealed class MappedEndpoint(
    ISyncEndpoint inner,
    EndpointDescription description,
    AccountTable table,
    bool isDestination,
    Action<SyncAccount> onMissing,
    TimeProvider time
) : ISyncEndpoint
{
    // A connection can last for months, in which an ID can pass to another account.
    private static readonly TimeSpan MapLifetime = TimeSpan.FromMinutes(1);

    private readonly MissingAccounts _missing = new(inner);
    private volatile Tuple<AccountMap, long>? _map;

    public bool IsLocal => inner is LocalEndpoint;

    private AccountMap Map =>
        (
            _map is { } known && time.GetElapsedTime(known.Item2) < MapLifetime
                ? known
                : _map = new(new(inner, table, isDestination), time.GetTimestamp())
        ).Item1;

    /// <summary>Returns the root's access as it is now; null if the root is missing or unreadable.</summary>
    public async Task<EntryMetadata?> ReadRootAsync(EndpointDescription now, CancellationToken cancellationToken)
    {
        if (now.RootMetadata is not { } root)
            return null;
        var map = Map;
        await map.LearnIdsAsync([root], cancellationToken);
        return AccountIds.Map(root, map.ToSession);
    }

    /// <summary>Gives the entries with a substitute their true access, if a missing account has been created.</summary>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        if (!description.CanSetOwner || description.Revision < 2)
            return;
        var accounts = await _missing.LoadAsync(cancellationToken);
        var ids = table.UsesNumbers
            ? accounts.ConvertAll(one => one.Id)
            : await Map.FindAsync(accounts, cancellationToken);
        List<SyncAccount> found = [.. accounts.Where((_, index) => ids[index] is not null)];
        if (found.Count == 0)
            return;

        var isComplete = true;
        await foreach (var page in inner.ReadChangesAsync(0, cancellationToken))
        {
            List<SyncEntry> affected = [.. page.Where(one => Substitute.In(one.Metadata) is not null)];
            isComplete &= await SetAccessAsync(await ShowAsync(affected, cancellationToken), cancellationToken);
        }

        if (isComplete)
            await _missing.RemoveAsync(found, cancellationToken);
    }

    /// <summary>Gives entries the access that they carry, without a new version. Returns whether all got it.</summary>
    public async Task<bool> SetAccessAsync(IEnumerable<SyncEntry> entries, CancellationToken cancellationToken)
    {
        List<SyncOperation> operations =
        [
            .. entries.Select(entry => new SyncOperation
            {
                Kind = OperationKind.SetMetadata,
                Entry = entry,
                ExpectedSequence = entry.Sequence,
            }),
        ];
        return operations.Count == 0
            || (await ApplyAsync(operations, null, cancellationToken)).All(one =>
                one.Outcome == OperationOutcome.Applied
            );
    }

    public async Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken) =>
        await inner.OpenAsync(
            request.RootMetadata is { } root
                ? request with
                {
                    RootMetadata = await LocalizeRootAsync(root, cancellationToken),
                }
                : request,
            cancellationToken
        );

    public async Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        await inner.RestrictRootAsync(await LocalizeRootAsync(access, cancellationToken), cancellationToken);

    public async Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    )
    {
        if (table.UsesNumbers)
            return await inner.ApplyAsync(operations, content, cancellationToken);
        var map = Map;
        await map.LearnNumbersAsync(operations.Select(operation => operation.Entry.Metadata), cancellationToken);
        HashSet<SyncAccount> lacking = [];
        List<SyncOperation> local = [.. operations.Select(Convert)];

        // First, so that no substitute exists which a repair would not look for.
        await _missing.AddAsync(lacking, cancellationToken);
        return await inner.ApplyAsync(local, content, cancellationToken);

        SyncOperation Convert(SyncOperation operation)
        {
            var entry = operation.Entry;
            var metadata = Localize(map, entry.Metadata, entry.Kind, lacking);
            return ReferenceEquals(metadata, entry.Metadata)
                ? operation
                : operation with
                {
                    Entry = entry with { Metadata = metadata },
                };
        }
    }

    public async IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(
        long sequence,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var page in inner.ReadChangesAsync(sequence, cancellationToken))
            yield return await ShowAsync(page, cancellationToken);
    }

    public async Task<IReadOnlyList<SyncEntry>> LookupAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => await ShowAsync(await inner.LookupAsync(paths, cancellationToken), cancellationToken);

    public async Task<IReadOnlyList<SyncEntry>> HashAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => await ShowAsync(await inner.HashAsync(paths, cancellationToken), cancellationToken);

    public async Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    )
    {
        List<IReadOnlyList<SyncEntry>> results = [];
        foreach (var found in await inner.FindAsync(queries, cancellationToken))
            results.Add(found.Count == 0 ? found : await ShowAsync(found, cancellationToken));
        return results;
    }

    public Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        inner.DescribeAsync(cancellationToken);

    public Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) => inner.FindAccountsAsync(questions, cancellationToken);

    public Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken) =>
        inner.RefreshAsync(paths, cancellationToken);

    public Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken) =>
        inner.WaitForChangesAsync(sequence, cancellationToken);

    public Task<IReadOnlyList<ReadOnlyMemory<byte>>> SignAsync(
        IReadOnlyList<SyncEntry> incoming,
        CancellationToken cancellationToken
    ) => inner.SignAsync(incoming, cancellationToken);

    public IAsyncEnumerable<ContentBlock> ReadContentAsync(
        IReadOnlyList<ContentRequest> requests,
        CancellationToken cancellationToken
    ) => inner.ReadContentAsync(requests, cancellationToken);

    public Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken) =>
        inner.ReadCursorAsync(peer, cancellationToken);

    public Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken) =>
        inner.WriteCursorAsync(peer, cursor, cancellationToken);

    public Task ResetIndexAsync(CancellationToken cancellationToken) => inner.ResetIndexAsync(cancellationToken);

    public IAsyncEnumerable<VersionPage> ListVersionsAsync(VersionQuery query, CancellationToken cancellationToken) =>
        inner.ListVersionsAsync(query, cancellationToken);

    public Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    ) => inner.RestoreVersionsAsync(ids, cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<EntryMetadata> LocalizeRootAsync(EntryMetadata root, CancellationToken cancellationToken)
    {
        var map = Map;
        await map.LearnNumbersAsync([root], cancellationToken);
        return Localize(map, root, EntryKind.Directory, []).With(Substitute.AttributeName, null);
    }

    private EntryMetadata Localize(AccountMap map, EntryMetadata wanted, EntryKind kind, HashSet<SyncAccount> lacking)
    {
        if (map.HasAll(wanted))
            return AccountIds.Map(wanted, (isGroup, number) => map.ToLocal(isGroup, number)!.Value);
        foreach (var (isGroup, number) in description.CanSetOwner ? AccountIds.Of(wanted) : [])
        {
            if (map.ToLocal(isGroup, number) is null && table.AccountOf(isGroup, number) is var one && lacking.Add(one))
                onMissing(one);
        }

        return Substitute.For(wanted, kind, description.CanSetOwner, map.ToLocal, table);
    }

    private async Task<IReadOnlyList<SyncEntry>> ShowAsync(IReadOnlyList<SyncEntry> entries, CancellationToken stop)
    {
        var (map, substitutes) = (Map, entries.Select(entry => Substitute.In(entry.Metadata)).ToList());
        var given = substitutes.OfType<Substitute>().Select(substitute => substitute.Given);
        await map.LearnIdsAsync(entries.Select(entry => entry.Metadata).Concat(given), stop);
        Func<bool, uint, uint> toSession = map.ToSession;
        return [.. entries.Zip(substitutes, Show)];

        SyncEntry Show(SyncEntry entry, Substitute? substitute)
        {
            var metadata = substitute?.Restore(entry.Metadata, toSession, table)
                ?? AccountIds.Map(entry.Metadata, toSession);
            return ReferenceEquals(metadata, entry.Metadata) ? entry : entry with { Metadata = metadata };
        }
    }
}
