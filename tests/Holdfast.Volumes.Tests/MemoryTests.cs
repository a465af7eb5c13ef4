using System.Globalization;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Processes;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.VolumeCampaigns)]
public sealed class MemoryTests(Xunit.Abstractions.ITestOutputHelper output)
{
    [RootFact]
    [Slow]
    public async Task Client_and_server_together_stay_under_200_MB_after_walking_500000_files()
    {
        await using var disk = await TestDisk.CreateAsync(megabytes: 2000, inodes: 520_000);
        await disk.RunAsync(
            """mkdir a; cd disk; perl -e 'for $d (1..500) { mkdir $d; open(F, ">$d/$_") or die for 1..1000 }'"""
        );
        var (socket, mount) = ($"{disk.Workspace}/a.sock", $"{disk.Workspace}/a");
        using var server = LabNode.StartProgram("serve", disk.Path, socket, "a");
        using var client = LabNode.StartProgram("mount", mount, socket, $"{Wait.Limit}", $"{Wait.Limit}");
        try
        {
            Assert.Equal("mounted", await client.StandardOutput.ReadLineAsync());

            Assert.Equal("500000", await disk.RunAsync("find a -type f -size 0 | wc -l"));

            output.WriteLine($"Client: {ResidentBytes(client) >> 20} MiB. Server: {ResidentBytes(server) >> 20} MiB.");
            Assert.InRange(ResidentBytes(client) + ResidentBytes(server), 1, 200_000_000);
        }
        finally
        {
            client.Kill();
            server.Kill();
            await Task.WhenAll(client.WaitForExitAsync(default), server.WaitForExitAsync(default));
            await FuseMount.ClearDeadAsync(mount);
        }
    }

    private static long ResidentBytes(ChildProcess process) =>
        long.Parse(File.ReadAllText($"/proc/{process.Id}/statm").Split(' ')[1], CultureInfo.InvariantCulture)
        * Environment.SystemPageSize;
}
