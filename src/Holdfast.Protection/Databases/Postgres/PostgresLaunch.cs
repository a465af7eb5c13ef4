namespace Holdfast.Protection.Databases.Postgres;

/// <summary>How a supervisor runs PostgreSQL on a restored data directory.</summary>
/// <param name="Programs">PostgreSQL's bin directory.</param>
/// <param name="User">The account that owns the files.</param>
/// <param name="Superuser">A database role that exists in the backup.</param>
/// <param name="Port">The port, which also names the socket.</param>
public sealed record PostgresLaunch(string Programs, string User, string Superuser, string Port)
{
    /// <summary>Gets <c>unix_socket_directories</c>; null for the default of these programs.</summary>
    public string? SocketDirectories { get; init; }

    /// <summary>Gets whether it is a copy, which no client may reach in place of the source.</summary>
    public bool IsCopy { get; init; }

    /// <summary>The server in the foreground. It accepts connections only once it accepts writes.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="addresses">The addresses to listen on. With none, a replacement keeps its own setting.</param>
    public IReadOnlyList<string> Command(string directory, IReadOnlyList<string> addresses) =>
        [
            Path.Join(Programs, "postgres"),
            "-D",
            directory,
            "-p",
            Port,
            .. Option("-k", SocketDirectories),
            .. IsCopy || addresses.Count > 0 ? Option("-c", $"listen_addresses={string.Join(',', addresses)}") : [],
            .. Option("-c", "hot_standby=off"),
        ];

    /// <summary>A command that succeeds when that server accepts connections.</summary>
    public IReadOnlyList<string> ReadinessCommand() =>
        [
            Path.Join(Programs, "pg_isready"),
            .. Option("-h", SocketDirectories?.Split(',')[0].Trim(' ', '"')),
            "-p",
            Port,
            "-U",
            Superuser,
            "-d",
            "postgres",
        ];

    private static string[] Option(string name, string? value) => value is null ? [] : [name, value];
}
