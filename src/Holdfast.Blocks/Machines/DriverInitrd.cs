using System.Text;
using Holdfast.Protection.Machines;

namespace Holdfast.Blocks.Machines;

/// <summary>
/// An additional initrd with the guest's own modules for ext4 and for the disk controllers of virtual machines. An
/// initrd that was built for the original's hardware lacks them (ADR 143).
/// </summary>
/// <param name="directory">The kernel's module directory in the backup.</param>
/// <param name="dependencies">The text of its <c>modules.dep</c>.</param>
internal sealed class DriverInitrd(MachineSnapshot machine, string directory, string dependencies)
{
    public const string Location = $"{DiskFormat.GrubDirectory}/drivers.cpio";

    public const string UnavailableWarning =
        "The initrd is used unchanged. If it was built only for the original's hardware, it may lack ext4 or the new "
        + "disk controller. Then name a generic or rescue initrd and its kernel in "
        + $"{DiskFormat.GrubDirectory}/grub.cfg.";

    public const string DracutWarning =
        "The initrd of dracut gets additional drivers and rd.hostonly=0. If it still waits for a device of the "
        + $"original, name a generic or rescue initrd and its kernel in {DiskFormat.GrubDirectory}/grub.cfg.";

    private const string Root = "holdfast-drivers";

    // initramfs-tools sources the first, and dracut the second.
    private static readonly string[] Scripts = [$"conf/conf.d/{Root}", $"etc/conf.d/{Root}.conf"];

    // The checksums come first: ext4 and sd_mod need them, although modules.dep does not say so.
    private static readonly string[] Drivers =
    [
        "crc32c_generic",
        "crct10dif_generic",
        "crc64_rocksoft_generic",
        "ext4",
        "sd_mod",
        "virtio_pci",
        "virtio_blk",
        "virtio_scsi",
        "ahci",
        "ata_piix",
        "nvme",
        "vmw_pvscsi",
        "mptspi",
        "mptsas",
        "hv_storvsc",
        "xen-blkfront",
    ];

    /// <summary>Returns null unless the backup has initramfs-tools or dracut, and the modules.</summary>
    public static async Task<DriverInitrd?> FindAsync(
        MachineSnapshot machine,
        BootConfiguration boot,
        CancellationToken token
    )
    {
        if (boot.Initrd is null)
            return null;
        var hasTools = await machine.ReadTextAsync("/etc/initramfs-tools/initramfs.conf", token) is not null;
        if (!hasTools && !await HasDracutAsync(machine, token))
            return null;
        foreach (var path in (string[])[$"/usr/lib/modules/{boot.Release}", $"/lib/modules/{boot.Release}"])
        {
            if (await machine.ReadTextAsync($"{path}/modules.dep", token) is { } text)
                return new(machine, path, text);
        }

        return null;
    }

    public static async Task<bool> HasDracutAsync(MachineSnapshot machine, CancellationToken token) =>
        await machine.ReadBytesAsync("/usr/bin/dracut", token) is not null;

    public async Task<byte[]> BuildAsync(CancellationToken cancellationToken)
    {
        // Each line has a module and all that it depends on. A driver that is built into the kernel has none.
        var files = dependencies
            .Split('\n')
            .Select(line => line.Split([':', ' '], StringSplitOptions.RemoveEmptyEntries))
            .Where(paths => paths.Length > 0)
            .ToLookup(paths => Path.GetFileName(paths[0]).Split('.')[0]);
        var modules = Drivers.Where(files.Contains).ToList();
        var archive = new CpioArchive();
        foreach (var path in modules.SelectMany(name => files[name].First()).Distinct().Append("modules.dep.bin"))
        {
            if (await machine.ReadBytesAsync($"{directory}/{path}", cancellationToken) is { } content)
                archive.AddFile($"{Root}/lib/modules/{Path.GetFileName(directory)}/{path}", content);
        }

        // kmod looks in lib or in usr/lib, depending on its build.
        archive.AddLink($"{Root}/usr", ".");

        // The drivers of other hypervisors refuse to load, which is harmless.
        var script = $"/sbin/modprobe -d /{Root} -qab {string.Join(' ', modules)} 2>/dev/null || true\n";
        foreach (var path in Scripts)
            archive.AddFile(path, Encoding.UTF8.GetBytes(script));
        return archive.Finish();
    }
}
