using Holdfast.Linux.Processes;
using Holdfast.Protection.Patterns;

namespace Holdfast.Protection.Databases;

/// <summary>Confines a temporary server to its own directories, without a network (ADR 167).</summary>
/// <param name="Unshare">The program that creates the namespaces.</param>
internal sealed record ServerSandbox(string Unshare)
{
    public const string DefaultUnshare = "unshare";

    // The arguments are pairs of a mode and a path, up to "--". The new root is built over /sys, which no server needs.
    private const string Script = """
        mask=$(umask); umask 022; root=/sys
        mount -nt tmpfs -o mode=755 sandbox $root
        mkdir -p $root/dev/shm $root/proc
        mount -n --rbind /proc $root/proc
        mount -nt tmpfs -o mode=1777 sandbox $root/dev/shm
        for device in null zero random urandom; do
            : >$root/dev/$device; mount -n --bind /dev/$device $root/dev/$device
        done
        while [ "$1" != -- ]; do
            case $1 in
            link) cp -P "$2" "$root$2" ;;
            hide) [ ! -S "$root$2" ] || mount -n --bind /dev/null "$root$2" ;;
            write) mkdir -p "$root$2"; mount -n --rbind "$2" "$root$2" ;;
            read)
                mkdir -p "$root$2"; mount -n --rbind "$2" "$root$2"
                findmnt -Rlno TARGET "$root$2" | while read -r each; do mount -no remount,bind,ro "$each"; done ;;
            esac
            shift 2
        done
        shift; umask "$mask"
        exec unshare --root=$root --wd=/ -- setpriv --inh-caps=-all --ambient-caps=-all --no-new-privs "$@"
        """;

    private static readonly string[] SystemDirectories = ["/usr", "/etc", "/bin", "/sbin", "/lib", "/lib64"];

    private string? Program { get; init; }

    private IReadOnlyList<string> Writable { get; init; } = [];

    /// <summary>Null if this account cannot create namespaces.</summary>
    public static async Task<ServerSandbox?> TryCreateAsync(string unshare, CancellationToken token)
    {
        var sandbox = new ServerSandbox(unshare);
        var site = new DatabaseSite(FileOwner.Self) { Sandbox = sandbox };
        return (await DatabaseProgram.TryAsync(site, "true", [], token)).ExitCode == 0 ? sandbox : null;
    }

    /// <param name="program">The server. The directory in which it is installed can be read.</param>
    public ServerSandbox For(string program, IReadOnlyList<string> writable) =>
        this with
        {
            Program = program,
            Writable = writable,
        };

    /// <summary>The process keeps its ID, so that signals reach the server.</summary>
    public ProcessSpec Wrap(ProcessSpec spec)
    {
        string[] user = FileOwner.Self.User == 0 ? [] : ["--user", "--map-current-user", "--keep-caps"];
        return spec with
        {
            Program = Unshare,
            User = null,
            Arguments =
            [
                .. user,
                .. (string[])["--mount", "--net", "--ipc", "--", "sh", "-euc", Script, "sandbox"],
                .. Mounts(spec.Environment["PATH"]!).SelectMany(mount => (string[])[mount.Mode, mount.Path]),
                "--",
                .. spec.User?.SetprivOptions() ?? [],
                "--",
                spec.Program,
                .. spec.Arguments,
            ],
        };
    }

    private static IEnumerable<string> WithRealPath(string path) => new[] { path, RealPath.Of(path) }.Distinct();

    private IEnumerable<(string Mode, string Path)> Mounts(string searchPath)
    {
        var system = SystemDirectories.Where(Directory.Exists).ToLookup(path => new FileInfo(path).LinkTarget is null);
        List<string> readable = [.. system[true]];
        foreach (var prefix in Installation(searchPath))
        {
            if (prefix != "/" && !SystemDirectories.Concat(readable).Any(known => PathParts.IsIn(prefix, known)))
                readable.Add(prefix);
        }

        // A network namespace does not stop a connection to a socket file.
        var sockets =
            from socket in UnixSocket.ListBound("/proc/self")
            where socket.Path.StartsWith('/') && File.Exists(socket.Path)
            select RealPath.Of(socket.Path);
        return
        [
            .. system[false].Select(path => ("link", path)),
            .. readable.Select(path => ("read", path)),
            .. from path in sockets.Distinct()
            where readable.Exists(directory => PathParts.IsIn(path, directory))
            select ("hide", path),
            .. Writable.SelectMany(WithRealPath).Select(path => ("write", path)),
        ];
    }

    // A program is in PREFIX/bin, and its libraries and plugins are beside that directory.
    private IEnumerable<string> Installation(string searchPath) =>
        Program is null
            ? []
            : searchPath
                .Split(':')
                .Select(directory => Path.GetFullPath(Path.Combine(directory, Program), "/"))
                .Where(File.Exists)
                .Take(1)
                .SelectMany(WithRealPath)
                .Select(file => Path.GetFullPath(Path.Combine(file, "../..")));
}
