using System.Collections.Immutable;
using System.ComponentModel;
using Holdfast.Linux.Databases;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Databases;

/// <summary>Where, and as which account, the programs of any engine run.</summary>
internal sealed record DatabaseSite(FileOwner Owner)
{
    /// <summary>Gets additional environment variables. Unlike arguments, they may hold a password.</summary>
    public ImmutableDictionary<string, string?> Variables { get; init; } = ImmutableDictionary<string, string?>.Empty;

    /// <summary>Gets the container whose programs are used; null for those of the host.</summary>
    public DatabaseContainer? Container { get; private init; }

    public ServerSandbox? Sandbox { get; init; }

    /// <summary>Programs that work on restored files run on this host.</summary>
    public static implicit operator DatabaseSite(FileOwner owner) => new(owner);

    /// <summary>The site of the programs that connect to the server of a data directory.</summary>
    public static DatabaseSite OfServer(string dataDirectory, FileOwner owner)
    {
        ArgumentException.ThrowIfNullOrEmpty(dataDirectory);
        return new(owner) { Container = DatabaseContainer.At(dataDirectory) };
    }

    /// <summary>Translates an absolute path that the server reported into one that this process can open.</summary>
    public string HostPath(string serverPath) => TryHostPath(serverPath) ?? throw OutsideVolumes(serverPath);

    /// <summary>Refuses a host path that a container's symlink leads to a file outside that container.</summary>
    public void RequireInside(string hostPath)
    {
        if (Container?.Contains(RealPath.Of(hostPath)) == false)
            throw OutsideVolumes(hostPath);
    }

    public string? TryHostPath(string serverPath) => Container is null ? serverPath : Container.HostPathOf(serverPath);

    /// <exception cref="HoldfastException"><c>tool.missing</c></exception>
    public ProcessSpec SpecOf(string program, IEnumerable<string> arguments)
    {
        if (Container is not null)
            return SpecInside(Container, program, arguments);
        var switches = FileOwner.Self.User == 0 && Owner.User != 0;
        // Servers are not in every user's PATH.
        var path = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin";
        Dictionary<string, string?> environment = new(Variables) { ["LC_ALL"] = "C", ["PATH"] = path };
        environment.TryAdd("TZ", "UTC");
        // setpriv starts even if the program is missing, and its exit code would pass for the program's.
        if (switches && !Exists(program, path))
            throw DatabaseProgram.Missing(program, new Win32Exception(Errno.NoSuchFile));
        if (switches)
            environment["HOME"] = null; // That account cannot read root's password file.
        // This process's variables must not lead its programs to another server.
        foreach (string variable in Environment.GetEnvironmentVariables().Keys)
        {
            if (variable.StartsWith("PG", StringComparison.Ordinal))
                environment[variable] = null;
        }

        ProcessSpec spec = new(program, arguments)
        {
            WorkingDirectory = "/",
            Environment = environment,
            User = switches ? new(Owner.User, Owner.Group, Groups: []) : null,
        };
        return Sandbox?.Wrap(spec) ?? spec;
    }

    private ProcessSpec SpecInside(DatabaseContainer container, string program, IEnumerable<string> arguments)
    {
        try
        {
            // A directory of programs is the host's, for restores.
            return container.SpecOf(
                Path.GetFileName(program),
                arguments,
                Variables.SetItem("LC_ALL", "C").SetItem("TZ", "UTC")
            );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw ContainerError(error.Message, "Run the backup as root, and the server as another user.");
        }
    }

    private HoldfastException OutsideVolumes(string path) =>
        ContainerError(
            $"'{path}' is not in a volume, or a symlink leads out of it",
            "Keep the server's files in volumes, without absolute symlinks."
        );

    private HoldfastException ContainerError(string cause, string hint) =>
        new(
            ErrorKind.Conflict,
            "database.container-unusable",
            $"The database in container {Container?.Name} cannot be backed up: {cause}.",
            hint
        );

    private static bool Exists(string program, string path) =>
        program.Contains('/')
            ? File.Exists(Path.GetFullPath(program, "/"))
            : path.Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));
}
