using System.Diagnostics;
using System.Runtime.InteropServices;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>The resident memory on the attached node, which has both the server and a mount.</summary>
internal static class MemoryUse
{
    private const int Directories = 500;
    private const int Files = 500_000;

    /// <summary>Fills the disk before it becomes a volume.</summary>
    public static Task CreateFilesAsync(VolumeSite site) =>
        ShellAsync(
            site.Hosts[0],
            $$"""
            mkdir /tmp/disk; mount {{VolumeSite.Device}} /tmp/disk; mkdir /tmp/disk/tree; cd /tmp/disk/tree
            perl -e 'for $d (1..{{Directories}}) { mkdir $d; open(F, ">$d/$_") or die for 1..{{Files / Directories}} }'
            cd /; umount /tmp/disk
            """
        );

    public static async Task PrintAsync(VolumeSite site)
    {
        var (host, clock) = (site.Hosts[0], Stopwatch.StartNew());
        var walk = await host.RunAsync(
            [
                "sh",
                "-ec",
                $"cd {VolumeSite.MountPoint}/tree; ls | xargs -P 8 -I @ find @ -type f -size 0 -printf . | wc -c",
            ],
            TimeSpan.FromMinutes(20)
        );
        Check(walk.Output.Trim() == $"{Files}", $"the walk did not find {Files} files: {walk.Output}");
        await Console.Error.WriteLineAsync($"The walk took {clock.Elapsed.TotalSeconds:0} s.");
        var (mount, server) = (ResidentPages(host, "mount"), ResidentPages(host, "server"));
        Print("distinct pages", mount.Union(server).Count(), "");
        Print(
            "sum of RSS",
            mount.Count + server.Count,
            $" (mount {Megabytes(mount.Count):0}, server {Megabytes(server.Count):0})"
        );
    }

    private static double Megabytes(int pages) => (double)pages * Environment.SystemPageSize / 1e6;

    private static void Print(string measure, int pages, string detail) =>
        Table.PrintRow(
            $"Memory after walking {Files:N0} files, {measure}",
            $"{Megabytes(pages):0} MB{detail}",
            "",
            null
        );

    /// <summary>Returns the physical frame of each page that a worker has mapped.</summary>
    private static List<ulong> ResidentPages(LabHost host, string worker)
    {
        const ulong Present = 1ul << 63;
        const ulong FrameBits = (1ul << 55) - 1;
        var id = VolumeSite.WorkersOn(host).Single(id => host.CommandLine(id)[2] == worker);
        using var pageMap = File.OpenHandle($"/proc/{id}/pagemap");
        List<ulong> frames = [];
        foreach (var mapping in File.ReadLines($"/proc/{id}/maps").Select(line => line.Split(' ')))
        {
            if (!mapping[1].StartsWith('r'))
                continue;
            var pages = Array.ConvertAll(mapping[0].Split('-'), address =>
                Convert.ToUInt64(address, 16) / (ulong)Environment.SystemPageSize
            );
            var entries = new ulong[pages[1] - pages[0]];
            RandomAccess.Read(pageMap, MemoryMarshal.AsBytes(entries.AsSpan()), (long)pages[0] * sizeof(ulong));
            frames.AddRange(entries.Where(entry => (entry & Present) != 0).Select(entry => entry & FrameBits));
        }

        return frames;
    }
}
