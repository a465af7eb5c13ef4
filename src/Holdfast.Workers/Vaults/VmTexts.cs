using Holdfast.Blocks.VirtualMachines;
using Holdfast.Linux.Qemu;

namespace Holdfast.Workers.Vaults;

/// <summary>Describes a VM that boots from a snapshot.</summary>
internal static class VmTexts
{
    /// <summary>Names the firmware and the accelerator, such as "UEFI, KVM".</summary>
    public static string Describe(VirtualMachine vm) =>
        (vm.Hardware.Firmware == Firmware.Uefi ? "UEFI, " : "BIOS, ")
        + (vm.Hardware.Accelerator == Accelerator.Kvm ? "KVM" : "emulation");

    public static void WarnOfEmulation(VirtualMachine vm, Action<string> warn)
    {
        if (vm.KvmObstacle is { } obstacle)
            warn($"The VM uses emulation, which is much slower than KVM, because {obstacle}.");
    }
}
