using Holdfast.Leash.Native;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Suspension;

/// <summary>The cgroup (v2) below the leash's own that holds the processes of all roles, for freezing them.</summary>
internal sealed class RoleGroup : IDisposable
{
    private const string Prefix = "holdfast-roles-";
    private const int ExclusiveWithoutWaiting = 2 | 4; // LOCK_EX | LOCK_NB

    private static readonly string[] Hierarchies = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"];

    private readonly string _directory;
    private readonly int _lock;
    private readonly int _freeze;

    private RoleGroup(string directory, int lockDescriptor, int freezeDescriptor) =>
        (_directory, _lock, _freeze) = (directory, lockDescriptor, freezeDescriptor);

    /// <summary>Gets how many tasks one role may have; null without a limit.</summary>
    private long? TaskLimit { get; init; }

    /// <summary>Returns a shell command that moves the shell into the group, or exits.</summary>
    /// <param name="role">With a task limit, each role has a child group, which stays until the leash ends.</param>
    public string JoinCommand(string role)
    {
        var path = TaskLimit is null ? _directory : $"{_directory}/role-{role}";
        var group = $"'{path.Replace("'", "'\\''", StringComparison.Ordinal)}'";
        var create = TaskLimit is { } most
            ? $"[ -d {group} ] || mkdir -p {group}; echo {most} >{group}/pids.max; "
            : "";
        return $"{create}echo 0 >{group}/cgroup.procs || exit 125; ";
    }

    /// <summary>Undoes what would keep the next leash from starting. For a sweep.</summary>
    public static void ReleaseTaskReserve()
    {
        try
        {
            TaskReserve.Release(OwnGroup());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Without cgroups, no reserve was set.
        }
    }

    /// <summary>Creates the group. Logs the cause and returns null when the machine does not allow it.</summary>
    public static RoleGroup? TryCreate()
    {
        if (Environment.GetEnvironmentVariable("HOLDFAST_NO_SUSPEND") is { Length: > 0 })
        {
            Log.Write("no-freezer", "roles are killed at the deadline because HOLDFAST_NO_SUSPEND is set");
            return null;
        }

        try
        {
            var parent = OwnGroup();
            foreach (var abandoned in Directory.GetDirectories(parent, Prefix + "*"))
                RemoveIfUnlocked(abandoned);

            var directory = Path.Combine(parent, $"{Prefix}{BootClock.Now.BootNanoseconds:x}");
            Directory.CreateDirectory(directory);
            var held = TryLock(directory);
            var freeze = held < 0 ? -1 : Libc.Open($"{directory}/cgroup.freeze", Libc.O_WRONLY);
            if (freeze >= 0)
                return new(directory, held, freeze) { TaskLimit = TaskReserve.TrySet(parent, directory) };

            var error = Libc.LastError;
            Libc.close(held);
            throw new IOException($"Cannot open {directory}/cgroup.freeze: {error}.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.Write("no-freezer", $"roles cannot be suspended and are killed at the deadline: {error.Message}");
            return null;
        }
    }

    /// <summary>
    /// Freezes or thaws the group; false on failure. After a freeze no process returns to user space. As with
    /// SIGKILL, a system call that is already running may still finish.
    /// </summary>
    public unsafe bool SetFrozen(bool frozen)
    {
        var value = frozen ? (byte)'1' : (byte)'0';
        return Libc.write(_freeze, &value, 1) == 1;
    }

    public void Dispose()
    {
        Libc.close(_freeze);
        Libc.close(_lock);
        RemoveIfUnlocked(_directory);
    }

    private static string OwnGroup()
    {
        var root = Array.Find(Hierarchies, path => File.Exists($"{path}/cgroup.controllers"));
        var own = File.ReadLines("/proc/self/cgroup")
            .FirstOrDefault(line => line.StartsWith("0::", StringComparison.Ordinal));
        return root is null || own is null
            ? throw new IOException("cgroup v2 is not mounted.")
            : root + own[3..].TrimEnd('/');
    }

    /// <summary>A leash locks its group, so an unlocked one was left by a leash that was killed.</summary>
    private static int TryLock(string directory)
    {
        var descriptor = Libc.Open(directory, Libc.O_RDONLY);
        if (descriptor < 0 || Libc.flock(descriptor, ExclusiveWithoutWaiting) == 0)
            return descriptor;
        Libc.close(descriptor);
        return -1;
    }

    private static void RemoveIfUnlocked(string directory)
    {
        var held = TryLock(directory);
        if (held < 0)
            return;
        try
        {
            foreach (var role in Directory.GetDirectories(directory))
                Directory.Delete(role);
            Directory.Delete(directory);
        }
        catch (IOException)
        {
            // A process in it is still exiting. The next leash removes the group.
        }
        finally
        {
            Libc.close(held);
        }
    }
}
