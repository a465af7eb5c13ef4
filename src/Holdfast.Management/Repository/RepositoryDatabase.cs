using Holdfast.Management.Repository.Tables;
using System.Data.Common;
using Dapper;
using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Repository;

/// <summary>
/// The database of history, as one owner of the management role uses it. It may be away at any time: then everything that asks it is refused with
/// <c>repository.down</c> at once, and <see cref="KeepAsync"/> comes back to it. What was written at a newer epoch refuses this one with <c>repository.fenced</c>.
/// </summary>
public sealed partial class RepositoryDatabase : IAsyncDisposable
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(10);
    private readonly Epoch _epoch;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private ISqlDialect _dialect;
    private TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously); // Completes when the database goes down or is replaced.
    private RepositoryState _state;
    private long _version;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    static RepositoryDatabase()
    {
        DefaultTypeMap.MatchNamesWithUnderscores = true;
        TextHandler.Register();
    }

    /// <param name="epoch">The epoch of the management role at which this process serves.</param>
    /// <exception cref="HoldfastException">Codes <c>repository.options-invalid</c>, <c>store.address-invalid</c>.</exception>
    public RepositoryDatabase(RepositoryOptions options, Epoch epoch, TimeProvider time, ILogger<RepositoryDatabase> logger)
        : this(options.Dialect(), options, epoch, time, logger)
    {
    }

    internal RepositoryDatabase(ISqlDialect dialect, RepositoryOptions options, Epoch epoch, TimeProvider time, ILogger logger)
    {
        (_dialect, Options, _epoch, _time, _logger) = (dialect, options, epoch, time, logger);
        _state = new RepositoryState(false, "The database is not connected yet.", time.GetUtcNow(), dialect.Kind);
        (Operations, Events, Audit, Placements, Alerts) = (new(this), new(this), new(this), new(this), new(this));
        (Snapshots, Vaults, Machines, Samples, Idempotency) = (new(this), new(this), new(this), new(this, time), new(this, time));
        Screenshots = new(this);
    }

    /// <summary>Gets runs of jobs.</summary>
    public OperationsTable Operations { get; }

    /// <summary>Gets events.</summary>
    public EventsTable Events { get; }

    /// <summary>Gets changes that people made.</summary>
    public AuditTable Audit { get; }

    /// <summary>Gets the owners of roles.</summary>
    public PlacementsTable Placements { get; }

    /// <summary>Gets alerts.</summary>
    public AlertsTable Alerts { get; }

    /// <summary>Gets the catalogue of snapshots.</summary>
    public SnapshotsTable Snapshots { get; }

    /// <summary>Gets the screenshots of boot verifications.</summary>
    public ScreenshotsTable Screenshots { get; }

    /// <summary>Gets the vaults that were seen.</summary>
    public VaultsTable Vaults { get; }

    /// <summary>Gets what machines told last of what they have.</summary>
    public MachinesTable Machines { get; }

    /// <summary>Gets what charts are drawn of.</summary>
    public SamplesTable Samples { get; }

    /// <summary>Gets the answers to requests with an idempotency key.</summary>
    public IdempotencyTable Idempotency { get; }

    /// <summary>Gets a number that grows with every write, except one of chart samples alone.</summary>
    internal long Version => Volatile.Read(ref _version);

    /// <summary>Gets how it is used.</summary>
    public RepositoryOptions Options { get; private set; }

    /// <summary>Gets what tells this database from one that was made in its place, whose ids count anew: when its tables were made. Null before it was opened.</summary>
    internal long? Identity { get; private set; }

    /// <summary>Gets the clock.</summary>
    internal TimeProvider Time => _time;

    /// <summary>Gets whether it answers.</summary>
    public RepositoryState State
    {
        get
        {
            lock (_gate) return _state;
        }
    }

    /// <summary>Waits until <see cref="State"/> is another than the one given.</summary>
    public Task WaitForChangeAsync(RepositoryState seen, CancellationToken cancellationToken)
    {
        lock (_gate) return ReferenceEquals(_state, seen) ? _changed.Task.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Opens the database, looks after it, and comes back to it whenever it was away; until cancelled.</summary>
    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        var pause = FirstPause;
        try
        {
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var (seen, lost) = (State, Volatile.Read(ref _lost).Task);
                try
                {
                    if (seen.IsUp) await LookAsync(cancellationToken);
                    else await OpenAsync(cancellationToken);
                    pause = FirstPause;
                }
                catch (HoldfastException)
                {
                    // The state says why.
                }

                seen = State;
                using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                var rest = Task.Delay(seen.IsUp ? LookInterval : pause, _time, over.Token);
                await Task.WhenAny(rest, lost); // What somebody else finds down, or replaces, is opened again at once.
                await over.CancelAsync();
                if (lost.IsCompleted) pause = FirstPause;
                else if (!seen.IsUp) pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
        }
    }

    /// <summary>Opens it once: brings its schema up to date and takes the fence.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>, <c>repository.too-new</c>, <c>repository.fenced</c>.</exception>
    public Task OpenAsync(CancellationToken cancellationToken) => GuardAsync(requireUp: false, async dialect =>
    {
        long identity;
        await using (var connection = await dialect.OpenAsync(cancellationToken))
        {
            await using var transaction = await dialect.BeginWriteAsync(connection, cancellationToken);
            await Schema.BringUpAsync(dialect, transaction, () => TakeFenceAsync(transaction), _time.GetUtcNow(), cancellationToken);
            identity = await connection.ExecuteScalarAsync<long>("SELECT at FROM schema_version WHERE version = 1", transaction: transaction);
            await dialect.CommitAsync(transaction);
        }

        Become(dialect, null, identity);
        return true;
    }, cancellationToken);

    /// <summary>Replaces the database or its address. Requests in progress fail with <c>repository.down</c>, and <see cref="KeepAsync"/> opens the new one.</summary>
    public async Task UseAsync(RepositoryOptions options)
    {
        var (next, previous) = (options.Dialect(), _dialect);
        lock (_gate)
        {
            (_dialect, Options) = (next, options);
            SetState(new(false, "The database is not connected yet.", _state.IsUp ? _time.GetUtcNow() : _state.Since, next.Kind), isLost: true);
        }

        await previous.DisposeAsync();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _dialect.DisposeAsync();

    /// <summary>Reads.</summary>
    internal Task<T> ReadAsync<T>(Func<DbConnection, Task<T>> act, CancellationToken cancellationToken) => GuardAsync(requireUp: true, async dialect =>
    {
        await using var connection = await dialect.OpenAsync(cancellationToken);
        return await act(connection);
    }, cancellationToken);

    /// <summary>
    /// Writes, all or nothing. The fence comes first: it refuses whoever is older, and makes writers take turns, so that the keys of rows grow in the order in which
    /// they become visible.
    /// </summary>
    internal Task<T> WriteAsync<T>(
        Func<DbTransaction, Task<T>> act, CancellationToken cancellationToken) =>
        WriteAsync(act, isVersioned: true, cancellationToken);

    /// <param name="isVersioned">Whether <see cref="Version"/> grows.</param>
    internal Task<T> WriteAsync<T>(
        Func<DbTransaction, Task<T>> act, bool isVersioned, CancellationToken cancellationToken) =>
        GuardAsync(requireUp: true, async dialect =>
    {
        await using var connection = await dialect.OpenAsync(cancellationToken);
        await using var transaction = await dialect.BeginWriteAsync(connection, cancellationToken);
        await TakeFenceAsync(transaction);
        var result = await act(transaction);
        await dialect.CommitAsync(transaction);
        if (isVersioned) Interlocked.Increment(ref _version);
        return result;
    }, cancellationToken);

    private async Task TakeFenceAsync(DbTransaction transaction)
    {
        var taken = await transaction.Connection!.ExecuteAsync(
            "UPDATE fence SET generation = @generation, number = @number WHERE one = 1 AND (generation < @generation OR (generation = @generation AND number <= @number))",
            new { generation = (long)_epoch.Generation, number = _epoch.Number }, transaction);
        if (taken == 0)
            throw new HoldfastException(ErrorKind.Conflict, "repository.fenced", $"The history was written at an epoch newer than {_epoch}: the management service has failed over.", "Retry on the owner shown by 'holdfast role show management'.");
    }

    private Task<long> LookAsync(CancellationToken cancellationToken) => GuardAsync(requireUp: true, dialect =>
    {
        return CountAsync().WaitAsync(LookLimit, TimeProvider.System, cancellationToken);

        async Task<long> CountAsync()
        {
            await using var connection = await dialect.OpenAsync(cancellationToken);
            return await connection.ExecuteScalarAsync<long>("SELECT count(*) FROM fence");
        }
    }, cancellationToken);

    private async Task<T> GuardAsync<T>(bool requireUp, Func<ISqlDialect, Task<T>> act, CancellationToken cancellationToken)
    {
        ISqlDialect dialect;
        Task lost;
        lock (_gate) (dialect, lost) = !requireUp || _state.IsUp ? (_dialect, _lost.Task) : throw Down(null);
        try
        {
            // A connection to a server without power stays silent. Nobody waits for it once the outage is known.
            var work = act(dialect);
            if (await Task.WhenAny(work, lost) == work) return await work;
        }
        catch (HoldfastException refused) when (refused.Code.StartsWith("repository.", StringComparison.Ordinal) || refused.Code == "store.sqlite-missing")
        {
            if (refused.Code is "repository.fenced" or "repository.too-new" or "store.sqlite-missing") Become(dialect, refused.Message);
            throw;
        }
        catch (Exception exception) when (dialect.IsOutage(exception) || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested) || (exception is ObjectDisposedException && lost.IsCompleted))
        {
            Become(dialect, $"The database {dialect.Spoken} is unavailable: {exception.Message.TrimEnd('.')}.");
            throw Down(exception);
        }

        throw Down(null);
    }

    private HoldfastException Down(Exception? exception) =>
        new(ErrorKind.Unavailable, "repository.down", State.Reason ?? "The database has just reconnected.", "Jobs and roles are not affected. Their history is collected when the database is available again.", exception);

    private void Become(ISqlDialect dialect, string? reason, long? identity = null)
    {
        lock (_gate)
        {
            if (dialect != _dialect) return;
            Identity = identity ?? Identity;
            if (_state.IsUp == reason is null && _state.Reason == reason) return;
            SetState(new(reason is null, reason, _state.IsUp == reason is null ? _state.Since : _time.GetUtcNow(), dialect.Kind), isLost: _state.IsUp);
        }

        if (reason is null) Log.Up(_logger, dialect.Spoken);
        else Log.Down(_logger, reason);
    }

    private void SetState(RepositoryState state, bool isLost)
    {
        _state = state;
        Signal(ref _changed);
        if (isLost) Signal(ref _lost);

        static void Signal(ref TaskCompletionSource waiters) => Interlocked.Exchange(ref waiters, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    private static partial class Log // Event ids 6000-6099: the repository database.
    {
        [LoggerMessage(6000, LogLevel.Information, "Connected to the history database {Database}")]
        public static partial void Up(ILogger logger, string database);

        [LoggerMessage(6001, LogLevel.Warning, "{Reason} Retrying")]
        public static partial void Down(ILogger logger, string reason);
    }
}
