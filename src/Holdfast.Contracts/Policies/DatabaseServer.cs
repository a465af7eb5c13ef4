namespace Holdfast.Contracts.Policies;

/// <summary>How a node reaches a database server.</summary>
public sealed record DatabaseServer
{
    /// <summary>Gets <c>postgresql</c> (the default), <c>mariadb</c> or <c>mysql</c>.</summary>
    public string Engine { get; init; } = "postgresql";

    /// <summary>Gets the data folder, an absolute path.</summary>
    public required string Data { get; init; }

    /// <summary>Gets the folder to which the server archives its log; null when it does not. PostgreSQL only.</summary>
    public string? Spool { get; init; }

    /// <summary>Gets the superuser to connect as; null for the engine's usual one.</summary>
    public string? User { get; init; }

    /// <summary>Gets MariaDB's or MySQL's socket; null to find it from the data directory.</summary>
    public string? Socket { get; init; }

    /// <summary>Gets whether MariaDB's or MySQL's binary log is backed up, for point-in-time recovery.</summary>
    public bool? BinaryLog { get; init => field = value == true ? true : null; }

    /// <summary>Gets whether that log may be replayed although it has statements, whose result can differ.</summary>
    public bool? AcceptStatements { get; init => field = value == true ? true : null; }

    /// <summary>Gets a MariaDB or MySQL option file with the credentials.</summary>
    public string? OptionFile { get; init; }

    /// <summary>Gets the name of the secret that holds the MariaDB or MySQL password.</summary>
    public string? PasswordSecret { get; init; }

    /// <summary>Gets where MySQL writes the temporary clone of a base backup.</summary>
    public string? CloneDirectory { get; init; }

    /// <summary>Gets the directory of the engine's programs; null for the distribution's.</summary>
    public string? Programs { get; init; }
}
