using System.Net.Sockets;
using Holdfast.Agent.Resources.VirtualMachines;
using Holdfast.Agent.Resources.VirtualMachines.Backups;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Linux.Qemu;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Tests.VirtualMachines;

/// <summary>A real qemu without an operating system, the agent's side of its backups, and a vault.</summary>
internal sealed class BackedUpGuest : IAsyncDisposable
{
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly WorkerFolder _folder = new();
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _end = new(Wait.Limit);
    private TestProcess? _qemu;
    private Func<Task>? _afterCapture;
    private int _runs;

    public BackedUpGuest() => Backups = new(new(this["scratch"], _ => FreeScratch), Time);

    public GuestBackups Backups { get; }

    public GuestMonitor Monitor { get; private set; } = null!;

    public GuestFiles Files => new(_folder.Path);

    public long FreeScratch { get; set; } = 1L << 30;

    public bool HasGuestAgent { get; set; }

    public string[] Disks { get; private set; } = [];

    public CancellationToken Token => _end.Token;

    public string this[string name] => _folder.In(name);

    public static string Run(string program, params string[] arguments) =>
        TestProcess.Run(program, arguments).Succeeded();

    /// <summary>Creates the disks in the directory <c>volume</c>.</summary>
    public async Task CreateAsync(params (string Name, string Size)[] disks)
    {
        await _folder.InitializeAsync();
        Directory.CreateDirectory(this["volume"]);
        Disks = [.. disks.Select(disk => this[$"volume/{disk.Name}"])];
        foreach (var (path, (_, size)) in Disks.Zip(disks))
            Run("qemu-img", "create", "-f", DiskImage.FromName(path).Format, path, size);
        _listener.Bind(new UnixDomainSocketEndPoint(this["agent"]));
        _listener.Listen();
        _ = AcceptAsync();
    }

    public async Task StartAsync(DiskBus bus = DiskBus.Virtio)
    {
        var hardware = new VmHardware
        {
            Firmware = Firmware.Bios,
            Accelerator = Accelerator.Tcg,
            MemoryBytes = 32 << 20,
            Cpus = 1,
            DiskBus = bus,
        };
        var vm = new VmDefinition("0123456789abcdef", hardware, [], "")
        {
            Images = [.. Disks.Select(DiskImage.FromName)],
            MonitorSockets = [this["control"], Files.Monitor],
            GuestAgentSocket = this["unused-guest-agent"],
        };
        _qemu = TestProcess.Start(GuestUnit.Program, [.. QemuCommandLine.Build(vm)]);
        await Wait.UntilAsync(async () =>
            (Monitor = (await GuestMonitor.TryConnectAsync(this["control"], Exited, Time, Token))!) is not null
            || (_qemu.HasExited ? throw Exited() : false)
        );
        await Monitor.ContinueAsync(Token);
    }

    public async Task StopAsync(bool isClean)
    {
        await (isClean ? _qemu!.StopAsync() : _qemu!.KillAsync());
        Monitor.Dispose();
        _qemu.Dispose();
        _qemu = null;
    }

    /// <summary>Runs a command of qemu-io through a disk's device, as the guest's own requests go.</summary>
    public async Task IoAsync(int disk, string command)
    {
        var drives = (await Monitor.ExecuteAsync("query-block", null, Token))!.AsArray();
        var device = drives.Single(drive =>
            ((string)drive!["inserted"]!["node-name"]!).EndsWith($"disk{disk}", StringComparison.Ordinal)
        )!["qdev"];
        var line = $"qemu-io -d {device} \"{command}\"";
        Assert.Equal(
            "",
            (string?)await Monitor.ExecuteAsync("human-monitor-command", new() { ["command-line"] = line }, Token)
        );
    }

    /// <param name="afterCapture">Runs after the instant, before the worker reads anything.</param>
    public Task<WorkerMessage.Result> BackUpAsync(Func<Task>? afterCapture = null, string job = "nightly")
    {
        _afterCapture = afterCapture;
        var properties = _folder.Properties(("paths", PropertyValue.Of([this["volume"]])));
        var (_, assignment) = new JobOfTest(job, properties).Begin("a", 1, run: $"20261121T0200{++_runs:00}Z");
        assignment = assignment with { VirtualMachines = [new("shop", Disks, null, this["agent"])] };
        return new WorkerInProcess("backup", assignment, name => new(name, Granted: true)).ResultAsync();
    }

    public Task<Ran> HoldfastAsync(params string[] arguments) =>
        CommandLineRun.OfAsync([.. arguments, "--vault", _folder.Vault, "--password-file", _folder.PasswordFile]);

    public Task<string> ResticAsync(params string[] arguments) => _folder.ResticAsync(arguments);

    /// <summary>Restores a backup as files, and returns its disks.</summary>
    public async Task<string[]> RestoreAsync(WorkerMessage.Result backup)
    {
        Assert.True(backup.Completed, backup.Reason);
        var target = this[$"restored-{backup.Snapshot![..8]}"];
        var restored = await HoldfastAsync("restore", backup.Snapshot, "--target", target);
        Assert.True(restored.Exit == 0, restored.Error);
        return [.. Disks.Select(disk => target + disk)];
    }

    public async Task<IReadOnlyList<Snapshot>> SnapshotsAsync()
    {
        using var password = new VaultPassword("secret");
        await using var backend = new DirectoryBackend(_folder.Vault);
        await using var vault = await VaultRepository.OpenAsync(backend, password, new(), Token);
        return await SnapshotFiles.ListAsync(vault, (_, _) => { }, Token);
    }

    public async Task WaitForCleanUpAsync()
    {
        await Wait.UntilAsync(() => !File.Exists(Files.CapturedMarker));
        Assert.DoesNotContain(
            "backup-",
            (await Monitor.BlockNodesAsync(Token)).ToJsonString(),
            StringComparison.Ordinal
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        _listener.Dispose();
        if (_qemu is not null)
            await StopAsync(isClean: false);
        await _folder.DisposeAsync();
        _end.Dispose();
    }

    private HoldfastException Exited() => new(ErrorKind.Unavailable, "qemu.exited", $"qemu exited: {_qemu?.Errors}");

    private async Task AcceptAsync()
    {
        while (true)
            _ = ServeAsync(await _listener.AcceptAsync(Token));
    }

    private async Task ServeAsync(Socket socket)
    {
        await using var worker = new NetworkStream(socket, ownsSocket: true);
        var request = await VmBackupProtocol.ReadRequestAsync(worker, Token);
        if (request.Checkpoint is not null && Interlocked.Exchange(ref _afterCapture, null) is { } hook)
            await hook();
        await Backups.ServeAsync(worker, request, new(Files, Disks, HasGuestAgent), Token);
    }
}
