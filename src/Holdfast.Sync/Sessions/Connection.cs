using Holdfast.Sync.Accounts;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>One connection to an endpoint, shared by its links. It opens when the first link asks for it.</summary>
internal sealed class Connection(
    SessionContext context,
    EndpointSlot slot,
    MappedEndpoint endpoint,
    EndpointDescription description,
    CancellationToken sessionToken
) : IDisposable
{
    private readonly CancellationTokenSource _lost = CancellationTokenSource.CreateLinkedTokenSource(sessionToken);
    private readonly Lock _gate = new();
    private volatile OpenRequest? _request;
    private volatile ReplicaInfo? _info;
    private volatile bool _isScanned;
    private IndexState _state;
    private volatile Exception? _failure;
    private volatile bool _isDropped;
    private int _users;

    public EndpointSlot Slot => slot;

    public string Name => slot.Name;

    public MappedEndpoint Endpoint => endpoint;

    public EndpointDescription Description => description;

    /// <summary>Gets or sets the root's access in the session's numbers; null if the root was missing.</summary>
    public EntryMetadata? Root { get; set; }

    public ReplicaInfo Info => _info ?? throw new InvalidOperationException("The connection is not open.");

    public bool IsScanned => _isScanned;

    /// <summary>Gets where its <see cref="OneWayHistory"/> ends, once it is scanned.</summary>
    public long OneWayEnd { get; private set; }

    public bool IsDropped => _isDropped;

    /// <summary>Gets why it was dropped. A call that hangs can keep it from ending for long after that.</summary>
    public HoldfastException? Failure => _failure as HoldfastException;

    /// <summary>Gets a token that is cancelled when the connection ends. Valid while it is acquired.</summary>
    public CancellationToken Lost => _lost.Token;

    public IndexState State
    {
        get
        {
            lock (_gate)
                return _state;
        }
    }

    /// <summary>Opens, scans and follows the endpoint. Returns when the connection has ended and nobody uses it.</summary>
    /// <returns>The failure, or null if it was dropped in order to reconnect.</returns>
    public async Task<Exception?> RunAsync()
    {
        try
        {
            await context.Changed.WaitUntilAsync(() => _request is not null, Lost);
            _info = await endpoint.OpenAsync(_request!, Lost);
            if (_info.Warning is { } warning)
                context.Log.Warn(Name, SyncPath.Root, warning);
            context.Changed.Set();
            Update(await endpoint.RefreshAsync(null, Lost));
            OneWayEnd = await OneWayHistory.UpdateAsync(context, endpoint, State.Sequence, Lost);
            _isScanned = true;
            context.Changed.Set();
            while (context.IsResident)
                Update(await endpoint.WaitForChangesAsync(State.Sequence, Lost));
            await context.Changed.WaitUntilAsync(() => false, Lost);
        }
        catch (Exception exception)
        {
            Drop(exception);
        }

        await context.Changed.WaitUntilAsync(() => Volatile.Read(ref _users) == 0, CancellationToken.None);
        return _failure;
    }

    /// <summary>Keeps the endpoint from being disposed until <see cref="Release"/>.</summary>
    public bool TryAcquire()
    {
        lock (_gate)
        {
            if (!_isDropped)
                _users++;
            return !_isDropped;
        }
    }

    public void Release()
    {
        lock (_gate)
        {
            if (--_users > 0 || !_isDropped)
                return;
        }

        context.Changed.Set();
    }

    public void Drop(Exception? failure)
    {
        lock (_gate)
        {
            if (_isDropped)
                return;
            (_isDropped, _failure) = (true, failure);
        }

        _lost.Cancel();
    }

    public Task OpenAsync(OpenRequest request, CancellationToken cancellationToken)
    {
        _request ??= request;
        context.Changed.Set();
        return context.Changed.WaitUntilAsync(() => _info is not null, cancellationToken);
    }

    public async Task UpdateStateAsync(CancellationToken cancellationToken) =>
        Update(await endpoint.WaitForChangesAsync(-1, cancellationToken));

    public Task<List<SyncEntry>> LookupAsync(IEnumerable<SyncPath> paths, CancellationToken cancellationToken) =>
        ReadEntriesAsync(endpoint.LookupAsync, paths, cancellationToken);

    public Task<List<SyncEntry>> HashAsync(IEnumerable<SyncPath> paths, CancellationToken cancellationToken) =>
        ReadEntriesAsync(endpoint.HashAsync, paths, cancellationToken);

    /// <summary>Makes one batched call, unless there is nothing to ask, and checks the length of the answer.</summary>
    public async Task<IReadOnlyList<TResult>> CallAsync<TRequest, TResult>(
        Func<IReadOnlyList<TRequest>, CancellationToken, Task<IReadOnlyList<TResult>>> call,
        IReadOnlyList<TRequest> requests,
        CancellationToken cancellationToken
    )
    {
        var results = requests.Count == 0 ? [] : await call(requests, cancellationToken);
        return results.Count == requests.Count
            ? results
            : throw SyncErrors.InvalidData($"{Name} gave {results.Count} answers to {requests.Count} requests");
    }

    public void Dispose() => _lost.Dispose();

    private async Task<List<SyncEntry>> ReadEntriesAsync(
        Func<IReadOnlyList<SyncPath>, CancellationToken, Task<IReadOnlyList<SyncEntry>>> call,
        IEnumerable<SyncPath> paths,
        CancellationToken cancellationToken
    )
    {
        var entries = new List<SyncEntry>();
        foreach (var batch in paths.Chunk(ISyncEndpoint.MaxBatch))
        {
            var answer = await CallAsync(call, batch, cancellationToken);
            if (!answer.Select(entry => entry.Path).SequenceEqual(batch))
                throw SyncErrors.InvalidData($"{Name} answered for other paths than it was asked for");
            entries.AddRange(answer);
        }

        return entries;
    }

    private void Update(IndexState state)
    {
        lock (_gate)
        {
            if (state.Sequence < _state.Sequence || state == _state)
                return;
            _state = state;
        }

        context.Changed.Set();
    }
}
