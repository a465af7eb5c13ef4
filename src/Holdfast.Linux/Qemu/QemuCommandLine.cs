using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Holdfast.Linux.Qemu;

/// <summary>Builds the arguments of qemu-system-x86_64. The machine starts paused.</summary>
public static class QemuCommandLine
{
    /// <summary>The ring buffer that receives the first serial port.</summary>
    public const string SerialLog = "serial";

    /// <summary>The ring buffer that receives the firmware's debug port.</summary>
    public const string FirmwareLog = "firmware";

    public const int LogBytes = 1 << 20;

    private static readonly (string Name, string Value)[] Tablet =
    [
        ("-device", "qemu-xhci"),
        ("-device", "usb-tablet"),
    ];

    /// <param name="vm">A definition whose firmware and accelerator are not <c>Auto</c>.</param>
    public static IReadOnlyList<string> Build(VmDefinition vm) =>
        [
            "-nodefaults",
            "-no-user-config",
            "-S",
            .. Machine(vm)
                .Concat(Flash(vm))
                .Concat(Consoles(vm))
                .Concat(Disks(vm))
                .Concat(Network(vm))
                .Concat(Cards(vm))
                .Concat(GuestAgent(vm))
                .Concat(CdRom(vm))
                .Concat(vm is { HasTablet: true, Hardware.Vnc: null } ? Tablet : [])
                .SelectMany(option => (string[])[option.Name, option.Value]),
        ];

    private static IEnumerable<(string Name, string Value)> Machine(VmDefinition vm)
    {
        var (accelerator, cpu) = vm.Hardware.Accelerator switch
        {
            Accelerator.Kvm => ("kvm", "host"),
            Accelerator.Tcg => ("tcg", "max"),
            _ => throw new ArgumentException("The accelerator must be resolved.", nameof(vm)),
        };
        if (vm.MonitorSockets.Count == 0)
            yield return ("-qmp", "stdio");
        foreach (var socket in vm.MonitorSockets)
            yield return ("-qmp", $"unix:{Escape(socket)},server=on,wait=off");
        if (vm.IsIncoming)
            yield return ("-incoming", "defer");

        // qemu changes its IDs inside the sandbox. After that it has no capability to change them again.
        var changeIds = vm.AccountOption is null ? "deny" : "allow";
        yield return ("-sandbox", $"on,obsolete=deny,elevateprivileges={changeIds},spawn=deny,resourcecontrol=deny");
        if (vm.AccountOption is { } account)
            yield return account;
        yield return ("-machine", vm.MachineType);
        yield return ("-accel", accelerator);

        // Without enforce, a host that lacks a feature of the model would accept the guest and then crash it.
        yield return ("-cpu", vm.CpuModel is { } model ? $"{model},enforce=on" : cpu);
        yield return ("-smp", $"sockets=1,cores={vm.Hardware.Cpus},threads=1");
        var mebibytes = vm.Hardware.MemoryBytes >> 20;
        yield return ("-m", vm.PadsMemory ? $"{(mebibytes << 10) + 8}K" : $"{mebibytes}M");
        yield return ("-boot", "strict=on");
        var faults = vm.PausesOnFaults ? "panic=pause,watchdog=pause" : "panic=none";
        yield return ("-action", $"shutdown={(vm.ExitsAtPowerOff ? "poweroff" : "pause")},{faults}");
        yield return ("-device", "pvpanic");

        // Every q35 has the chipset's watchdog. Letting it act adds no device, so older guests can still migrate here.
        if (vm.PausesOnFaults)
            yield return ("-global", "ICH9-LPC.noreboot=false");

        // Without sleep states, the power button cannot suspend the guest.
        yield return ("-global", "ICH9-LPC.disable_s3=1");
        yield return ("-global", "ICH9-LPC.disable_s4=1");
    }

    private static (string Name, string Value)[] Flash(VmDefinition vm) =>
        vm.Hardware.Firmware switch
        {
            Firmware.Bios => [],
            Firmware.Uefi =>
            [
                ("-blockdev", FileNode("uefi-code", Ovmf.Code, readOnly: true)),
                ("-blockdev", FileNode("uefi-variables", vm.UefiVariables, readOnly: false)),
                ("-machine", "pflash0=uefi-code,pflash1=uefi-variables"),
            ],
            _ => throw new ArgumentException("The firmware must be resolved.", nameof(vm)),
        };

    private static IEnumerable<(string Name, string Value)> Consoles(VmDefinition vm)
    {
        yield return ("-display", "none");
        yield return ("-device", "VGA");

        // Ring buffers, so that a guest cannot fill the host's disk with output.
        yield return (
            "-chardev",
            vm.SerialSocket is { } serial
                ? $"socket,id={SerialLog},path={Escape(serial)},server=on,wait=off"
                : $"ringbuf,id={SerialLog},size={LogBytes}"
        );
        yield return ("-serial", $"chardev:{SerialLog}");
        yield return ("-chardev", $"ringbuf,id={FirmwareLog},size={LogBytes}");
        yield return ("-device", $"isa-debugcon,iobase=0x402,chardev={FirmwareLog}");
        if (vm.ScreenSocket is { } screen)
            yield return ("-vnc", $"unix:{Escape(screen)},id=screen,share=force-shared");
        if (vm.Hardware.Vnc is not { } vnc)
            yield break;

        var host = vnc.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{vnc.Address}]" : $"{vnc.Address}";
        var password = vm.VncPassword is null ? "" : ",password=on";
        yield return ("-vnc", $"{host}:{vnc.Port - VmHardware.FirstVncPort}{password}");
        foreach (var device in Tablet)
            yield return device;
    }

    private static IEnumerable<(string Name, string Value)> Disks(VmDefinition vm)
    {
        if (vm.Hardware.DiskBus == DiskBus.Scsi)
            yield return ("-device", "virtio-scsi-pci");
        foreach (var (index, node) in vm.NbdSockets.Select(NbdNode).Concat(vm.Images.Select(ImageNode)).Index())
        {
            // By default qemu would pause only for a write to a full disk. Its NVMe device never pauses.
            var onError = vm.PausesOnFaults ? "werror=stop,rerror=stop" : "werror=report,rerror=report";
            var device = vm.Hardware.DiskBus switch
            {
                DiskBus.Sata => $"ide-hd,bus=ide.{index},{onError}",
                DiskBus.Virtio => $"virtio-blk-pci,{onError}",
                DiskBus.Scsi => $"scsi-hd,{onError}",
                _ => $"nvme,serial=disk{index}",
            };
            if (vm.SectorSizes.ElementAtOrDefault(index) is > 512 and var sector)
                device += $",logical_block_size={sector},physical_block_size={sector}";
            node["node-name"] = $"disk{index}";
            yield return ("-blockdev", node.ToJsonString());

            // The firmware hides a disk without a boot index from the boot loader.
            yield return ("-device", $"{device},drive=disk{index},bootindex={index + (vm.BootsFromCdRom ? 1 : 0)}");
        }
    }

    private static IEnumerable<(string Name, string Value)> Network(VmDefinition vm)
    {
        if (vm.Hardware.Network is not { } network)
            yield break;

        // qemu's bridge helper would need a sandbox that can start programs, so the caller attaches the tap device.
        var backend = network.Bridge is null ? "user" : $"tap,ifname={vm.TapDevice},script=no,downscript=no";
        var model = network.Nic == NicModel.Virtio ? "virtio-net-pci" : "e1000e";
        yield return ("-netdev", $"{backend},id=net");
        yield return ("-device", $"{model},netdev=net,mac={vm.MacAddress},romfile=");
    }

    private static IEnumerable<(string Name, string Value)> Cards(VmDefinition vm)
    {
        foreach (var (index, card) in vm.Hardware.Cards.Index())
        {
            // A hub without other ports drops all frames.
            var backend = card.Bridge is null
                ? $"hubport,hubid={index}"
                : $"tap,ifname={vm.TapDeviceOf(index)},script=no,downscript=no";
            yield return ("-netdev", $"{backend},id=card{index}");
            yield return ("-device", $"virtio-net-pci,netdev=card{index},mac={card.Mac},romfile=");
        }
    }

    // It follows the older devices, so that they keep their PCI addresses when it is added.
    private static (string Name, string Value)[] GuestAgent(VmDefinition vm) =>
        vm.GuestAgentSocket is { } socket
            ?
            [
                ("-chardev", $"socket,id=guest-agent,path={Escape(socket)},server=on,wait=off"),
                ("-device", "virtio-serial-pci"),
                ("-device", "virtserialport,chardev=guest-agent,name=org.qemu.guest_agent.0"),
            ]
            : [];

    // It takes the last port of the SATA controller, whatever the bus of the disks.
    private static IEnumerable<(string Name, string Value)> CdRom(VmDefinition vm)
    {
        if (vm.CdRom is not { } image)
            yield break;

        var (port, bootIndex) = (VmHardware.MaxDisks - 1, vm.BootsFromCdRom ? 0 : VmHardware.MaxDisks);
        yield return ("-blockdev", FileNode("cdrom", image, readOnly: true));
        yield return ("-device", $"ide-cd,bus=ide.{port},drive=cdrom,bootindex={bootIndex}");
    }

    private static string Escape(string path) => path.Replace(",", ",,", StringComparison.Ordinal);

    // Paths are passed in JSON, where a comma has no meaning.
    private static string FileNode(string name, string path, bool readOnly) =>
        new JsonObject
        {
            ["driver"] = "file",
            ["node-name"] = name,
            ["filename"] = path,
            ["read-only"] = readOnly,
        }.ToJsonString();

    private static JsonObject NbdNode(string socket) =>
        new()
        {
            ["driver"] = "nbd",
            ["discard"] = "unmap",
            ["server"] = new JsonObject { ["type"] = "unix", ["path"] = socket },
        };

    // With direct I/O, no node has cached data that another could miss, or that it could write after its lease.
    private static JsonObject ImageNode(DiskImage image) =>
        new()
        {
            ["driver"] = image.Format,
            ["discard"] = "unmap",
            ["cache"] = new JsonObject { ["direct"] = true },
            ["file"] = new JsonObject { ["driver"] = "file", ["filename"] = image.Path },
        };
}
