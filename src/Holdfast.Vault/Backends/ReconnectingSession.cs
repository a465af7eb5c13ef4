namespace Holdfast.Vault.Backends;

/// <summary>Shares one session among concurrent operations. It connects on first use and after a failure.</summary>
/// <param name="connect">Starts a session. It is told whether an earlier one has worked.</param>
/// <param name="connections">The limit on concurrent operations, or null for the default.</param>
internal sealed class ReconnectingSession<TSession>(
    Func<bool, CancellationToken, Task<TSession>> connect,
    int? connections
) : IAsyncDisposable
    where TSession : IProgramSession
{
    private const int DefaultConnections = 8;
    private const int DefaultWrites = 3;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _slots = new(connections ?? DefaultConnections);
    private readonly CancellationTokenSource _disposed = new();
    private Task<TSession>? _current;
    private bool _hasConnected;

    /// <summary>Gets <see cref="IVaultBackend.WritesAtOnce"/>. One would mark the vault as local.</summary>
    public int WritesAtOnce => Math.Max(2, connections ?? DefaultWrites);

    /// <summary>Runs an operation. Locks skip the queue: a late refresh looks like a dead owner.</summary>
    public async Task<T> UseAsync<T>(
        VaultFileKind kind,
        Func<TSession, Task<T>> operation,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (kind == VaultFileKind.Lock)
            return await operation(await Current().WaitAsync(cancellationToken));

        await _slots.WaitAsync(cancellationToken);
        try
        {
            return await operation(await Current().WaitAsync(cancellationToken));
        }
        finally
        {
            _slots.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        Task<TSession>? last;
        lock (_gate)
            (last, _current) = (_current, null);
        await CloseAsync(last);
    }

    private static async Task CloseAsync(Task<TSession>? session)
    {
        if (session is not null && (await Task.WhenAny(session)).IsCompletedSuccessfully)
            await (await session).DisposeAsync();
    }

    private Task<TSession> Current()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, this);
            if (_current is { IsCompleted: false } or { IsCompletedSuccessfully: true, Result.IsOpen: true })
                return _current;
            return _current = ReplaceAsync(_current);
        }
    }

    // The old program ends first, so that its cleanup of a failed upload cannot remove the file of a retry.
    private async Task<TSession> ReplaceAsync(Task<TSession>? old)
    {
        await CloseAsync(old);
        var session = await connect(_hasConnected, _disposed.Token);
        _hasConnected = true;
        return session;
    }
}
