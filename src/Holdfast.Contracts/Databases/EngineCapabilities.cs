namespace Holdfast.Contracts.Databases;

/// <summary>What a database engine supports. Policies, jobs, coverage, the CLI and the console read it.</summary>
/// <param name="Name">Its name in configuration and in snapshots.</param>
/// <param name="LogName">What its transaction log is called in a sentence.</param>
public sealed record EngineCapabilities(string Name, string Title, string LogName)
{
    /// <summary>The record format that added MySQL, binary logs and their keys.</summary>
    public const int BinaryLogFormat = 4;

    public static IReadOnlyList<EngineCapabilities> All { get; } =
    [
        new("postgresql", "PostgreSQL", "WAL")
        {
            UsesSpool = true,
            HasInstantRestore = true,
            Signature = new(
                Programs: ["postgres", "postmaster", "pg_ctl"],
                DataOptions: ["-D", "--pgdata"],
                Services: ["postgresql"],
                OcfAgent: "pgsql",
                OcfDataParameter: "pgdata"
            )
            {
                DataVariable = "PGDATA",
                RequiresData = true,
            },
        },
        new("mariadb", "MariaDB", "binary log")
        {
            UsesBinaryLog = true,
            Signature = new(
                Programs: ["mariadbd", "mysqld", "mariadbd-safe", "mysqld_safe"],
                DataOptions: ["--datadir"],
                Services: ["mariadb", "mysql", "mysqld"],
                OcfAgent: "mysql",
                OcfDataParameter: "datadir"
            ),
        },
        // It is declared like MariaDB, and told apart once it runs.
        new("mysql", "MySQL", "binary log")
        {
            UsesBinaryLog = true,
            UsesClone = true,
            SinceFormat = BinaryLogFormat,
        },
    ];

    public static EngineCapabilities Default => All[0];

    public static IReadOnlyList<string> Names { get; } = [.. All.Select(engine => engine.Name)];

    /// <summary>Gets the names as a phrase: "a, b or c".</summary>
    public static string Choices => $"{string.Join(", ", Names.SkipLast(1))} or {Names[^1]}";

    /// <summary>Gets whether the server archives its log into a directory, which a log backup empties.</summary>
    public bool UsesSpool { get; init; }

    /// <summary>Gets whether it has a binary log with GTIDs, and takes a socket, option file and password.</summary>
    public bool UsesBinaryLog { get; init; }

    /// <summary>Gets whether a base backup needs a directory for a temporary clone.</summary>
    public bool UsesClone { get; init; }

    public bool HasInstantRestore { get; init; }

    /// <summary>Gets how coverage finds its server in a role; null if only the running server shows that.</summary>
    public ServerSignature? Signature { get; init; }

    /// <summary>Gets the first record format whose nodes all have this engine.</summary>
    public int SinceFormat { get; init; } = 1;

    /// <param name="name">Null for the default engine.</param>
    public static EngineCapabilities? Find(string? name) =>
        name is null ? Default : All.FirstOrDefault(engine => engine.Name == name);

    public static string LogNameOf(string? name) => Find(name)?.LogName ?? "log";
}
