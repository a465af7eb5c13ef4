using System.Globalization;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Suspension;

/// <summary>
/// Limits the processes and threads of roles, so that the leash, the agents and etcd can always start theirs (ADR 182).
/// </summary>
internal static class TaskReserve
{
    // A cgroup that passes a controller on cannot hold processes itself.
    private const string OwnLeaf = "holdfast-node";

    /// <summary>Returns the limit of one role. Logs the cause and returns null if none can be set.</summary>
    /// <param name="service">The cgroup in which the leash was started.</param>
    /// <param name="roles">Its child for all roles, which is still empty.</param>
    public static long? TrySet(string service, string roles)
    {
        try
        {
            if (!File.ReadAllText($"{service}/cgroup.controllers").Split(' ', '\n').Contains("pids"))
                throw new IOException($"{service} lacks the pids controller.");
            if (File.ReadAllLines($"{service}/cgroup.procs").Length != 1)
                throw new IOException($"{service} also holds other processes.");

            var ceiling = CeilingOf(service);
            Directory.CreateDirectory($"{service}/{OwnLeaf}");
            Write($"{service}/{OwnLeaf}/cgroup.procs", "0");
            Write($"{service}/cgroup.subtree_control", "+pids");
            Write($"{roles}/pids.max", $"{ceiling / 4 * 3}");
            Write($"{roles}/cgroup.subtree_control", "+pids");
            return ceiling / 2;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.Write("no-task-limit", $"a role can use up the machine's process IDs: {error.Message}");
            return null;
        }
    }

    /// <summary>
    /// Lets systemd start the next leash in the service's cgroup. It removes that cgroup by itself, unless a killed
    /// process is slow to exit.
    /// </summary>
    /// <param name="own">The cgroup of the sweep: the service's, or a child of it.</param>
    public static void Release(string own)
    {
        var service = Path.GetFileName(own) is ".control" or OwnLeaf ? Path.GetDirectoryName(own)! : own;
        if (!Directory.Exists($"{service}/{OwnLeaf}") || File.ReadAllText($"{service}/{OwnLeaf}/cgroup.procs") != "")
            return;
        foreach (var group in Directory.GetDirectories(service).Append(service))
            Write($"{group}/cgroup.subtree_control", "-pids");
    }

    private static long CeilingOf(string group)
    {
        List<string> limits = ["/proc/sys/kernel/pid_max", "/proc/sys/kernel/threads-max"];
        for (; File.Exists($"{group}/cgroup.procs"); group = Path.GetDirectoryName(group)!)
            limits.Add($"{group}/pids.max");
        return limits
            .Where(File.Exists)
            .Min(file =>
                long.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var most) ? most : long.MaxValue
            );
    }

    // These files can be neither truncated nor locked.
    private static void Write(string path, string text)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        file.Write(System.Text.Encoding.ASCII.GetBytes(text));
    }
}
