using System.Collections.Immutable;
using System.ComponentModel;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Protection.Databases;

/// <summary>Where, and as which account, the programs of any engine run.</summary>
internal sealed record DatabaseSite(FileOwner Owner)
{
    /// <summary>Gets additional environment variables. Unlike arguments, they may hold a password.</summary>
    public ImmutableDictionary<string, string?> Variables { get; init; } = ImmutableDictionary<string, string?>.Empty;

    private string Root { get; init; } = "";

    /// <summary>Programs that work on restored files run on this host.</summary>
    public static implicit operator DatabaseSite(FileOwner owner) => new(owner);

    /// <summary>The site of the programs that connect to the server of a data directory.</summary>
    public static DatabaseSite OfServer(string dataDirectory, FileOwner owner)
    {
        ArgumentException.ThrowIfNullOrEmpty(dataDirectory);
        return new(owner);
    }

    /// <summary>Translates an absolute path that the server reported into one that this process can open.</summary>
    public string HostPath(string serverPath) => Root + serverPath;

    /// <exception cref="HoldfastException"><c>tool.missing</c></exception>
    public ProcessSpec SpecOf(string program, IEnumerable<string> arguments)
    {
        var switches = FileOwner.Self.User == 0 && Owner.User != 0;
        // Servers are not in every user's PATH.
        var path = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin";
        Dictionary<string, string?> environment = new(Variables) { ["LC_ALL"] = "C", ["TZ"] = "UTC", ["PATH"] = path };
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

        return new(program, arguments)
        {
            WorkingDirectory = "/",
            Environment = environment,
            User = switches ? new(Owner.User, Owner.Group, Groups: []) : null,
        };
    }

    private static bool Exists(string program, string path) =>
        program.Contains('/')
            ? File.Exists(Path.GetFullPath(program, "/"))
            : path.Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));
}
