namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Runs statements through the <c>mariadb</c> or <c>mysql</c> program.</summary>
/// <param name="Login">The first arguments of every client program. They never hold a password.</param>
internal sealed record SqlClient(string Name, DatabaseSite Site, string Program, IReadOnlyList<string> Login)
{
    private string Header { get; init; } = "--skip-column-names";

    /// <summary>A string literal that means the same in every SQL mode, provided that it has no backslash.</summary>
    public static string Literal(string text) =>
        $"'{text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'";

    /// <exception cref="HoldfastException"><c>database.refused</c></exception>
    public async Task<List<string[]>> QueryAsync(string sql, CancellationToken cancellationToken)
    {
        var (rows, error) = await TryQueryAsync(sql, cancellationToken);
        return rows
            ?? throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.refused",
                $"A statement failed on the server of '{Name}': {error}",
                "Check the account's privileges and the server's error log."
            );
    }

    /// <summary>The only row, by the names of its columns.</summary>
    /// <inheritdoc cref="QueryAsync"/>
    public async Task<Dictionary<string, string>> QueryRowAsync(string sql, CancellationToken cancellationToken)
    {
        var rows = await (this with { Header = "--column-names" }).QueryAsync(sql, cancellationToken);
        return rows[0].Zip(rows[1]).ToDictionary();
    }

    /// <summary>The rows, or null and the client's error.</summary>
    public async Task<(List<string[]>? Rows, string Error)> TryQueryAsync(string sql, CancellationToken token)
    {
        string[] arguments =
        [
            .. Login,
            "--default-character-set=utf8mb4",
            "--batch",
            Header,
            "--skip-force",
            "--execute=" + sql,
        ];
        var (exit, output, error) = await DatabaseProgram.TryAsync(Site, Program, arguments, token);
        var rows = output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'));
        return (exit == 0 ? [.. rows] : null, DatabaseProgram.LastLines(error));
    }
}
