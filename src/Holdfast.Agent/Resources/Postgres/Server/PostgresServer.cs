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
    private const int FastShutdown = 2; // SIGINT
    private const int ImmediateShutdown = 3; // SIGQUIT

    private static readonly TimeSpan PromotionPoll = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan ShutdownPoll = TimeSpan.FromMilliseconds(250);

    /// <summary>How long standbys and the archiver may hold up a shutdown after its checkpoint.</summary>
    private static readonly TimeSpan ShutdownLinger = TimeSpan.FromSeconds(1);

    private readonly PostgresServerOptions _options;
    private readonly RuntimeFiles _files;
    private readonly SavedState _saved;
    private readonly ServerSettings _settings;
    private readonly ServerUnit _unit;
    private readonly LocalConnection _connection;
    private readonly ServerSampler _sampler;
    private readonly ServerConfigurator _configurator;
    private readonly ParameterCheck _parameters;
    private readonly AccountPasswords _passwords;
    private readonly CloneLoopGuard _clones = new();

    private ControlData? _control; // As the last stop left it.
    private bool _isStarting;
    private long _logOffset;

    public PostgresServer(PostgresServerOptions options)
    {
        _options = options;
        _files = new(options);
        _saved = new(options);
        _settings = new(options, _files);
        _unit = new(options, _files);
        _connection = new(options, _files.SocketDirectory);
        _sampler = new(_connection, options.Credentials.ReplicationUser);
        _configurator = new(options, _files, _saved, _settings, _connection);
        _parameters = new(options, _files, _saved, _unit);
        _passwords = new(options.Credentials, _connection);
    }

    public string? Fault { get; private set; }

    public async Task StartAsync(ServerConfiguration configuration, CancellationToken cancellationToken)
    {
        var (bin, copy) = await ReadyAsync(cancellationToken);
        var held = await _unit.FindAsync(cancellationToken);
        if (held?.ProcessId > 0)
            return;
        if (held is not null)
            await _unit.StopAsync(0, TimeSpan.Zero, cancellationToken);

        _files.Prepare();
        if (_isStarting)
            _parameters.StartFailed(LastError());
        var parameters = await AcceptParametersAsync(configuration, [], cancellationToken);
        var control = await TakeControlAsync(bin, cancellationToken);
        _configurator.WriteForStart(configuration, parameters, control.Limits);

        _logOffset = File.Exists(_options.LogFile) ? new FileInfo(_options.LogFile).Length : 0;
        var request = new StartRequest
        {
            Unit = _options.Unit,
            Warrant = _options.Warrant,
            User = _options.User,
            LogFile = _options.LogFile,
            Tag = configuration.Tag,
            Command =
            [
                .. Script(ServerScripts.Start, copy, _files.SocketDirectory, _options.ClientSocketDirectory ?? ""),
                bin,
                control.IsShutDown ? "" : control.RedoLocation,
                $"{control.Checkpoint.Timeline}",
                "-D",
                _options.DataDirectory,
                .. _settings.Fixed.SelectMany(setting => new[] { "-c", $"{setting.Key}={setting.Value}" }),
            ],
        };
        await _options
            .Leash.StartAsync(request, cancellationToken)
            .AsEffectOf("start-failed", $"{_options.Unit} could not be started");
        _isStarting = true;
    }

    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken) =>
        (await _unit.FindAsync(cancellationToken))?.ProcessId > 0;

    public Task RestorePasswordsAsync(Action<string> restored, CancellationToken cancellationToken) =>
        AskAsync("check or restore Holdfast's passwords", _passwords.RestoreAsync(restored, cancellationToken));

    public string LastError() => ServerLog.LastError(_options.LogFile, _logOffset);

    public async Task<IReadOnlyList<string>> ConfigureAsync(
        ServerConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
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
            if (!sample.IsReplayPaused)
                return sample;

            // The control file has the primary's limits before replay pauses for them.
            var control = await ReadControlAsync((await ReadyAsync(cancellationToken)).Bin, cancellationToken);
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
                $"{bin}/psql",
                "-XAtqw",
                $"--host={_files.SocketDirectory}",
                $"--port={_options.Port}",
                $"--username={_options.Credentials.Administrator}",
                "--dbname=postgres",
            ];
        var request = _unit.Request(command) with { Unit = unit, Warrant = warrant, Tag = tag };
        if (await _unit.RunAsync(request, cancellationToken) is { ExitCode: not 0 } failed)
            throw NotPromoted(ResourceFailure.LastLine(failed.Output));

        try
        {
            while (await _connection.ScalarAsync<bool>("SELECT pg_is_in_recovery()", [], cancellationToken))
                await Task.Delay(PromotionPoll, _options.Time, cancellationToken);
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

    public async Task<WalPosition?> StopAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        await _connection.CloseAsync();
        var isRunning = await IsRunningAsync(cancellationToken);
        _isStarting &= !isRunning;
        var stop = _unit.StopAsync(FastShutdown, timeout, cancellationToken);
        try
        {
            if (isRunning && _inspected?.Bin is { } bin)
                return await WatchShutdownAsync(stop, bin, cancellationToken);
        }
        catch (Exception failure) when (failure is LeashRefusedException or HoldfastException)
        {
            // Without a lease or a readable control file the position is unknown. The stop itself still counts.
            _control = null;
        }
        finally
        {
            await stop;
            await _unit.EndControlAsync();
            _files.RemoveSecrets();
        }

        return null;
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    /// <summary>The control data for one start. After a stop it is known already, which shortens a switchover.</summary>
    private async Task<ControlData> TakeControlAsync(string bin, CancellationToken cancellationToken) =>
        Interlocked.Exchange(ref _control, null) ?? await ReadControlAsync(bin, cancellationToken);

    private async Task<ControlData> ReadControlAsync(string bin, CancellationToken cancellationToken)
    {
        try
        {
            return await _unit.ReadControlAsync(bin, cancellationToken);
        }
        finally
        {
            await _unit.EndControlAsync();
        }
    }

    private async Task<WalPosition?> WatchShutdownAsync(Task stop, string bin, CancellationToken cancellationToken)
    {
        while (!stop.IsCompleted)
        {
            // The first reading also creates the control unit while the server is still busy.
            var control = await _unit.ReadControlAsync(bin, cancellationToken);
            var isDone = control.IsShutDown || control.IsShutDownInRecovery;
            var pause = Task.Delay(isDone ? ShutdownLinger : ShutdownPoll, _options.Time, cancellationToken);
            await await Task.WhenAny(stop, pause);
            if (isDone && !stop.IsCompleted)
                await _unit.StopAsync(ImmediateShutdown, ShutdownLinger, cancellationToken);
        }

        await stop;
        _control = await _unit.ReadControlAsync(bin, cancellationToken);
        return _control.IsShutDown ? _control.Checkpoint : null;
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
