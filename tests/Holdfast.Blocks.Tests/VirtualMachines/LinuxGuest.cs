namespace Holdfast.Blocks.Tests.VirtualMachines;

/// <summary>A disk with GRUB, Debian's kernel, an initramfs, and BusyBox with acpid on an ext4 root.</summary>
internal static class LinuxGuest
{
    public const string Grub = "/usr/lib/grub/i386-pc";

    public const string DestroyRoot = "dd if=/dev/urandom of=disk.img bs=1M seek=33 count=4 conv=notrunc";

    /// <summary>Gets the unpacked kernel package that the kernel tests also use; null if there is none.</summary>
    public static string? Kernel { get; } = FindKernel();

    public static string Script => CreateScript();

    /// <param name="modules">Further kernel modules to load.</param>
    /// <param name="service">A shell command that the guest runs once it has booted.</param>
    public static string CreateScript(string modules = "", string service = "") =>
        $$"""
            kernel='{{Kernel}}'
            release=$(ls "$kernel/lib/modules")
            mkdir -p boot/grub initrd/bin initrd/dev initrd/root root/bin root/dev root/proc root/etc/acpi/PWRF
            for tree in initrd root; do
              cp /bin/busybox $tree/bin
              for tool in sh mount umount insmod sleep switch_root init acpid poweroff; do
                ln -s busybox $tree/bin/$tool
              done
            done

            echo '#!/bin/sh -e' >initrd/init
            modules='ahci sd_mod crc32c_generic ext4 button evdev {{modules}}'
            modprobe -d "$kernel" -S "$release" -C /dev/null --show-depends -a $modules |
              awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
              cp "$module" initrd
              echo "insmod /${module##*/} || true" >>initrd/init
            done
            cat >>initrd/init <<'END'
            mount -t devtmpfs dev /dev
            until [ -e /dev/sda2 ]; do sleep 1; done
            mount -t ext4 /dev/sda2 /root
            mount --move /dev /root/dev
            exec switch_root /root /bin/init
            END
            printf '#!/bin/sh\npoweroff\n' >root/etc/acpi/PWRF/00000080
            echo '{{service}}' >root/etc/service
            cat >root/etc/inittab <<'END'
            ::sysinit:/bin/mount -t proc proc /proc
            ::respawn:/bin/acpid -f -l /acpid.log
            ::once:/bin/sh /etc/service
            ::askfirst:/bin/sh
            ::shutdown:/bin/umount -a -r
            END
            chmod +x initrd/init root/etc/acpi/PWRF/00000080

            (cd initrd && find . | cpio --quiet -o -H newc -R 0:0) >boot/initrd
            cp "$kernel/boot/vmlinuz-$release" boot/vmlinuz
            printf 'linux /vmlinuz quiet\ninitrd /initrd\nboot\n' >boot/grub/grub.cfg
            truncate -s 64M disk.img
            printf 'start=1M, size=32M, bootable\nstart=33M\n' | sfdisk -q --no-tell-kernel disk.img
            mke2fs -q -F -t ext2 -d boot -E offset=1048576 disk.img 32M
            mke2fs -q -F -t ext4 -d root -E offset=34603008 disk.img 31M
            grub-mkimage -O i386-pc -p '(hd0,msdos1)/grub' -o core.img biosdisk part_msdos ext2 normal linux boot
            dd if={{Grub}}/boot.img of=disk.img bs=440 count=1 conv=notrunc
            dd if=core.img of=disk.img seek=1 conv=notrunc
            """;

    private static string? FindKernel()
    {
        if (Environment.GetEnvironmentVariable("HOLDFAST_KERNEL") is { Length: > 0 } chosen)
            return chosen;
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (Path.Join(folder.FullName, "artifacts/kernel") is var kernel && Directory.Exists(kernel))
                return kernel;
        }

        return null;
    }
}

internal sealed class LinuxGuestFactAttribute : Xunit.FactAttribute
{
    public LinuxGuestFactAttribute() =>
        Skip =
            LinuxGuest.Kernel is null ? "There is no kernel in artifacts/kernel; ./test --area fetches Debian's."
            : !Directory.Exists(LinuxGuest.Grub) ? "The package grub-pc-bin is missing."
            : null;
}
