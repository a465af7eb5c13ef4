using Holdfast.Agent.Local;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Postgres.Server;

// The start and the end of the postmaster.
public sealed partial class PostgresServer
{
    private const int FastShutdown = 2; // SIGINT
    private const int ImmediateShutdown = 3; // SIGQUIT

    private static readonly TimeSpan ShutdownPoll = TimeSpan.FromMilliseconds(250);

    /// <summary>How long logical clients may hold up a shutdown's checkpoint, and standbys and the archiver its end.</summary>
    private static readonly TimeSpan ShutdownLinger = TimeSpan.FromSeconds(1);

    private Task _probe = Task.CompletedTask;
    private FullDiskCheck? _space;

    public bool IsStuck { get; private set; }

    public bool IsDiskFull => (_space ??= new(_options.DataDirectory)).Poll();

    public async Task StartAsync(ServerConfiguration configuration, CancellationToken cancellationToken)
    {
        if (!await IsRunningAsync(cancellationToken))
            await LaunchAsync(configuration, isStandby: true, cancellationToken);
    }

    public async Task<WalPosition?> ReadShutdownAsync(CancellationToken cancellationToken) =>
        (_control = await ReadControlAsync(cancellationToken)).IsShutDown ? _control.Checkpoint : null;

    public async Task ResumeAsync(
        ServerConfiguration configuration,
        WalPosition shutdown,
        string unit,
        Warrant warrant,
        string tag,
        CancellationToken cancellationToken
    )
    {
        if (await ReadShutdownAsync(cancellationToken) != shutdown)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.resume-failed",
                $"The data directory on {_options.Node} no longer ends at its shutdown record at {shutdown}."
            );
        }

        await _unit.RunAsync(
            _unit.Request("true") with
            {
                Unit = unit,
                Warrant = warrant,
                Tag = tag,
            },
            cancellationToken
        );
        await LaunchAsync(configuration, isStandby: false, cancellationToken);
    }

    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken)
    {
        var held = await _unit.FindAsync(cancellationToken);
        IsStuck = held is { IsKilled: true };
        return held?.ProcessId > 0;
    }

    public async Task<string?> ProbeDiskAsync(CancellationToken cancellationToken)
    {
        var request = _unit.Request(Script(ServerScripts.ProbeDisk)) with { Timeout = ServerUnit.StepLimit };
        var probe = _unit.RunAsync(request, cancellationToken);
        _probe = probe;
        return await probe is { ExitCode: not 0 } failed ? ResourceFailure.LastLine(failed.Output) : null;
    }

    public async Task<WalPosition?> StopAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A probe that reached the leash after the stop would leave a new unit behind.
        await Task.WhenAny(_probe, Task.Delay(ShutdownPoll, _options.Time, cancellationToken));
        var postmaster = (await _unit.FindAsync(cancellationToken))?.ProcessId ?? 0;
        var senders = await LogicalSenders.FindAsync(_connection, postmaster, _options.Time, cancellationToken);
        await _connection.CloseAsync();
        _isStarting &= postmaster == 0;
        var stop = _unit.StopAsync(FastShutdown, timeout, cancellationToken);
        try
        {
            if (postmaster > 0 && _inspected?.Bin is { } bin)
                return await WatchShutdownAsync(stop, bin, senders, cancellationToken);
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

    public async Task KillAsync(CancellationToken cancellationToken)
    {
        (_control, _isStarting) = (null, false);
        await _unit.KillAsync(cancellationToken);
        await _connection.CloseAsync();
        _files.RemoveSecrets();
    }

    private async Task LaunchAsync(
        ServerConfiguration configuration,
        bool isStandby,
        CancellationToken cancellationToken
    )
    {
        var (bin, copy) = await ReadyAsync(cancellationToken);
        await _unit.StopAsync(0, TimeSpan.Zero, cancellationToken);
        _files.Prepare();
        if (_isStarting)
            _parameters.StartFailed(LastError());
        _parameters.BeforeStart(configuration.Tag);
        var parameters = await AcceptParametersAsync(configuration, [], cancellationToken);

        // After a stop the control data is known already, which shortens a switchover.
        var control = Interlocked.Exchange(ref _control, null) ?? await ReadControlAsync(cancellationToken);
        _configurator.WriteForStart(configuration, parameters, control.Limits, isStandby);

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
                isStandby ? "standby" : "primary",
                "-D",
                _options.DataDirectory,
                .. _settings.CommandLine(configuration),
            ],
        };
        await _options
            .Leash.StartAsync(request, cancellationToken)
            .AsEffectOf("start-failed", $"{_options.Unit} could not be started");
        _isStarting = true;
    }

    private async Task<ControlData> ReadControlAsync(CancellationToken cancellationToken)
    {
        var (bin, _) = await ReadyAsync(cancellationToken);
        try
        {
            return await _unit.ReadControlAsync(bin, cancellationToken);
        }
        finally
        {
            // On a disk that hangs, the reader cannot be ended, and the caller has given up.
            await _unit.EndControlAsync().WaitAsync(cancellationToken);
        }
    }

    private async Task<WalPosition?> WatchShutdownAsync(
        Task stop,
        string bin,
        LogicalSenders senders,
        CancellationToken cancellationToken
    )
    {
        var begun = _options.Time.GetTimestamp();
        HashSet<string> disconnected = [];
        while (!stop.IsCompleted)
        {
            // The first reading also creates the control unit while the server is still busy.
            var control = await _unit.ReadControlAsync(bin, cancellationToken);
            var isDone = control.IsShutDown || control.IsShutDownInRecovery;
            var isLate = !isDone && _options.Time.GetElapsedTime(begun) >= ShutdownLinger;
            foreach (var slot in isLate ? senders.End().Where(disconnected.Add) : [])
            {
                _options.AddEvent(
                    "database.client-disconnected",
                    $"The client of the logical slot {slot} held up the shutdown on {_options.Node}, and was disconnected."
                );
            }

            var pause = Task.Delay(isDone ? ShutdownLinger : ShutdownPoll, _options.Time, cancellationToken);
            await await Task.WhenAny(stop, pause);
            if (isDone && !stop.IsCompleted)
                await _unit.StopAsync(ImmediateShutdown, ShutdownLinger, cancellationToken);
        }

        await stop;
        _control = await _unit.ReadControlAsync(bin, cancellationToken);
        return _control.IsShutDown ? _control.Checkpoint : null;
    }
}
