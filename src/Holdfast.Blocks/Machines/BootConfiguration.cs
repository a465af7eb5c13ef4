using Holdfast.Protection.Machines;

namespace Holdfast.Blocks.Machines;

/// <summary>How GRUB starts a machine's own kernel from a single ext4 file system. Pure.</summary>
/// <param name="Kernel">Its name in <c>/boot</c>.</param>
internal sealed record BootConfiguration(string Kernel, string? Initrd, IReadOnlyList<string> Arguments)
{
    private const string KernelPrefix = "vmlinuz-";

    // They name devices of the original, or would hide the boot messages.
    private static readonly string[] DroppedArguments =
    [
        "BOOT_IMAGE",
        "initrd",
        "root",
        "rootflags",
        "rootfstype",
        "ro",
        "rw",
        "resume",
        "resume_offset",
        "cryptdevice",
        "cryptopts",
        "console",
        "quiet",
        "splash",
        "rhgb",
    ];

    private static readonly string[] DroppedPrefixes = ["rd.lvm", "rd.luks", "rd.md", "rd.dm"];

    public string Release => Kernel[KernelPrefix.Length..];

    /// <summary>Chooses the kernel that was running, or else the newest.</summary>
    /// <param name="files">The files in <c>/boot</c>.</param>
    /// <exception cref="HoldfastException"><c>machine.not-bootable</c>.</exception>
    public static BootConfiguration Choose(MachineDescription machine, IReadOnlyList<string> files)
    {
        if (machine.Architecture != "X64")
            throw NotBootable($"it is of an {machine.Architecture} machine, and only x86-64 is supported");
        var release = files
            .Where(name => name.StartsWith(KernelPrefix, StringComparison.Ordinal) && IsPlain(name))
            .Select(name => name[KernelPrefix.Length..])
            .OrderBy(one => one == machine.KernelRelease)
            .ThenBy(SortKey, StringComparer.Ordinal)
            .LastOrDefault()
            ?? throw NotBootable("it has no kernel in /boot");
        string[] initrds = [$"initrd.img-{release}", $"initramfs-{release}.img", $"initrd-{release}"];
        return new(
            KernelPrefix + release,
            initrds.FirstOrDefault(files.Contains),
            [.. machine.KernelCommandLine.Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(IsKept)]
        );
    }

    /// <summary>Returns <c>grub.cfg</c>. A kernel without an initrd finds its root only by the partition's UUID.</summary>
    public string ToGrub(Guid root, bool addsDrivers = false) =>
        $"linux '/boot/{Kernel}' root={(Initrd is null ? "PARTUUID" : "UUID")}={root} ro noresume console=tty0 console=ttyS0"
        + string.Concat(Arguments.Select(argument => $" '{argument}'"))
        + (addsDrivers ? " rd.hostonly=0" : "") // Otherwise dracut waits for the original's devices.
        + (Initrd is null ? "" : $"\ninitrd {(addsDrivers ? $"{DriverInitrd.Location} " : "")}'/boot/{Initrd}'")
        + "\nboot\n";

    private static bool IsPlain(string word) => !word.Any(letter => letter is '\'' or '"' || char.IsControl(letter));

    private static bool IsKept(string argument) =>
        IsPlain(argument)
        && !DroppedArguments.Contains(argument.Split('=')[0])
        && !DroppedPrefixes.Any(prefix => argument.StartsWith(prefix, StringComparison.Ordinal));

    private static string SortKey(string release) =>
        string.Concat(release.Split('.', '-').Select(part => part.PadLeft(12, '0')));

    private static HoldfastException NotBootable(string cause) =>
        new(
            ErrorKind.Invalid,
            "machine.not-bootable",
            $"The machine backup cannot become a bootable disk: {cause}.",
            "Restore its files with 'holdfast restore'."
        );
}
