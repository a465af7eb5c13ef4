using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Cluster.Naming;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The qemu process of a <c>virtual-machine</c> resource, under the leash. It always starts paused.</summary>
internal sealed class GuestUnit
{
    public const string Program = "qemu-system-x86_64";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const string CreateVariables = """
        [ -e "$0" ] || { install -m 600 "$1" "$0.new" && sync "$0.new" && mv "$0.new" "$0"; } || exit; shift; exec "$@"
        """;

    private static readonly TimeSpan StartPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CommandLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FlushTime = TimeSpan.FromSeconds(5);

    private readonly ResourceContext _context;
    private readonly string _id;
    private readonly string _digest;
    private readonly RecoveryLog _log;

    public GuestUnit(ResourceContext context)
    {
        _context = context;
        _id = IdOf(context.Node, context.Unit);
        Files = FilesOf(context.RunDirectory, context.Node, context.Unit);
        _digest = ResourceDigest.Of(VirtualMachineType.Instance, context.Resource);
        _log = new(ProgramLog.Of(context.LogDirectory, context.Role.Name, context.Resource.Name));
    }

    public GuestFiles Files { get; }

    public string ControlSocket => Files.Control;

    public string MigrationSocket => Files.Monitor;

    public static GuestFiles FilesOf(string runDirectory, NodeName node, string unit) =>
        new(Path.Join(runDirectory, "vms", IdOf(node, unit)));

    /// <summary>Whether a unit runs this declaration at this epoch, booted here or received.</summary>
    public bool Matches(HeldUnit held) =>
        held.ProcessId > 0 && held.Epoch == _context.Warrant.Epoch && held.Tag.Split(':')[0] == _digest;

    public bool IsCopyOf(HeldUnit held, long migration) => Matches(held) && held.Tag == TagOf(migration);

    public async Task<HeldUnit?> FindAsync(CancellationToken cancellationToken) =>
        (await _context.Leash.GetStateAsync(cancellationToken)).Units.FirstOrDefault(unit =>
            unit.Unit == _context.Unit
        );

    /// <summary>Replaces any earlier process, and returns once qemu accepts commands and is on its network.</summary>
    /// <param name="migration">The migration that it shall receive; null to boot.</param>
    /// <returns>The process ID.</returns>
    public async Task<int> StartAsync(long? migration, CancellationToken cancellationToken)
    {
        await KillAsync(cancellationToken);
        Directory.CreateDirectory(Files.Directory, OwnerOnly);
        Files.DeleteMarkers();
        var vm = GuestSettings.DefinitionOf(_context.Resource, _id) with
        {
            MonitorSockets = [ControlSocket, MigrationSocket, Files.Query],
            SerialSocket = Files.Serial,
            ScreenSocket = Files.Screen,
            AccountOption = await QemuAccount.FindOptionAsync(Program, cancellationToken),
            GuestAgentSocket = GuestSettings.HasGuestAgent(_context.Resource) ? Files.GuestAgent : null,
            IsIncoming = migration is not null,
        };
        string[] prepare = vm is { Hardware.Firmware: Firmware.Uefi, IsIncoming: false }
            ? ["sh", "-c", CreateVariables, vm.UefiVariables, Ovmf.EmptyVariables]
            : [];
        var request = new StartRequest
        {
            Unit = _context.Unit,
            Warrant = _context.Warrant,
            Command = [.. prepare, Program, .. QemuCommandLine.Build(vm)],
            LogFile = _log.Path,
            Tag = TagOf(migration),
        };
        var processId = await _context
            .Leash.StartAsync(request, cancellationToken)
            .AsEffectOf("start-failed", $"{_context.Unit} could not be started");
        await WaitForMonitorAsync(processId, cancellationToken);
        if (vm.Hardware.Network?.Bridge is { } bridge)
            await AttachAsync(vm.TapDevice, bridge, cancellationToken);
        return processId;
    }

    public async Task<GuestMonitor> ConnectAsync(string socket, CancellationToken cancellationToken) =>
        await TryConnectAsync(socket, cancellationToken) ?? throw Exited();

    /// <summary>Returns null if qemu is not running.</summary>
    public Task<GuestMonitor?> TryConnectAsync(string socket, CancellationToken cancellationToken) =>
        GuestMonitor.TryConnectAsync(socket, Exited, _context.Time, cancellationToken);

    /// <summary>Cuts the guest's power, and lets qemu flush its disks.</summary>
    public Task TerminateAsync(CancellationToken cancellationToken) =>
        StopAsync(SignalNames.Terminate, FlushTime, cancellationToken);

    public Task KillAsync(CancellationToken cancellationToken) =>
        StopAsync(SignalNames.Kill, TimeSpan.Zero, cancellationToken);

    private static string IdOf(NodeName node, string unit) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{node}/{unit}")))[..16];

    private Task StopAsync(int signal, TimeSpan grace, CancellationToken cancellationToken) =>
        _context
            .Leash.StopAsync(_context.Unit, signal, grace, cancellationToken)
            .AsEffectOf("stop-failed", $"{_context.Unit} could not be stopped");

    private string TagOf(long? migration) => migration is null ? _digest : $"{_digest}:{migration}";

    private HoldfastException Exited() =>
        ResourceFailure.Of(
            "start-failed",
            _log.Last($"{Program}: ") is { } cause
                ? $"qemu exited: {cause}"
                : $"qemu exited; its output is in {_log.Path}"
        );

    private async Task WaitForMonitorAsync(int processId, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var monitor = await TryConnectAsync(ControlSocket, cancellationToken);
            if (monitor is not null)
                return;
            if ((await FindAsync(cancellationToken))?.ProcessId != processId)
                throw Exited();
            await Task.Delay(StartPoll, _context.Time, cancellationToken);
        }
    }

    private async Task AttachAsync(string tap, string bridge, CancellationToken cancellationToken)
    {
        var what = $"the guest could not be connected to {bridge}";
        var links = await ProcessRunner.RunAsync(new("ip", [.. TapAttachment.Query]), cancellationToken);
        if (links.ExitCode != 0)
            throw ResourceFailure.Of("start-failed", $"{what}: {ResourceFailure.LastLine(links.Errors)}");
        var commands = TapAttachment.Plan(links.Output, tap, bridge)
            ?? throw ResourceFailure.Of("start-failed", $"there is no bridge {bridge} on node {_context.Node}.");
        foreach (var arguments in commands)
        {
            var request = new RunRequest
            {
                Unit = _context.Unit,
                Warrant = _context.Warrant,
                Command = ["ip", .. arguments],
                Timeout = CommandLimit,
            };
            var result = await _context.Leash.RunAsync(request, cancellationToken).AsEffectOf("start-failed", what);
            if (result.ExitCode != 0)
                throw ResourceFailure.Of("start-failed", $"{what}: {ResourceFailure.LastLine(result.Output)}");
        }
    }
}
