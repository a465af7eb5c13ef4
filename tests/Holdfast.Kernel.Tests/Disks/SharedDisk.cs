using System.Diagnostics;

namespace Holdfast.Kernel.Tests.Disks;

/// <summary>
/// A SCSI disk in memory that is there twice: the kernel's own target exports it by iSCSI, and two initiators log in. Two machines see one disk like that.
/// </summary>
/// <remarks>Not by the kernel's loopback target, which would be simpler: there, Linux 6.1 waits for itself in PREEMPT AND ABORT.</remarks>
internal sealed class SharedDisk : IAsyncDisposable
{
    private const string Target = "/sys/kernel/config/target", Name = "iqn.2026-01.test.holdfast:shared";

    private SharedDisk(string[] paths) => Paths = paths;

    /// <summary>Gets the disk's devices, one for each machine.</summary>
    public string[] Paths { get; }

    /// <summary>Loads the drivers and starts the iSCSI initiator.</summary>
    public static Task PrepareAsync() =>
        ShellAsync("""
            mkdir -p /etc/target/pr # The target writes reservations down, so that they outlive its own power.
            modprobe -a configfs target_core_mod iscsi_target_mod iscsi_tcp sd_mod
            mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config
            mkdir -p /etc/iscsi /run/lock/iscsi
            echo InitiatorName=iqn.2026-01.test.holdfast:machine >/etc/iscsi/initiatorname.iscsi
            pidof iscsid >/dev/null || iscsid
            """);

    public static async Task<SharedDisk> CreateAsync(int initiators = 2)
    {
        await PrepareAsync();
        await ShellAsync($"""
            disk={Target}/core/rd_mcp_0/shared
            mkdir -p $disk
            echo rd_pages=16384 >$disk/control
            echo holdfast >$disk/wwn/vpd_unit_serial
            echo 1 >$disk/enable
            group={Target}/iscsi/{Name}/tpgt_1
            mkdir -p $group/lun/lun_0 $group/np/127.0.0.1:3260
            ln -s $disk $group/lun/lun_0/port
            echo 0 >$group/attrib/authentication
            echo 1 >$group/attrib/generate_node_acls
            echo 1 >$group/attrib/cache_dynamic_acls
            echo 0 >$group/attrib/demo_mode_write_protect
            echo 1 >$group/enable
            for machine in $(seq -f m%g {initiators}); do
              iscsiadm -m iface -I $machine -o new
              iscsiadm -m iface -I $machine -o update -n iface.initiatorname -v iqn.2026-01.test.holdfast:$machine
              iscsiadm -m node -o new -T {Name} -p 127.0.0.1:3260,1 -I $machine
              iscsiadm -m node -T {Name} -p 127.0.0.1:3260,1 -I $machine --login
            done
            """);
        var paths = await WaitForDevicesAsync(initiators);
        await ShellAsync($"mkfs.ext4 -q {paths[0]}");
        return new(paths);
    }

    /// <summary>Waits until the machine has this many SCSI disks, and returns them.</summary>
    public static async Task<string[]> WaitForDevicesAsync(int count)
    {
        var paths = (await ShellAsync($$"""
            for try in $(seq 500); do
              set --
              for disk in /sys/class/scsi_disk/*/device/block/*; do
                if [ -b "/dev/${disk##*/}" ]; then set -- "$@" "/dev/${disk##*/}"; fi
              done
              [ $# -lt {{count}} ] || break
              sleep 0.02
            done
            printf '%s\n' "$@"
            """)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(count, paths.Length);
        return paths;
    }

    /// <summary>Runs a script that must succeed; returns what it printed.</summary>
    public static async Task<string> ShellAsync(string script)
    {
        using var process = Process.Start(new ProcessStartInfo("sh", ["-ec", $"exec 2>&1\n{script}"]) { RedirectStandardOutput = true, RedirectStandardInput = true })!;
        process.StandardInput.Close();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{script}\nexit code {process.ExitCode}: {output}");
    }

    public async ValueTask DisposeAsync() => await ShellAsync($"""
        iscsiadm -m node -T {Name} --logout
        iscsiadm -m node -T {Name} -o delete
        group={Target}/iscsi/{Name}/tpgt_1
        echo 0 >$group/enable
        rm $group/lun/lun_0/port
        rmdir $group/lun/lun_0 $group/np/* $group {Target}/iscsi/{Name} {Target}/core/rd_mcp_0/shared
        for machine in $(seq -f m%g {Paths.Length}); do iscsiadm -m iface -I $machine -o delete; done
        """);
}
