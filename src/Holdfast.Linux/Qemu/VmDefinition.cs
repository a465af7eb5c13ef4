namespace Holdfast.Linux.Qemu;

/// <summary>Everything that the qemu command line depends on.</summary>
/// <param name="Id">At least eight hexadecimal digits, from which the MAC address and the tap device are named.</param>
/// <param name="NbdSockets">The disks in boot order.</param>
/// <param name="UefiVariables">The file with this machine's UEFI variables. It is not used with BIOS.</param>
public sealed record VmDefinition(
    string Id,
    VmHardware Hardware,
    IReadOnlyList<string> NbdSockets,
    string UefiVariables
)
{
    /// <summary>Gets qemu's machine type. Live migration needs one with a version, such as <c>pc-q35-7.2</c>.</summary>
    public string MachineType { get; init; } = "q35";

    /// <summary>Gets the VNC password. It is set over QMP and never appears in the command line.</summary>
    public string? VncPassword { get; init; }

    /// <summary>Gets the processor model; null for all features that the accelerator has on this host.</summary>
    public string? CpuModel { get; init; }

    /// <summary>Gets the sector sizes of <see cref="NbdSockets"/>. The default is 512 bytes.</summary>
    public IReadOnlyList<int> SectorSizes { get; init; } = [];

    /// <summary>Gets the bus to use. qemu's SATA disks have only sectors of 512 bytes.</summary>
    public DiskBus EffectiveDiskBus =>
        Hardware.DiskBus == DiskBus.Sata && SectorSizes.Any(size => size > 512) ? DiskBus.Nvme : Hardware.DiskBus;

    /// <summary>Gets the disks that qemu opens itself. They follow <see cref="NbdSockets"/> in the boot order.</summary>
    public IReadOnlyList<DiskImage> Images { get; init; } = [];

    /// <summary>Gets the paths on which QMP listens. Without any, it is on standard input and output.</summary>
    public IReadOnlyList<string> MonitorSockets { get; init; } = [];

    /// <summary>Gets the socket that leads to the guest's qemu-guest-agent; null for no such channel.</summary>
    public string? GuestAgentSocket { get; init; }

    /// <summary>Gets whether qemu waits for a live migration instead of booting.</summary>
    public bool IsIncoming { get; init; }

    /// <summary>Gets whether qemu exits when the guest powers off. Otherwise its screen and counters stay readable.</summary>
    public bool ExitsAtPowerOff { get; init; }

    /// <summary>Gets whether the guest pauses at a disk error, a kernel panic or the expiry of its watchdog.</summary>
    public bool PausesOnFaults { get; init; }

    /// <summary>Gets the socket of the first serial port; null to write its output to a ring buffer.</summary>
    public string? SerialSocket { get; init; }

    /// <summary>Gets the socket of a VNC server without a password; null for none.</summary>
    public string? ScreenSocket { get; init; }

    /// <summary>Gets the ISO image in the CD-ROM drive; null for no drive.</summary>
    public string? CdRom { get; init; }

    /// <summary>Gets whether the CD-ROM precedes the disks in the boot order. Otherwise it follows them.</summary>
    public bool BootsFromCdRom { get; init; }

    /// <summary>Gets whether it has a USB tablet. A machine with <see cref="VmHardware.Vnc"/> always has one.</summary>
    public bool HasTablet { get; init; }

    /// <summary>Gets whether the memory is 8 KiB larger, so that a migration of an emulated guest loses no write.</summary>
    /// <remarks>
    /// For a multiple of 256 KiB, qemu 7.2 clears the dirty bits by words and does not reset the emulator's TLB, so
    /// later writes go unnoticed. For any other size it clears them by pages, correctly.
    /// </remarks>
    public bool PadsMemory { get; init; }

    /// <summary>Gets the option with which qemu gives up root; see <see cref="QemuAccount"/>.</summary>
    public (string Name, string Value)? AccountOption { get; init; }

    public string MacAddress
    {
        get => field ?? $"52:54:{Id[..2]}:{Id[2..4]}:{Id[4..6]}:{Id[6..8]}";
        init;
    }

    public string TapDevice => $"hfvm{Id[..8]}";

    /// <summary>The tap device of one of the <see cref="VmHardware.Cards"/>.</summary>
    public string TapDeviceOf(int card) => $"{TapDevice}{card:x}";
}
