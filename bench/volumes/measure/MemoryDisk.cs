using System.Diagnostics;
using Holdfast.Lab.Hosts;
using Microsoft.Win32.SafeHandles;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Bench.Volumes;

/// <summary>
/// ext4 on a loop device in memory, which the kernel frees after its last user. The lab's own disks simulate power
/// cuts in a FUSE server, whose speed would hide that of the subjects.
/// </summary>
internal sealed class MemoryDisk(string device, SafeFileHandle holder) : IDisposable
{
    public static async Task<MemoryDisk> CreateAsync()
    {
        const string Script = """
            image=$(mktemp -p /dev/shm); trap 'rm "$image"' EXIT
            truncate -s 2G "$image"
            mkfs.ext4 -q -N 520000 -J size=64 -E lazy_itable_init=0,lazy_journal_init=0 "$image"
            losetup --find --show "$image"
            """;
        var device = await RunAsync(Script);
        var disk = new MemoryDisk(device, File.OpenHandle(device));
        await RunAsync($"losetup --detach {device}");
        return disk;
    }

    public async Task ShowAsync(IEnumerable<LabHost> hosts, string path)
    {
        foreach (var host in hosts)
            await ShellAsync(host, $"mknod {path} b 7 {device["/dev/loop".Length..]}");
    }

    public void Dispose() => holder.Dispose();

    private static async Task<string> RunAsync(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { RedirectStandardOutput = true })!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Check(shell.ExitCode == 0, $"this failed:\n{script}");
        return output.Trim();
    }
}
