using System.Globalization;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Linux.Databases;

/// <summary>The container of a running database server. Its programs and paths are not trusted (ADR 156).</summary>
public sealed class DatabaseContainer
{
    // In another PID namespace, /proc/self is missing. mariadb-backup and the dynamic loader then need to be told
    // where the program is.
    private const string Launcher = """
        PATH=$1; shift
        program=$(command -v "$0") || { echo "The container has no $0." >&2; exit 127; }
        export LD_ORIGIN_PATH="${program%/*}"
        exec "$program" "$@"
        """;

    private static readonly string[] Namespaces = ["user", "mnt", "net", "ipc", "uts", "cgroup"];

    private readonly ProcessEntry _server;
    private readonly string? _mountNamespace;
    private readonly IReadOnlyList<MountedFileSystem> _mounts;
    private readonly IReadOnlyList<MountedFileSystem> _hostMounts = MountTable.Read();

    private DatabaseContainer(string name, ProcessEntry server) =>
        (Name, _server, _mountNamespace, _mounts) = (name, server, server.Link("ns/mnt"), server.Mounts);

    public string Name { get; }

    /// <summary>Returns the container whose server runs in a directory of the host, or null.</summary>
    public static DatabaseContainer? At(string data)
    {
        var (proc, server) = DatabaseProcesses.At(data) is { } visible
            ? (HostProc.Own, visible)
            : (HostProc.Path, DatabaseProcesses.At(data, HostProc.Path));
        return server?.Container is { } name ? new(name, new(proc, $"{server.Pid}")) : null;
    }

    /// <summary>Whether the container has mounted a host path that has no symlinks.</summary>
    public bool Contains(string hostPath) => MountPaths.Translate(hostPath, _hostMounts, _mounts) is not null;

    /// <summary>Returns null if the host has not mounted the path, or a symlink leads out of the container.</summary>
    public string? HostPathOf(string path) =>
        MountPaths.Translate(Path.GetFullPath(path, "/"), _mounts, _hostMounts) is { } translated
        && Resolve(Path.TrimEndingDirectorySeparator(translated)) is var real
        && Contains(real)
            ? real
            : null;

    /// <summary>Runs one of its programs as the server's user, with none of this process's variables.</summary>
    /// <exception cref="IOException">The server has stopped.</exception>
    /// <exception cref="UnauthorizedAccessException">It cannot be entered safely.</exception>
    public ProcessSpec SpecOf(
        string program,
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string?> variables
    )
    {
        if (!Environment.IsPrivilegedProcess)
            throw new UnauthorizedAccessException("only root can enter a container");
        if (_server.Link("ns/mnt") != _mountNamespace)
            throw new IOException("its server has stopped");
        var (user, group) = (IdInside("Uid:", "uid_map"), IdInside("Gid:", "gid_map"));
        if (user == 0) // It would keep the capabilities that the runtime took from the container.
            throw new UnauthorizedAccessException("its server runs as root");

        // A job cannot join a PID namespace beside its own. An empty one hides the job's processes just as well.
        var isJob = _server.Proc != HostProc.Own;
        string[] emptyPidNamespace = isJob ? ["unshare", "--pid", "--fork", "--kill-child", "--"] : [];
        var joined =
            from name in isJob ? Namespaces : [.. Namespaces, "pid"]
            where HasOwn(name)
            select $"--{(name == "mnt" ? "mount" : name)}={_server.PathOf($"ns/{name}")}";
        var (root, beside) = (_server.PathOf("root"), Path.GetDirectoryName(_server.Link("exe")));
        string[] enter = ["nsenter", .. joined, $"--root={root}", $"--wd={root}", $"-S{user}", $"-G{group}", "--"];
        string[] command = ["/bin/sh", "-c", Launcher, program, $"{beside}:{ProcessSpec.SystemPath}", .. arguments];

        // setsid takes the administrator's terminal away, and setpriv the effect of setuid files.
        return new("setsid", ["--wait", "setpriv", "--no-new-privs", "--", .. emptyPidNamespace, .. enter, .. command])
        {
            WorkingDirectory = "/",
            InheritEnvironment = false,
            Environment = new Dictionary<string, string?>(variables) { ["PATH"] = ProcessSpec.SystemPath },
        };
    }

    private bool HasOwn(string name) => _server.Link($"ns/{name}") != (_server with { Id = "self" }).Link($"ns/{name}");

    // Each line of a map has the first ID inside, the first ID outside and a count (user_namespaces(7)).
    private long IdInside(string field, string map)
    {
        var line = _server.Read("status").Split('\n').First(line => line.StartsWith(field, StringComparison.Ordinal));
        var id = Numbers(line[field.Length..])[1];
        if (!HasOwn("user"))
            return id;
        var range = Numbers(_server.Read(map)).Chunk(3).FirstOrDefault(one => id >= one[1] && id < one[1] + one[2]);
        return range is null ? throw new IOException($"its {map} lacks the ID {id}") : range[0] + id - range[1];
    }

    private static long[] Numbers(string text) =>
        Array.ConvertAll(text.Split([' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries), number =>
            long.Parse(number, CultureInfo.InvariantCulture)
        );

    private static string Resolve(string path) =>
        Path.Exists(path)
            ? MountTable.RealPath(path)
            : Path.Join(Resolve(Path.GetDirectoryName(path)!), Path.GetFileName(path));
}
