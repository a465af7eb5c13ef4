using System.Globalization;
using Holdfast.Bench.Database;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>
/// Compares qemu's block layer on the volume with NBD to the attached node's disk. qemu does not resend an answered
/// write, so the NBD server must make each one durable first.
/// </summary>
internal sealed class VmDiskPaths(VolumeSite site, int runs)
{
    private const string Device = "/dev/shared/nbd-peer";
    private const string Disk = "/srv/nbd-peer";
    private const string Server = $"qemu-nbd --fork -t -f raw --cache=writethrough {Disk}/image";

    private static readonly (string Name, int Count, string Options)[] Jobs =
    [
        ("4 KiB read, depth 32", 15_000, "-d 32 -s 4k -S 36k"),
        ("4 KiB write, depth 32", 8000, "-w -d 32 -s 4k -S 36k"),
        ("1 MiB write, depth 4", 300, "-w -d 4 -s 1M"),
    ];

    public async Task PrintAsync()
    {
        var (attached, other) = (site.Hosts[0], site.Hosts[1]);
        using var disk = await MemoryDisk.CreateAsync();
        await disk.ShowAsync([attached], Device);
        await ShellAsync(
            attached,
            $"""
            mkdir {Disk}; mount {Device} {Disk}
            for top in {Disk} {VolumeSite.MountPoint}; do dd if=/dev/zero of=$top/image bs=1M count=128 conv=fsync; done
            """
        );
        await ShellAsync(attached, $"{Server} -k /tmp/nbd.sock --pid-file /tmp/nbd.pid >/dev/null 2>&1");
        await CompareAsync("attached node", attached, "-f raw nbd+unix:///?socket=/tmp/nbd.sock");
        await ShellAsync(
            attached,
            "kill $(cat /tmp/nbd.pid); while [ -e /tmp/nbd.sock ]; do sleep 0.1; done; sleep 0.5"
        );
        await ShellAsync(attached, $"{Server} >/dev/null 2>&1");

        // qemu-nbd leaves Nagle's algorithm on, so each batch of its short replies would wait for a delayed ACK.
        await ShellAsync(
            other,
            $"ip route add {attached.Address} dev $(ip -o route get {attached.Address} | cut -d' ' -f3) quickack 1"
        );
        await CompareAsync("another node", other, $"-f raw nbd://{attached.Address}");
    }

    private async Task CompareAsync(string subject, LabHost host, string nbd)
    {
        foreach (var (name, count, options) in Jobs)
        {
            List<double> volume = [];
            List<double> peer = [];
            for (var round = 0; round <= runs; round++)
            {
                volume.Add(
                    count / await TimeAsync(host, $"-c {count} {options} -f raw -t none {VolumeSite.MountPoint}/image")
                );
                peer.Add(count / await TimeAsync(host, $"-c {count} {options} {nbd}"));
            }

            var (ours, theirs) = (new Samples(volume[1..], "N0", "IOPS"), new Samples(peer[1..], "N0", "IOPS"));
            Table.PrintRow($"qemu, {name}, {subject}", ours, $"NBD: {theirs}", ours.Median / theirs.Median);
        }
    }

    // The last line is "Run completed in 1.234 seconds."
    private static async Task<double> TimeAsync(LabHost host, string arguments) =>
        double.Parse(
            (await ShellAsync(host, $"qemu-img bench {arguments}")).Split(' ')[^2],
            CultureInfo.InvariantCulture
        );
}
