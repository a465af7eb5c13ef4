using System.Net.Sockets;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Volumes;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Volumes;

/// <summary>A shared volume's server in the volume's role, or its FUSE mount in an instance of that role.</summary>
internal sealed class VolumeResource(ResourceContext context, string tag) : IResource
{
    // I/O is paused while a server starts, so its marker is polled often and the leash only every twentieth time.
    private const int PollsPerExitCheck = 20;
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(5);

    // A hung server must be reported before the mounts conclude that they are cut off.
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    // Other nodes' changes wait for a mount that hangs. Checks are counted, because a suspension skips them.
    private const int MostChecksWithoutHeartbeat = 20;

    // These shorten the pause in a move. Peers are pinned, so the system's certificates need not be loaded.
    private static readonly string[] QuickStart =
    [
        "SSL_CERT_FILE=/nonexistent",
        "SSL_CERT_DIR=/nonexistent",
        "DOTNET_EnableWriteXorExecute=0",
    ];

    private readonly bool _isMount = context.Role.Name.Node is not null;
    private readonly string _path = new VolumeSettings(context.Role, context.Resource).Path;
    private readonly VolumeFiles _files = new(context.RunDirectory, context.Role.Name.Role.Value);
    private readonly string _logFile = ProgramLog.Of(context.LogDirectory, context.Role.Name, context.Resource.Name);

    private bool _isHung;
    private bool _hasProblem;
    private (long? Value, int Checks) _heartbeat;

    public TimeSpan? CheckInterval => TimeSpan.FromSeconds(_isMount ? 1 : 2);

    public int ProcessId { get; private set; }

    private string Worker => _isMount ? VolumeFiles.Mount : VolumeFiles.Server;

    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken) =>
        context.Started(held, tag)
        && held.ProcessId > 0
        && await TryWaitUntilReadyAsync(held.ProcessId, new(_logFile), cancellationToken);

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        _files.CreateDirectory();
        File.Delete(_files.ReadyMarker(Worker));
        _isHung = false;
        if (_isMount)
        {
            File.Delete(_files.Report);
            ReportKernelLimit();
        }

        var log = new RecoveryLog(_logFile);
        var request = new StartRequest
        {
            Unit = context.Unit,
            Warrant = context.Warrant,
            Command =
            [
                .. _isMount ? RecoveryMounts.CreateCommand(_path) : [],
                Environment.ProcessPath!,
                "volume-worker",
                Worker,
                _files.Volume,
                _isMount ? _path : VolumeSettings.DiskTargetOf(context.Role.Name),
                context.Warrant.Epoch.ToString(),
                $"--run-dir={context.RunDirectory}",
            ],
            Environment = QuickStart,
            LogFile = _logFile,
            Tag = tag,
            Revocations = _isMount ? RecoveryMounts.RevocationsFor([_path], MountTable.Read()) : [],
        };
        var processId = await context
            .Leash.StartAsync(request, cancellationToken)
            .AsEffectOf("start-failed", $"{context.Unit} could not be started");
        if (!await TryWaitUntilReadyAsync(processId, log, cancellationToken))
        {
            var error = log.LastError() ?? $"its process exited before it was ready; its output is in {log.Path}";
            throw ResourceFailure.Of("start-failed", error);
        }
    }

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        // Even a dead mount stays for its users. Without it they would write to the directory beneath.
        while (context.IsVolumeInUse(context.Role.Name))
            await Task.Delay(Poll * PollsPerExitCheck, context.Time, cancellationToken);
        var patience = _isHung ? TimeSpan.Zero : context.Resource.StopTimeout;
        await context
            .Leash.StopAsync(context.Unit, SignalNames.Terminate, patience, cancellationToken)
            .AsEffectOf("stop-failed", $"{context.Unit} could not be stopped");
    }

    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        if (_isMount)
            return IsMounted() ? CheckMountReport() : $"{_path} is no longer mounted";
        _isHung = !await ServerAnswersAsync(cancellationToken);
        return _isHung ? $"its server did not answer within {Durations.Format(AnswerLimit)}" : null;
    }

    private bool IsMounted() => RecoveryMounts.FindMounted([_path]).Count > 0;

    private string? CheckMountReport()
    {
        var report = MountReport.Read(_files);
        _heartbeat = (
            report?.Heartbeat,
            report is not null && report.Heartbeat == _heartbeat.Value ? _heartbeat.Checks + 1 : 0
        );
        _isHung = _heartbeat.Checks >= MostChecksWithoutHeartbeat;

        // The pause of a move is too short to be seen twice.
        var (problem, hadProblem) = (report?.Problem, _hasProblem);
        _hasProblem = problem is not null;
        context.ReportImpairment(
            problem is not null && hadProblem ? Impairments.Describe(Impairments.Paused, problem) : null
        );
        return _isHung ? $"the process that mounts {_path} has hung for {MostChecksWithoutHeartbeat} s" : null;
    }

    private void ReportKernelLimit()
    {
        if (Environment.OSVersion.Version >= new Version(6, 6))
            return;
        context.Tell(
            "volume.mappings-limited",
            $"Programs on {context.Node} cannot create shared mappings of files on volume {_files.Volume}, as SQLite's "
                + "WAL mode and LMDB do. They fail with 'No such device'. Install Linux 6.6 or later."
        );
    }

    /// <summary>A server that runs closes a connection that ends without a hello.</summary>
    private async Task<bool> ServerAnswersAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AnswerLimit, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(_files.Socket), either.Token);
            socket.Shutdown(SocketShutdown.Send);
            await socket.ReceiveAsync(new byte[1], either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
        catch (SocketException)
        {
            // The leash reports an exit.
        }

        return true;
    }

    /// <returns>False if the process exited first.</returns>
    private async Task<bool> TryWaitUntilReadyAsync(int processId, RecoveryLog log, CancellationToken cancellationToken)
    {
        string? reported = null;
        for (var poll = 1; !File.Exists(_files.ReadyMarker(Worker)); poll++)
        {
            await Task.Delay(Poll, context.Time, cancellationToken);
            if (poll % PollsPerExitCheck != 0)
                continue;
            var units = (await context.Leash.GetStateAsync(cancellationToken)).Units;
            if (!units.Any(unit => unit.Unit == context.Unit && unit.ProcessId == processId))
                return false;
            if (log.LastWarning() is { } warning && warning != reported)
                context.ReportWaiting(reported = warning);
        }

        ProcessId = processId;
        return true;
    }
}
