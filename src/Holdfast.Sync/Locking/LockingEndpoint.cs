using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Runs the lock exchange for as long as a session has the endpoint open.</summary>
/// <remarks>
/// An exchange starts only after the endpoint has accepted the session's epoch, and is never restarted by itself. A
/// stale coordinator therefore cannot displace its successor.
/// </remarks>
/// <param name="serve">Runs the exchange, and returns whether its end is a reason to reconnect.</param>
internal sealed class LockingEndpoint(string name, ISyncEndpoint inner, Func<CancellationToken, Task<bool>> serve)
    : ISyncEndpoint
{
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _interrupted = new();
    private Task _serving = Task.CompletedTask;
    private int _disposed;

    public async Task<ReplicaInfo> OpenAsync(OpenRequest request, CancellationToken cancellationToken)
    {
        var replica = await inner.OpenAsync(request, cancellationToken);
        if (!request.DryRun)
            _serving = ServeAsync();
        return replica;
    }

    public async Task<IndexState> WaitForChangesAsync(long sequence, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _interrupted.Token);
        try
        {
            either.Token.ThrowIfCancellationRequested();
            return await inner.WaitForChangesAsync(sequence, either.Token);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw LockErrors.Interrupted(name);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
            return;
        await _stop.CancelAsync();
        await inner.DisposeAsync();
        await _serving;
        _stop.Dispose();
        _interrupted.Dispose();
    }

    public Task<EndpointDescription> DescribeAsync(CancellationToken cancellationToken) =>
        inner.DescribeAsync(cancellationToken);

    public Task<IndexState> RefreshAsync(IReadOnlyList<SyncPath>? paths, CancellationToken cancellationToken) =>
        inner.RefreshAsync(paths, cancellationToken);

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

    public Task<IReadOnlyList<OperationResult>> ApplyAsync(
        IReadOnlyList<SyncOperation> operations,
        IAsyncEnumerable<ContentBlock>? content,
        CancellationToken cancellationToken
    ) => inner.ApplyAsync(operations, content, cancellationToken);

    public Task<ReadOnlyMemory<byte>> ReadCursorAsync(string peer, CancellationToken cancellationToken) =>
        inner.ReadCursorAsync(peer, cancellationToken);

    public Task WriteCursorAsync(string peer, ReadOnlyMemory<byte> cursor, CancellationToken cancellationToken) =>
        inner.WriteCursorAsync(peer, cursor, cancellationToken);

    public Task<IReadOnlyList<SyncAccount>> FindAccountsAsync(
        IReadOnlyList<SyncAccount> questions,
        CancellationToken cancellationToken
    ) => inner.FindAccountsAsync(questions, cancellationToken);

    public Task RestrictRootAsync(EntryMetadata access, CancellationToken cancellationToken) =>
        inner.RestrictRootAsync(access, cancellationToken);

    public Task ResetIndexAsync(CancellationToken cancellationToken) => inner.ResetIndexAsync(cancellationToken);

    public IAsyncEnumerable<VersionPage> ListVersionsAsync(VersionQuery query, CancellationToken cancellationToken) =>
        inner.ListVersionsAsync(query, cancellationToken);

    public Task<IReadOnlyList<OperationResult>> RestoreVersionsAsync(
        IReadOnlyList<string> ids,
        CancellationToken cancellationToken
    ) => inner.RestoreVersionsAsync(ids, cancellationToken);

    private async Task ServeAsync()
    {
        if (await serve(_stop.Token) && !_stop.IsCancellationRequested)
            await _interrupted.CancelAsync();
    }
}
