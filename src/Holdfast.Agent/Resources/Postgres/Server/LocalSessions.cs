using System.Collections.Concurrent;
using Holdfast.Linux.Processes;
using Npgsql;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Opens the agent's sessions, whatever users have set, dropped or occupied (ADR 106).</summary>
internal sealed class LocalSessions(PostgresServerOptions options, RuntimeFiles files, ServerUnit unit)
    : IAsyncDisposable
{
    public const string Home = "postgres";

    private const string Fallback = "template1";
    private const int TimeoutSeconds = 10;
    private const int MostEvictions = 3;

    private const string Evict = """
        SELECT format('%s on database %s', usename, datname) FROM (SELECT * FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND state = 'idle' AND application_name <> 'holdfast'
            ORDER BY state_change LIMIT 1) idlest
        WHERE pg_terminate_backend(pid)
        """;

    private static readonly TimeSpan FallbackTime = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, NpgsqlDataSource> _sources = [];
    private long _leftHomeAt;

    /// <summary>Gets or sets the server's major version, once it is known.</summary>
    public int? Major { get; set; }

    /// <summary>Gets the database in which sessions open now.</summary>
    public string Database =>
        Volatile.Read(ref _leftHomeAt) is not 0 and var left && options.Time.GetElapsedTime(left) < FallbackTime
            ? Fallback
            : Home;

    // A password must be set without waiting for a standby, which may need that password to connect.
    private string[] Settings =>
        [
            .. PostgresSessionSettings.ForSuperuser(Major),
            "plan_cache_mode=force_generic_plan",
            "synchronous_commit=local",
        ];

    /// <summary>Stays out of <see cref="Home"/> for a while, so that it can be dropped, renamed or copied.</summary>
    public void LeaveHome() => Volatile.Write(ref _leftHomeAt, options.Time.GetTimestamp());

    public string ConnectionString(string database) =>
        new NpgsqlConnectionStringBuilder
        {
            Host = files.SocketDirectory,
            Port = options.Port,
            Username = options.Credentials.Administrator,
            Database = database,
            ApplicationName = "holdfast",
            Pooling = false,
            SslMode = SslMode.Disable,
            GssEncryptionMode = GssEncryptionMode.Disable,
            Timeout = TimeoutSeconds,
            CommandTimeout = TimeoutSeconds,
            CancellationTimeout = -1,
            // Planning the keeper's queries takes longer than running them.
            MaxAutoPrepare = 32,
            AutoPrepareMinUsages = 2,
            Options = PostgresSessionSettings.ToOptions(Settings),
        }.ConnectionString;

    /// <summary>The <c>psql</c> command for a session in a WAL sender, which does not count against <c>max_connections</c>.</summary>
    public string[] Psql(string bin) =>
        [
            $"{bin}/psql",
            "-XAtqw",
            $"--host={files.SocketDirectory}",
            $"--port={options.Port}",
            $"--username={options.Credentials.Administrator}",
            $"--dbname=dbname={Database} replication=database {PostgresSessionSettings.ToConnectionString(Settings)}",
        ];

    /// <summary>Creates a data source for any database. The caller disposes it.</summary>
    public NpgsqlDataSource CreateSource(string database) => Build(ConnectionString(database));

    /// <param name="mayEvict">Whether to end an idle client session if superusers have taken the reserved connections.</param>
    public async Task<NpgsqlConnection> OpenAsync(bool mayEvict, CancellationToken cancellationToken)
    {
        for (var evictions = 0; ; )
        {
            var database = Database;
            try
            {
                return await _sources
                    .GetOrAdd(ConnectionString(database), Build)
                    .OpenConnectionAsync(cancellationToken);
            }
            catch (PostgresException refusal) when (database == Home && IsUnusable(refusal))
            {
                LeaveHome();
            }
            catch (PostgresException refusal)
                when (refusal.SqlState == PostgresErrorCodes.TooManyConnections
                    && mayEvict
                    && evictions++ < MostEvictions
                )
            {
                await EvictAsync(cancellationToken);
            }
            catch (NpgsqlException failure) when (failure.InnerException is TimeoutException)
            {
                LeaveHome(); // A DROP DATABASE may hold its lock.
                throw;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var source in _sources.Values)
            await source.DisposeAsync();
    }

    private static NpgsqlDataSource Build(string connectionString) =>
        new NpgsqlSlimDataSourceBuilder(connectionString)
            .EnableArrays()
            .ConfigureTypeLoading(types => types.EnableTypeLoading(false))
            .Build();

    private static bool IsUnusable(PostgresException refusal) =>
        refusal.SqlState
            is PostgresErrorCodes.InvalidCatalogName
                or PostgresErrorCodes.ObjectNotInPrerequisiteState
                or PostgresErrorCodes.InvalidParameterValue;

    private async Task EvictAsync(CancellationToken cancellationToken)
    {
        if (unit.Bin is not { } bin)
            return;
        var result = await unit.RunAsync(unit.Request([.. Psql(bin), "-c", Evict]), cancellationToken);
        if (result is { ExitCode: 0, Output.Length: > 0 })
        {
            options.AddEvent(
                "database.session-ended",
                $"All connections on {options.Node} were in use, including those reserved for superusers. Holdfast "
                    + $"ended an idle session of {result.Output.Trim()}. Let applications connect without superuser rights."
            );
        }
    }
}
