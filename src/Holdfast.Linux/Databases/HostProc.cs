using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Linux.Databases;

/// <summary>The host's procfs. A job has its own PID namespace, whose procfs is mounted over the host's.</summary>
public static class HostProc
{
    public const string Own = "/proc";

    private static readonly Lazy<string> Found = new(Find);

    /// <summary>Gets a path that children can also open. It is <see cref="Own"/> except in root's jobs.</summary>
    public static string Path => Found.Value;

    private static unsafe string Find()
    {
        if (!Environment.IsPrivilegedProcess || MountTable.Read().Count(mount => mount.Target == Own) < 2)
            return Own;

        // Only the child's copy of the mount is removed. The descriptor outlasts the child, and is never closed.
        const string Script = "umount --no-mtab --lazy /proc && echo && read -r _";
        using var child = ChildProcess.Start(new("unshare", ["--mount", "--propagation=private", "sh", "-c", Script]));
        if (child.StandardOutput.ReadLine() is null)
            return Own;
        fixed (byte* path = System.Text.Encoding.UTF8.GetBytes($"{Own}/{child.Id}/root{Own}\0"))
        {
            var descriptor = LibC.openat(LibC.AtCurrentDirectory, path, LibC.CloseOnExec, 0);
            return descriptor < 0 ? Own : $"{Own}/{Environment.ProcessId}/fd/{descriptor}";
        }
    }
}
