using System.Globalization;
using Holdfast.Blocks.Tests.Mounts;
using Holdfast.Blocks.Tests.Support;
using ProcessFiles = Holdfast.Linux.Processes.ProcessFiles;

namespace Holdfast.Blocks.Tests.ImageFiles;

/// <summary>A workspace whose commands use helper VMs, which end with it.</summary>
internal sealed class HelperLab(Workspace workspace) : IAsyncDisposable
{
    public Workspace Workspace => workspace;

    public static async Task<HelperLab> CreateAsync()
    {
        var workspace = await Workspace.CreateAsync();
        workspace.Variables["HOLDFAST_HOST_MOUNT"] = "";
        workspace.Variables["HOLDFAST_INSIDE_IDLE"] = "5m";
        // The helpers inherit it, which tells them from those of other tests.
        workspace.Variables["TMPDIR"] = Directory.CreateDirectory(workspace["tmp"]).FullName;
        workspace.Variables["LIBGUESTFS_CACHEDIR"] = "/var/tmp";
        return new(workspace);
    }

    /// <summary>Runs a script in a VM with the tools of every file system. $a and $b name its first disks.</summary>
    public async Task BuildAsync(string options, string script)
    {
        // The kernel names disks in the order in which they answer, so /dev/sda can be the VM's own root.
        const string FindDisks = """
            a=/dev/$(ls /sys/bus/scsi/devices/*:0:0:0/block) b=/dev/$(ls /sys/bus/scsi/devices/*:0:1:0/block)
            """;
        await File.WriteAllTextAsync(workspace["build.sh"], $"{FindDisks}\n{script}");
        await File.WriteAllTextAsync(
            workspace["build.fish"],
            "run\ndebug-upload build.sh /tmp/build 0700\ndebug sh 'bash -eu /tmp/build'\n"
        );
        var build = workspace.Start(
            "sh",
            "-c",
            $"cd \"$0\"; LIBGUESTFS_BACKEND=direct LIBGUESTFS_BACKEND_SETTINGS=force_tcg guestfish {options} <build.fish",
            workspace.Root
        );
        (await build.WaitForExitAsync(TimeSpan.FromMinutes(10))).Succeeded();
    }

    public Task<string> ShellAsync(string script) => workspace.ShellAsync(script);

    public Task<ProcessResult> TryShellAsync(string script) => workspace.TryShellAsync(script);

    public List<int> FindProcesses(string name) =>
        [
            .. ProcessFiles
                .Others()
                .Where(id => ProcessFiles.NameOf(id).StartsWith(name, StringComparison.Ordinal))
                .Where(id => Read(id, "environ").Contains($"TMPDIR={workspace["tmp"]}\0", StringComparison.Ordinal)),
        ];

    public static string Read(int process, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/{file}");
        }
        catch (IOException)
        {
            return "";
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var id in FindProcesses("holdfast"))
            await TestProcess.RunAsync("sh", "-c", "kill $0", id.ToString(CultureInfo.InvariantCulture));
        await Wait.UntilAsync(
            () => FindProcesses("qemu").Count + FindProcesses("holdfast").Count == 0,
            "the end of the helpers"
        );
        workspace.Dispose();
    }
}
