using System.Text.Json.Nodes;
using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Qemu;
using Holdfast.Linux.Qemu;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>A running qemu-system-x86_64. Disposing it cuts the guest's power and flushes its disks.</summary>
public sealed class VirtualMachine : IAsyncDisposable
{
    private static readonly QemuProgram Program = new("qemu-system-x86_64", "qemu-system-x86");

    private readonly QemuProcess _qemu;
    private readonly TaskCompletionSource _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _resets;
    private volatile bool _hasPanicked;

    private VirtualMachine(QemuProcess qemu, VmHardware hardware, string? kvmObstacle, TimeProvider time)
    {
        (_qemu, Hardware, KvmObstacle) = (qemu, hardware, kvmObstacle);
        Console = new(qemu, time);
        qemu.EventReceived += (name, _) => OnEvent(name);
    }

    /// <summary>Gets the hardware, with the firmware and the accelerator that are in use.</summary>
    public VmHardware Hardware { get; }

    /// <summary>Gets why the processor is emulated; null with KVM, or if emulation was chosen.</summary>
    public string? KvmObstacle { get; }

    public VmConsole Console { get; }

    /// <summary>Gets a task that completes when the guest no longer runs, for any reason.</summary>
    public Task Stopped => field ??= Task.WhenAny(_paused.Task, _qemu.Exited);

    public int Resets => Volatile.Read(ref _resets);

    /// <summary>Gets whether the guest has reported a panic to the pvpanic device.</summary>
    public bool HasPanicked => _hasPanicked;

    /// <param name="bootDisk">The first disk, from which the firmware is detected.</param>
    public static async Task<VirtualMachine> StartAsync(
        VmDefinition definition,
        IBlockDevice bootDisk,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var hardware = definition.Hardware with { DiskBus = definition.EffectiveDiskBus };
        if (hardware.Firmware == Firmware.Auto)
            hardware = hardware with { Firmware = await DetectFirmwareAsync(bootDisk, cancellationToken) };
        if (hardware.Firmware == Firmware.Bios && bootDisk.SectorSize > StoredDisk.SmallSector)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "vm.sector-size",
                $"The boot disk has sectors of {bootDisk.SectorSize} bytes, which the BIOS cannot read.",
                "Use --firmware uefi."
            );
        }

        if (hardware.Firmware == Firmware.Uefi)
            Ovmf.EnsureVariables(definition.UefiVariables);

        var vm = await LaunchAsync(definition with { Hardware = hardware }, time, cancellationToken);
        try
        {
            if (definition.VncPassword is { } password)
                await vm._qemu.ExecuteAsync(
                    "change-vnc-password",
                    new() { ["password"] = password },
                    cancellationToken
                );
            if (hardware.Network?.Bridge is { } bridge)
                await HostBridge.AttachAsync(definition.TapDevice, bridge, cancellationToken);
            foreach (var (index, card) in hardware.Cards.Index().Where(entry => entry.Item.Bridge is not null))
                await HostBridge.AttachAsync(definition.TapDeviceOf(index), card.Bridge!, cancellationToken);
            await vm._qemu.ExecuteAsync("cont", null, cancellationToken);
            return vm;
        }
        catch
        {
            await vm.DisposeAsync();
            throw;
        }
    }

    public Task PressPowerButtonAsync(CancellationToken cancellationToken) =>
        _qemu.ExecuteAsync("system_powerdown", null, cancellationToken);

    /// <exception cref="HoldfastException">qemu has exited, or has stopped the guest because of an error.</exception>
    public async Task<bool> IsPoweredOffAsync(CancellationToken cancellationToken) =>
        (string?)(await _qemu.ExecuteAsync("query-status", null, cancellationToken))?["status"] switch
        {
            "running" => false,
            "shutdown" => true,
            var status => throw new HoldfastException(
                ErrorKind.Unavailable,
                "vm.crashed",
                $"qemu stopped the VM with the status {status}.",
                "Check the host's kernel log, or try emulation with --accel tcg."
            ),
        };

    /// <summary>Returns what the guest has transferred since the start, on all disks.</summary>
    public async Task<(long Read, long Written)> CountDiskBytesAsync(CancellationToken cancellationToken)
    {
        var devices = (await _qemu.ExecuteAsync("query-blockstats", null, cancellationToken))!.AsArray();
        List<JsonNode> disks =
        [
            .. devices
                .Where(device => ((string?)device!["node-name"])?.StartsWith("disk", StringComparison.Ordinal) == true)
                .Select(device => device!["stats"]!),
        ];
        return (disks.Sum(disk => (long)disk["rd_bytes"]!), disks.Sum(disk => (long)disk["wr_bytes"]!));
    }

    public async ValueTask DisposeAsync()
    {
        await _qemu.DisposeAsync();
        Console.Dispose();
    }

    private static async Task<Firmware> DetectFirmwareAsync(IBlockDevice disk, CancellationToken cancellationToken)
    {
        var head = new byte[Math.Min(disk.Length, FirmwareDetection.HeadBytes)];
        try
        {
            await disk.ReadAsync(0, head, cancellationToken);
            return FirmwareDetection.Detect(head, disk.SectorSize);
        }
        catch (BlockDeviceException error)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "vm.disk-unreadable",
                $"The partition table of the boot disk cannot be read: {error.Message.TrimEnd('.')}.",
                "Check the vault: holdfast vault check",
                error
            );
        }
    }

    private static async Task<VirtualMachine> LaunchAsync(
        VmDefinition definition,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var wanted = definition.Hardware.Accelerator;
        var obstacle = wanted == Accelerator.Tcg ? null : Kvm.FindObstacle();
        if (wanted == Accelerator.Kvm && obstacle is not null)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "vm.kvm-unusable",
                $"KVM cannot be used: {obstacle}.",
                "Remove --accel kvm to use emulation."
            );
        }

        try
        {
            return await LaunchWithAsync(
                wanted == Accelerator.Tcg || obstacle is not null ? Accelerator.Tcg : Accelerator.Kvm
            );
        }
        catch (HoldfastException error)
            when (wanted == Accelerator.Auto
                && obstacle is null
                && error.Message.Contains("kvm", StringComparison.OrdinalIgnoreCase)
            )
        {
            // For example, another hypervisor owns the processor's virtualization extensions.
            obstacle = error.Message.TrimEnd('.');
            return await LaunchWithAsync(Accelerator.Tcg);
        }

        async Task<VirtualMachine> LaunchWithAsync(Accelerator accelerator)
        {
            var hardware = definition.Hardware with { Accelerator = accelerator };
            var arguments = QemuCommandLine.Build(definition with { Hardware = hardware });
            var qemu = await QemuProcess.StartAsync(Program, arguments, time, cancellationToken);
            return new(qemu, hardware, obstacle, time);
        }
    }

    private void OnEvent(string name)
    {
        if (name == "RESET")
            Interlocked.Increment(ref _resets);
        else if (name == "GUEST_PANICKED")
            _hasPanicked = true;
        else if (name == "STOP")
            _paused.TrySetResult();
    }
}
