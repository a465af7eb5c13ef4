using Holdfast.Sync.Model;

namespace Holdfast.Sync.Tests.Support;

/// <summary>Lets a test act at an exact moment of a session.</summary>
internal sealed class InterceptedEndpoint(ISyncEndpoint inner) : ISyncEndpoint
{
    /// <summary>Gets what runs after the index has been opened and before a scan of the whole tree.</summary>
    public Action? BeforeScan { get; init; }

    /// <summary>Gets what runs after the plan has been made and before a batch is applied.</summary>
    public Action<IReadOnlyList<SyncOperation>>? BeforeApply { get; init; }

    /// <summary>Gets what answers a batch in place of the endpoint, unless it returns null.</summary>
    public Func<IReadOnlyList<OperationResult>?>? Answer { get; init; }

    /// <summary>Gets the users of the endpoint's machine, each with a group of the same name and ID.</summary>
    public IReadOnlyDictionary<string, uint>? Accounts { get; init; }

    public Func<EndpointDescription, EndpointDescription> Describe { get; init; } = description => description;

    public Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken)
    {
        if (paths is null)
            BeforeScan?.Invoke();
        return inner.RefreshAsync(paths, cancellationToken);
    }

    public Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    )
    {
        BeforeApply?.Invoke(operations);
        return Answer?.Invoke() is { } results
            ? Task.FromResult(results)
            : inner.ApplyAsync(operations, content, cancellationToken);
    }

    public async Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        Describe(await inner.DescribeAsync(cancellationToken));

    public Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken) =>
        inner.OpenAsync(request, cancellationToken);

    public Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken) =>
        inner.WaitForChangesAsync(sequence, cancellationToken);

    public IAsyncEnumerable<IReadOnlyList<SyncEntry>> ReadChangesAsync(
        long sequence,
        CancellationToken cancellationToken
    ) => inner.ReadChangesAsync(sequence, cancellationToken);

    public Task<IReadOnlyList<SyncEntry>> LookupAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => inner.LookupAsync(paths, cancellationToken);

    public Task<IReadOnlyList<SyncEntry>> HashAsync(
        IReadOnlyList<SyncPath> paths,
        CancellationToken cancellationToken
    ) => inner.HashAsync(paths, cancellationToken);

    public Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        IReadOnlyList<FileQuery> queries,
        CancellationToken cancellationToken
    ) => inner.FindAsync(queries, cancellationToken);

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

    public Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) =>
        Accounts is null
            ? inner.FindAccountsAsync(questions, cancellationToken)
            : Task.FromResult<IReadOnlyList<SyncAccount>>([.. questions.Select(Find)]);

    public Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        inner.RestrictRootAsync(access, cancellationToken);

    public Task ResetIndexAsync(CancellationToken cancellationToken) => inner.ResetIndexAsync(cancellationToken);

    public IAsyncEnumerable<VersionPage> ListVersionsAsync(VersionQuery query, CancellationToken cancellationToken) =>
        inner.ListVersionsAsync(query, cancellationToken);

    public Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    ) => inner.RestoreVersionsAsync(ids, cancellationToken);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private SyncAccount Find(SyncAccount asked) =>
        asked.Name is { } name
            ? asked with
            {
                Id = Accounts!.TryGetValue(name, out var id) ? id : null,
            }
            : asked with
            {
                Name = Accounts!.FirstOrDefault(account => account.Value == asked.Id).Key,
            };
}
