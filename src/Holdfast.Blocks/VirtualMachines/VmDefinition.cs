namespace Holdfast.Blocks.VirtualMachines;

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

    public string MacAddress => $"52:54:{Id[..2]}:{Id[2..4]}:{Id[4..6]}:{Id[6..8]}";

    public string TapDevice => $"hfvm{Id[..8]}";
}
