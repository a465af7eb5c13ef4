using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;
using Npgsql;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <inheritdoc/>
public sealed partial class PostgresServer : IPostgresServer
{
    private static readonly TimeSpan PromotionPoll = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan ConflictPoll = TimeSpan.FromMilliseconds(50);

    private readonly PostgresServerOptions _options;
    private readonly RuntimeFiles _files;
    private readonly SavedState _saved;
    private readonly ServerSettings _settings;
    private readonly ServerUnit _unit;
    private readonly LocalSessions _sessions;
    private readonly LocalConnection _connection;
    private readonly ServerSampler _sampler;
    private readonly ServerConfigurator _configurator;
    private readonly ParameterCheck _parameters;
    private readonly AccountPasswords _passwords;
    private readonly HomeDatabase _home;
    private readonly LeftoverSlots _leftovers;
    private readonly CloneLoopGuard _clones = new();

    private ControlData? _control; // As the last stop left it.
    private bool _isStarting;
    private long _logOffset;
    private ServerCredentials? _written;

    public PostgresServer(PostgresServerOptions options)
    {
        _options = options;
        _files = new(options);
        _saved = new(options);
        _unit = new(options, _files);
        _sessions = new(options, _files, _unit);
        _settings = new(options, _files, _sessions);
        _connection = new(_sessions, options.Time);
        _sampler = new(_connection, _sessions, options.Credentials.ReplicationUser);
        _configurator = new(options, _files, _saved, _settings, _connection, new(ReadControlAsync, options.Time));
        _parameters = new(options, _files, _saved, _unit);
        _passwords = new(options, _connection);
        _home = new(options, _connection);
        _leftovers = new(options, _saved, _connection);
    }

    public string? Fault { get; private set; }

    public async Task RestorePasswordsAsync(Action<string> restored, CancellationToken cancellationToken)
    {
        await AskAsync("check or restore Holdfast's passwords", _passwords.RestoreAsync(restored, cancellationToken));
        await AskAsync("restore the database 'postgres'", _home.RestoreAsync(cancellationToken));
    }

    public Task EndSessionsAsync(string[] spared, CancellationToken cancellationToken) =>
        AskAsync("end the sessions of a revoked node", _passwords.EndSessionsAsync(spared, cancellationToken));

    public void UseCredentials(ServerCredentials credentials) => _options.Credentials = credentials;

    public async Task<(CatalogFindings Findings, int Databases)> SurveyAsync(CancellationToken cancellationToken)
    {
        var survey = new CatalogSurvey(_sessions);
        var findings = survey.RunAsync(cancellationToken);
        await AskAsync("list what its databases need", findings);
        return (await findings, survey.DatabaseCount);
    }

    public Task UnblockReplayAsync(CancellationToken cancellationToken) =>
        AskAsync(
            "end the queries that block replay",
            ReplayConflicts.EndAsync(_connection, _options, cancellationToken)
        );

    public Task DropLeftoverSlotsAsync(ServerSample sample, CancellationToken cancellationToken) =>
        AskAsync("drop a logical slot", _leftovers.DropAsync(sample, cancellationToken));

    public Task LogSnapshotAsync(CancellationToken cancellationToken) =>
        AskAsync(
            "log a snapshot",
            _connection.ExecuteAsync("SELECT pg_log_standby_snapshot()::text", [], cancellationToken)
        );

    public string LastError() => ServerLog.LastError(_options.LogFile, _logOffset);

    public async Task<IReadOnlyList<string>> ConfigureAsync(
        ServerConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
        if (_written != _options.Credentials)
            _files.Prepare();
        _written = _options.Credentials;
        List<string> problems = [];
        var parameters = await AcceptParametersAsync(configuration, problems, cancellationToken);
        await AskAsync(
            "be configured",
            _configurator.ApplyAsync(configuration, parameters, problems, cancellationToken)
        );
        _clones.Observe(configuration);
        _saved.Flush();
        if (_saved.Problem is { } unsaved)
            problems.Add(unsaved);
        return problems;
    }

    public async Task<ServerSample?> SampleAsync(CancellationToken cancellationToken)
    {
        Fault = _connection.Probe();
        if (Fault is not null)
            return null;

        try
        {
            var sample = await _sampler.SampleAsync(cancellationToken);
            if (_isStarting)
                _parameters.ConfirmStart();
            _isStarting = false;
            _clones.Observe(sample);
            _leftovers.Observe(sample);
            if (!sample.IsReplayPaused)
                return sample;

            // The control file has the primary's limits before replay pauses for them.
            var control = await ReadControlAsync(cancellationToken);
            return sample with
            {
                NeedsHigherLimits = control.Limits.Any(limit => limit.Value > sample.Limits[limit.Key]),
            };
        }
        catch (NpgsqlException failure)
            when (failure is not PostgresException answer || answer.SqlState.StartsWith("57", StringComparison.Ordinal))
        {
            return null; // Not listening, starting or stopping.
        }
        catch (PostgresException failure) when (LocalConnection.IsServerFault(failure))
        {
            Fault = failure.Message;
            return null;
        }
        catch (PostgresException failure)
        {
            throw QueryFailed("be queried", failure);
        }
    }

    public async Task<WalPosition> PromoteAsync(
        string unit,
        Warrant warrant,
        string tag,
        int timeline,
        CancellationToken cancellationToken
    )
    {
        var (bin, _) = await ReadyAsync(cancellationToken);
        var before = await SampleAsync(cancellationToken) ?? throw NotPromoted("it accepts no connections");
        if (before.Position.Timeline >= timeline && !before.IsPrimary)
            throw NotPromoted($"it is on timeline {before.Position.Timeline} already");
        string[] command = before.IsPrimary
            ? ["true"]
            :
            [
                .. Script(ServerScripts.Promote, timeline.ToString(CultureInfo.InvariantCulture)),
                .. _sessions.Psql(bin),
            ];
        var request = _unit.Request(command) with { Unit = unit, Warrant = warrant, Tag = tag };
        if (await _unit.RunAsync(request, cancellationToken) is { ExitCode: not 0 } failed)
            throw NotPromoted(ResourceFailure.LastLine(failed.Output));

        try
        {
            await AwaitEndOfRecoveryAsync(before.IsReplayBlocked, cancellationToken);
            const string Current = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)";
            var started = await _connection.ScalarAsync<string>(Current, [], cancellationToken);
            if (Convert.ToInt32(started, 16) is var actual && actual != timeline)
                throw NotPromoted($"it is a primary on timeline {actual}");
            var history = await _connection.ScalarAsync<string>(
                "SELECT pg_read_file($1)",
                [$"pg_wal/{started}.history"],
                cancellationToken
            );
            var fork = history.TrimEnd().Split('\n')[^1].Split('\t');
            return new(int.Parse(fork[0], CultureInfo.InvariantCulture), Lsn.Parse(fork[1]).ToInt64());
        }
        catch (NpgsqlException failure)
        {
            throw NotPromoted($"{failure.Message}; {LastError()}");
        }

        HoldfastException NotPromoted(string cause) =>
            new(
                ErrorKind.Conflict,
                "database.promotion-failed",
                $"PostgreSQL on {_options.Node} could not be promoted to timeline {timeline}: {cause}.",
                $"See {_options.LogFile}."
            );
    }

    public Task CheckpointAsync(CancellationToken cancellationToken) =>
        AskAsync("run a checkpoint", _connection.CheckpointAsync(cancellationToken));

    public Task SwitchWalAsync(CancellationToken cancellationToken)
    {
        // Without a new record the switch does nothing. This one needs no transaction, so it waits for no standby.
        const string Sql =
            "SELECT pg_logical_emit_message(false, 'holdfast', ''::text) IS NULL, pg_switch_wal() IS NULL";
        return AskAsync("switch to a new WAL segment", _connection.ExecuteAsync(Sql, [], cancellationToken));
    }

    public Task KeepSlotsAsync(IReadOnlyDictionary<NodeName, long?> members, CancellationToken cancellationToken) =>
        AskAsync("update its replication slots", ReplicationSlots.KeepAsync(_connection, members, cancellationToken));

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private async Task AwaitEndOfRecoveryAsync(bool isBlocked, CancellationToken cancellationToken)
    {
        var looked = _options.Time.GetTimestamp();
        while (await _connection.ScalarAsync<bool>("SELECT pg_is_in_recovery()", [], cancellationToken))
        {
            if (isBlocked || _options.Time.GetElapsedTime(looked) >= ConflictPoll)
            {
                await ReplayConflicts.EndAsync(_connection, _options, cancellationToken);
                (looked, isBlocked) = (_options.Time.GetTimestamp(), false);
            }

            await Task.Delay(PromotionPoll, _options.Time, cancellationToken);
        }
    }

    private Task<IReadOnlyDictionary<string, string>> AcceptParametersAsync(
        ServerConfiguration configuration,
        List<string> problems,
        CancellationToken cancellationToken
    ) =>
        _parameters.AcceptAsync(
            configuration.Parameters,
            async () => (await ReadyAsync(cancellationToken)).Bin,
            problems,
            cancellationToken
        );

    private string[] Script(string script, params string[] arguments) =>
        ["sh", "-c", script, "holdfast", _options.DataDirectory, .. arguments];

    private async Task AskAsync(string action, Task query)
    {
        try
        {
            await query;
        }
        catch (NpgsqlException failure)
        {
            throw QueryFailed(action, failure);
        }
    }

    private HoldfastException QueryFailed(string action, NpgsqlException failure) =>
        new(
            ErrorKind.Unavailable,
            "database.query-failed",
            $"PostgreSQL on {_options.Node} could not {action}: {failure.Message}",
            $"See {_options.LogFile}.",
            failure
        );
}
