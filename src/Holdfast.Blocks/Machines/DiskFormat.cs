using System.Buffers.Binary;
using System.Globalization;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Machines;

/// <summary>A GPT disk with GRUB for BIOS in its first partition and ext4 in its second.</summary>
internal static class DiskFormat
{
    /// <summary>The directory of the ext4 file system from which GRUB reads <c>grub.cfg</c>.</summary>
    public const string GrubDirectory = "/.holdfast-boot";

    public const long MiB = 1 << 20;

    private const string Grub = "/usr/lib/grub/i386-pc";
    private const long CoreSector = 2048;
    private const long RootOffset = 2 * MiB;

    // Where boot.img has the sector of core.img, and where core.img's first sector has that of its second.
    private const int CoreSectorField = 0x5C;
    private const int BlockListField = 0x1F4;
    private const int BootCodeBytes = 440;

    /// <exception cref="HoldfastException"><c>tool.missing</c>.</exception>
    public static void RequireGrub()
    {
        if (!File.Exists($"{Grub}/boot.img"))
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "tool.missing",
                "GRUB for BIOS is not installed, and a bootable disk needs it.",
                "Install the package grub-pc-bin."
            );
        }
    }

    /// <summary>Attaches the second partition. The last MiB is left to the backup of the partition table.</summary>
    public static LoopDevice AttachRoot(string path, long length) =>
        LoopDevice.Attach(path, RootOffset, length - RootOffset - MiB);

    /// <summary>Formats a file of zeroes.</summary>
    public static async Task CreateAsync(
        string path,
        SafeFileHandle file,
        Guid root,
        long files,
        CancellationToken token
    )
    {
        var length = RandomAccess.GetLength(file);
        var table = string.Create(
            CultureInfo.InvariantCulture,
            $"label: gpt\nstart={CoreSector}, size=1MiB, type=21686148-6449-6E6F-744E-656564454649\n"
                + $"start={RootOffset / 512}, size={(length - RootOffset - MiB) / 512}, type=linux, uuid={root}\n"
        );
        await Tool.RunAsync("sfdisk", ["--quiet", "--no-reread", "--no-tell-kernel", path], token, input: table);
        await InstallGrubAsync(file, token);

        // Older kernels and boot loaders refuse the two features.
        using var loop = AttachRoot(path, length);
        var inodes = Math.Min(Math.Max(2 * files, length / 16384), uint.MaxValue / 2)
            .ToString(CultureInfo.InvariantCulture);
        string[] features = ["-O", "^orphan_file,^metadata_csum_seed", "-E", "nodiscard,assume_storage_prezeroed=1"];
        await Tool.RunAsync(
            "mke2fs",
            ["-q", "-t", "ext4", "-b", "4096", "-N", inodes, "-U", $"{root}", .. features, loop.Path],
            token
        );
    }

    private static async Task InstallGrubAsync(SafeFileHandle file, CancellationToken cancellationToken)
    {
        var temporary = Path.GetTempFileName();
        try
        {
            string[] modules = ["biosdisk", "part_gpt", "ext2", "normal", "linux", "boot"];
            await Tool.RunAsync(
                "grub-mkimage",
                ["--format=i386-pc", $"--prefix=(,gpt2){GrubDirectory}", $"--output={temporary}", .. modules],
                cancellationToken
            );
            var boot = await File.ReadAllBytesAsync($"{Grub}/boot.img", cancellationToken);
            var core = await File.ReadAllBytesAsync(temporary, cancellationToken);
            BinaryPrimitives.WriteInt64LittleEndian(boot.AsSpan(CoreSectorField), CoreSector);
            BinaryPrimitives.WriteInt64LittleEndian(core.AsSpan(BlockListField), CoreSector + 1);
            RandomAccess.Write(file, boot.AsSpan(0, BootCodeBytes), 0);
            RandomAccess.Write(file, core, CoreSector * 512);
        }
        finally
        {
            File.Delete(temporary);
        }
    }
}
