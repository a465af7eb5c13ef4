using System.Data;
using Holdfast.Cluster.Replication;
using Npgsql;
using Npgsql.Replication;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The agent's session on the server's Unix socket. It connects when needed.</summary>
internal sealed class LocalConnection(LocalSessions sessions, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(5);

    private NpgsqlConnection? _session;
    private PhysicalReplicationConnection? _replication;
    private Task _probe = Task.CompletedTask;
    private long _probed = time.GetTimestamp();
    private volatile string? _fault;

    public bool IsOpen => _session is { State: ConnectionState.Open };

    /// <summary>Whether the server cannot use its own files: an I/O error (class 58) or corruption (class XX).</summary>
    public static bool IsServerFault(Exception failure) =>
        failure is PostgresException { SqlState: ['5', '8', ..] or ['X', 'X', ..] };

    public static async Task<List<T>> ReadAsync<T>(
        NpgsqlConnection session,
        string sql,
        object[] arguments,
        Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken
    )
    {
        await using var command = new NpgsqlCommand(sql, session);
        foreach (var argument in arguments)
            command.Parameters.Add(new() { Value = argument });
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        List<T> rows = [];
        while (await reader.ReadAsync(cancellationToken))
            rows.Add(read(reader));
        return rows;
    }

    /// <summary>Runs a statement that may be repeated, with the arguments <c>$1</c>, <c>$2</c> and so on.</summary>
    /// <exception cref="NpgsqlException">The server refused it or cannot be reached.</exception>
    public async Task<List<T>> QueryAsync<T>(
        string sql,
        object[] arguments,
        Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken
    )
    {
        if (_session is { State: ConnectionState.Open } && sessions.Database == LocalSessions.Home)
        {
            try
            {
                return await RunAsync(_session);
            }
            catch (NpgsqlException) when (_session.State != ConnectionState.Open)
            {
                // The session was ended, which says nothing about the server.
            }
        }

        await CloseAsync();
        var opened = await sessions.OpenAsync(mayEvict: true, cancellationToken);
        if (opened.Database == LocalSessions.Home)
            return await RunAsync(_session = opened);

        // A session that stays in a template would keep CREATE DATABASE from copying it.
        await using (opened)
            return await RunAsync(opened);

        Task<List<T>> RunAsync(NpgsqlConnection session) => ReadAsync(session, sql, arguments, read, cancellationToken);
    }

    public async Task<T> ScalarAsync<T>(string sql, object[] arguments, CancellationToken cancellationToken) =>
        (await QueryAsync(sql, arguments, row => row.GetFieldValue<T>(0), cancellationToken))[0];

    public Task ExecuteAsync(string sql, object[] arguments, CancellationToken cancellationToken) =>
        QueryAsync(sql, arguments, _ => 0, cancellationToken);

    /// <summary>
    /// Why the last attempt to open a new session failed, if it got no answer or a server fault. The open session goes on
    /// working under a hung postmaster. Starts the next attempt when that is due.
    /// </summary>
    public string? Probe()
    {
        if (_probe.IsCompleted && (_fault is not null || time.GetElapsedTime(_probed) >= ProbeInterval))
            (_probed, _probe) = (time.GetTimestamp(), ProbeAsync());
        return _fault;

        async Task ProbeAsync()
        {
            try
            {
                await using var session = await sessions.OpenAsync(mayEvict: false, CancellationToken.None);
                _fault = null;
            }
            catch (Exception failure) when (failure is NpgsqlException or TimeoutException)
            {
                // Any other refusal, such as "too many clients", comes from a working server.
                _fault =
                    IsServerFault(failure) ? failure.Message
                    : (failure.InnerException ?? failure) is TimeoutException ? "it does not answer"
                    : null;
            }
        }
    }

    /// <summary>Runs a checkpoint in a session of its own, without a time limit.</summary>
    public async Task CheckpointAsync(CancellationToken cancellationToken)
    {
        await using var session = await sessions.OpenAsync(mayEvict: true, cancellationToken);
        await using var command = new NpgsqlCommand("CHECKPOINT", session) { CommandTimeout = 0 };
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>A standby's timeline and flushed position, which no SQL function returns as a pair.</summary>
    public async Task<WalPosition> IdentifyAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_replication is null)
            {
                var opened = new PhysicalReplicationConnection(sessions.ConnectionString(LocalSessions.Home));
                await opened.Open(cancellationToken);
                _replication = opened;
            }

            var identity = await _replication.IdentifySystem(cancellationToken);
            return new((int)identity.Timeline, (long)(ulong)identity.XLogPos);
        }
        catch
        {
            await CloseReplicationAsync();
            throw;
        }
    }

    public async Task CloseReplicationAsync()
    {
        if (Interlocked.Exchange(ref _replication, null) is { } replication)
            await replication.DisposeAsync();
    }

    public async Task CloseAsync()
    {
        await CloseReplicationAsync();
        if (Interlocked.Exchange(ref _session, null) is { } session)
            await session.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        await sessions.DisposeAsync();
    }
}
