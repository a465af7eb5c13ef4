using Holdfast.Linux.Files;

namespace Holdfast.Linux.Qemu;

/// <summary>The UEFI firmware of Debian's package <c>ovmf</c>, without Secure Boot.</summary>
public static class Ovmf
{
    public const string Code = "/usr/share/OVMF/OVMF_CODE_4M.fd";
    public const string EmptyVariables = "/usr/share/OVMF/OVMF_VARS_4M.fd";

    /// <summary>Creates a machine's variable store, unless it has one.</summary>
    public static void EnsureVariables(string path)
    {
        if (!File.Exists(Code) || !File.Exists(EmptyVariables))
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "vm.firmware-missing",
                $"The UEFI firmware {Code} is not installed.",
                "Install the package ovmf."
            );
        }

        if (!File.Exists(path))
            DurableFile.Write(path, File.ReadAllBytes(EmptyVariables), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
