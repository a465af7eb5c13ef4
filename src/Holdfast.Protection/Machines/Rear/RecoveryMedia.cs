using Holdfast.Linux.Files;

namespace Holdfast.Protection.Machines.Rear;

/// <summary>
/// Builds a bootable ISO image from this machine's kernel and tools, with Holdfast and an iSCSI initiator. It has no
/// secret, address or disk layout of this machine, so it serves every machine with the same system and firmware.
/// </summary>
public static class RecoveryMedia
{
    // Read when the image is built and again when it runs.
    private const string SiteSettings = """
        ISO_PREFIX=holdfast
        ISO_VOLID=HOLDFAST
        ISO_DEFAULT=manual
        REAR_INITRD_COMPRESSION=fast
        SSH_FILES=no
        USE_RESOLV_CONF=no
        USE_DHCLIENT=no
        EXCLUDE_RUNTIME_LOGFILE=yes
        KERNEL_CMDLINE+=" noip"
        REQUIRED_PROGS+=(iscsid iscsiadm iscsi-iname lsblk findmnt blkid wipefs blockdev setpriv setsid)
        PROGS+=(ssh rclone dhclient sha256sum swapoff)

        # ReaR would take only the tools that this machine's own layout needs.
        PROGS+=(lvm dmsetup thin_check mdadm mdmon parted partprobe mkswap mke2fs xfs_admin btrfs chattr lsattr)

        # Without these, ReaR takes GRUB 2 for GRUB Legacy. It omits them silently if probing /boot fails.
        PROGS+=(grub-probe grub2-probe)

        """;

    private const string BuildSettings = """
        COPY_AS_IS=("$SHARE_DIR")
        EXCLUDE_NETWORK_INTERFACES=($(ls /sys/class/net))
        for library in libcrypto.so.3 libssl.so.3 libzstd.so.1 libsqlite3.so.0 libstdc++.so.6 libgcc_s.so.1 \
            libm.so.6 libdl.so.2 librt.so.1 libpthread.so.0; do
          LIBS+=($(ldconfig -p | awk -v name=$library '$1 == name { print $NF }'))
        done

        mkdir -p "$ROOTFS_DIR"/{bin,opt/holdfast,etc/iscsi,etc/scripts/system-setup.d}
        tar -C "$HOLDFAST_PROGRAM" --mode=a-x,a+X --exclude='*.pdb' --exclude=./console --exclude=./share \
          --exclude=libcoreclrtraceptprovider.so -c . | tar -C "$ROOTFS_DIR/opt/holdfast" -x
        test "${PIPESTATUS[*]}" = "0 0" || Error "Cannot copy $HOLDFAST_PROGRAM"
        chmod +x "$ROOTFS_DIR/opt/holdfast/holdfast"
        ln -s ../opt/holdfast/holdfast "$ROOTFS_DIR/bin/holdfast"
        : >"$ROOTFS_DIR/etc/mac-addresses"

        # With the name of a running node, the initiator would take over that node's sessions.
        echo 'echo "InitiatorName=$(iscsi-iname)" >/etc/iscsi/initiatorname.iscsi' \
          >"$ROOTFS_DIR/etc/scripts/system-setup.d/70-iscsi-name.sh"

        """;

    /// <summary>Gets whether this process runs on recovery media.</summary>
    public static bool IsRunning => File.Exists("/etc/rear-release");

    /// <param name="program">The directory of the Holdfast build, with its runtime.</param>
    /// <param name="target">The absolute path of the image. It is replaced only when the new one is complete.</param>
    /// <exception cref="HoldfastException"><c>machine.needs-root</c>, <c>tool.missing</c> or <c>rear.failed</c>.</exception>
    public static async Task BuildAsync(string program, string target, Action<string> log, CancellationToken token)
    {
        MachineProbe.RequireRoot("Building recovery media");
        Require(RearProgram.IsInstalled, "'rear' is not installed.", "Install the package rear.");
        Require(
            File.Exists("/usr/sbin/iscsid") || File.Exists("/sbin/iscsid"),
            "'iscsid' is not installed.",
            "Install the package open-iscsi."
        );
        Require(
            Directory.Exists(Path.Join(program, "runtime")),
            $"{program} has no .NET runtime.",
            "Use an installed Holdfast, or dist/holdfast."
        );

        var work = Directory.CreateTempSubdirectory("holdfast-rear-");
        var partial = $"{target}.partial";
        try
        {
            var settings = work.CreateSubdirectory("settings").FullName;
            await File.WriteAllTextAsync(
                Path.Join(settings, "site.conf"),
                RearProgram.CommonSettings + SiteSettings,
                token
            );
            await File.WriteAllTextAsync(
                Path.Join(settings, "mkrescue.conf"),
                RearProgram.StateIn(work.CreateSubdirectory("state").FullName)
                    + $"ISO_DIR={RearProgram.Quote(work.FullName)}\nHOLDFAST_PROGRAM={RearProgram.Quote(program)}\n{BuildSettings}",
                token
            );
            await RearProgram.RunAsync(["-v", "-c", settings, "mkrescue"], "/", Log, token);
            File.Move(Path.Join(work.FullName, "holdfast.iso"), partial, overwrite: true);
            using (var image = File.OpenHandle(partial))
                RandomAccess.FlushToDisk(image);
            File.Move(partial, target, overwrite: true);
            DurableFolder.Sync(Path.GetDirectoryName(target)!);
        }
        finally
        {
            File.Delete(partial);
            work.Delete(recursive: true);
        }

        Task<string?> Log(string line)
        {
            log(line);
            return Task.FromResult<string?>(null);
        }
    }

    private static void Require(bool isMet, string message, string hint)
    {
        if (!isMet)
            throw new HoldfastException(ErrorKind.Unavailable, "tool.missing", message, hint);
    }
}
