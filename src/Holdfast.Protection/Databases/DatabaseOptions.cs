namespace Holdfast.Protection.Databases;

/// <summary>Which server of any engine is meant, and how it is reached. Null selects the engine's default.</summary>
public sealed record DatabaseOptions
{
    /// <summary>Gets the database's name in the vault.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the data directory; null where only restored files or a spool are used.</summary>
    public string? DataFolder { get; init; }

    /// <summary>Gets the directory into which the server archives its log.</summary>
    public string? Spool { get; init; }

    public string? User { get; init; }

    public string? Socket { get; init; }

    /// <summary>Gets a MariaDB or MySQL option file with the credentials.</summary>
    public string? OptionFile { get; init; }

    /// <summary>Gets where MySQL writes the temporary clone of a base backup.</summary>
    public string? CloneDirectory { get; init; }

    /// <summary>Gets whether the backups record that statements in their binary log may be replayed.</summary>
    public bool AcceptsStatements { get; init; }

    /// <summary>Gets the directory of the engine's programs.</summary>
    public string? Programs { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="ServerSandbox.Unshare"/>
    internal string Unshare { get; init; } = ServerSandbox.DefaultUnshare;

    /// <exception cref="HoldfastException"><c>database.folder-missing</c></exception>
    internal string RequireDataFolder() =>
        DataFolder
        ?? throw new HoldfastException(
            ErrorKind.Invalid,
            "database.folder-missing",
            $"The data directory of '{Name}' is not set.",
            "Set it with --data."
        );
}
