using System.Diagnostics;
using System.Text;
using Holdfast.Testing;

namespace Holdfast.TestRunner;

/// <summary>A test host that has stopped making progress, with the processes that its tests started.</summary>
internal sealed class HungHost(int processId)
{
    private static readonly TimeSpan AttachLimit = TimeSpan.FromSeconds(30);

    private readonly ProcessEntry?[] _processes =
    [
        ProcessEntry.Read(processId),
        .. ProcessEntry.DescendantsOf(processId),
    ];

    // Reading the stacks takes time, in which a process can exit and another can get its ID.
    private IEnumerable<int> Running => _processes.Where(one => one is { IsRunning: true }).Select(one => one!.Id);

    /// <summary>Returns the kernel's stacks of every thread, which need root, and then those of .NET.</summary>
    public async Task<string> DescribeAsync()
    {
        var text = new StringBuilder();
        foreach (var id in Running)
        {
            text.AppendLine($"== Process {id} in the kernel");
            foreach (var thread in ThreadsOf(id))
                text.Append($"Thread {Path.GetFileName(thread)} {Read($"{thread}/comm")}{Read($"{thread}/stack")}");
        }

        // The maps of a process cannot be read while it is stuck in a page fault, but the names of its threads can.
        foreach (var id in Running.Where(id => ThreadsOf(id).Any(IsOfRuntime)))
            text.AppendLine($"== Process {id} in .NET").AppendLine(await ReadManagedStacksAsync(id));
        return text.ToString();
    }

    /// <summary>Kills them all. A thread that waits for FUSE ends only when that connection is aborted.</summary>
    public async Task KillAsync()
    {
        var mounts = Running
            .Where(id => id == processId)
            .SelectMany(FuseMountsOf)
            .Except(FuseMountsOf(Environment.ProcessId))
            .ToList();
        var parent = ProcessEntry.Read(processId)?.ParentId;
        foreach (var id in Running)
            _ = NativeMethods.Kill(id, ProcessSignal.Kill);
        foreach (var mount in mounts)
        {
            string[] unmount = ["umount", "--force", "--no-canonicalize", "--internal-only", mount];
            await TestProcess.RunAsync("nsenter", ["--target", $"{parent}", "--mount", .. unmount]);
        }
    }

    private static bool IsOfRuntime(string thread) => Read($"{thread}/comm") == ".NET Finalizer\n";

    private static List<string> FuseMountsOf(int id)
    {
        try
        {
            var mounts = MountPoints.Of(id).Where(mount => mount.Type.StartsWith("fuse.", StringComparison.Ordinal));
            return [.. mounts.Select(mount => mount.Path)];
        }
        catch (IOException)
        {
            return []; // It has exited.
        }
    }

    private static async Task<string> ReadManagedStacksAsync(int id)
    {
        string[] arguments = [typeof(HungHost).Assembly.Location, ManagedStacks.Option, $"{id}"];
        try
        {
            var result = await TestProcess.RunAsync(new ProcessStartInfo("dotnet", arguments), AttachLimit);
            return result.Output + result.Errors;
        }
        catch (TimeoutException blocked)
        {
            return blocked.Message;
        }
    }

    private static string[] ThreadsOf(int id)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{id}/task");
        }
        catch (IOException)
        {
            return []; // It has exited.
        }
    }

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
