using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Mounts;

internal static class MountWorkspace
{
    /// <summary>Runs a script in the workspace. Any failing command fails it.</summary>
    public static Task<ProcessResult> TryShellAsync(this Workspace workspace, string script) =>
        workspace.RunAsync(
            "bash",
            "-euo",
            "pipefail",
            "-c",
            $"export LC_ALL=C; cd \"$0\"; {script}",
            workspace.Root,
            Workspace.Program
        );

    public static async Task<string> ShellAsync(this Workspace workspace, string script) =>
        (await workspace.TryShellAsync(script)).Succeeded().TrimEnd();

    /// <summary>Runs <c>holdfast mount</c> on the directory <c>mnt</c> until it is ready.</summary>
    public static async Task<TestProcess> MountAsync(this Workspace workspace, params string[] options)
    {
        if (workspace.Mounts().Count == 0)
            Directory.CreateDirectory(workspace["mnt"]);
        var program = workspace.StartHoldfast(["mount", workspace["mnt"], .. options]);
        await program.WaitForOutputAsync("Mounted ");
        return program;
    }

    public static List<string> Mounts(this Workspace workspace) =>
        [.. File.ReadLines("/proc/self/mounts").Where(line => line.Contains(workspace.Root + "/"))];
}
