using System.Runtime.InteropServices;

namespace Holdfast.Linux.Qemu;

/// <summary>Decides whether KVM can run an ordinary guest on this host.</summary>
public static class Kvm
{
    private const string Device = "/dev/kvm";

    /// <summary>Returns why KVM is unusable; null if it is usable.</summary>
    public static string? FindObstacle()
    {
        if (RuntimeInformation.OSArchitecture != Architecture.X64)
            return "the host is not x86-64";

        // Some cloud machines have a /dev/kvm that is implemented in software (PVM). qemu starts on it and small
        // test programs run, but unmodified operating systems hang. Only the processor's flags reveal it.
        if (!HasVirtualizationFlag(File.ReadLines("/proc/cpuinfo")))
            return "the processor has neither VT-x nor AMD-V";
        try
        {
            File.OpenHandle(Device, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return null;
        }
        catch (UnauthorizedAccessException)
        {
            return $"this account cannot open {Device} and may need the group kvm";
        }
        catch (IOException)
        {
            return $"{Device} is not available";
        }
    }

    public static bool HasVirtualizationFlag(IEnumerable<string> cpuInfo) =>
        cpuInfo.FirstOrDefault(line => line.StartsWith("flags", StringComparison.Ordinal)) is { } flags
        && flags.Split(' ').Any(flag => flag is "vmx" or "svm");
}
