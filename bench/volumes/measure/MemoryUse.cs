using System.Diagnostics;
using System.Globalization;
using Holdfast.Lab.Hosts;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>The resident memory on the attached node, which has both the server and a mount.</summary>
internal static class MemoryUse
{
    private const int Directories = 500;
    private const int Files = 500_000;
    private const int TargetMegabytes = 200;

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
        var (mount, server) = (ResidentOf(host, "mount"), ResidentOf(host, "server"));
        var (total, files) = (mount.Total + server.Total, mount.Files + server.Files);
        Table.PrintRow(
            $"Memory after walking {Files:N0} files",
            $"{total:0} MB (mount {mount.Total:0}, server {server.Total:0}); {files:0} MB of it are shared program files",
            "",
            null,
            $"at most {TargetMegabytes} MB",
            total <= TargetMegabytes
        );
    }

    private static (double Total, double Files) ResidentOf(LabHost host, string worker)
    {
        var id = VolumeSite.WorkersOn(host).Single(id => host.CommandLine(id)[2] == worker);
        var status = File.ReadLines($"/proc/{id}/status").Select(line => line.Split(':')).ToList();
        return (Megabytes("VmRSS"), Megabytes("RssFile"));

        double Megabytes(string field) =>
            long.Parse(status.Single(line => line[0] == field)[1][..^"kB".Length], CultureInfo.InvariantCulture)
            * 1024
            / 1e6;
    }
}
