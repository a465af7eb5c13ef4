namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Finds the settings and tables with which a replay can fail or differ from the source.</summary>
internal static class ReplayRisks
{
    public const string Fact = "replay-risk";

    /// <summary>The storage engines that keep their rows in other servers or files, as an SQL list.</summary>
    public const string RemoteEngines = "'FEDERATED', 'SPIDER', 'CONNECT', 'SPHINX', 'S3'";

    private const int TablesNamed = 5;

    private const string Tables = $"""
        select engine, concat(table_schema, '.', table_name) from information_schema.tables
        where engine in ('MEMORY', {RemoteEngines})
        and table_schema not in ('information_schema', 'performance_schema') order by 1, 2
        """;

    // Only MariaDB has this counter. In mixed format, MySQL logs no statements on temporary tables.
    private const string TemporaryTables =
        "show global status where variable_name = 'Com_create_temporary_table' and value > 0";

    public static async Task<List<string>> FindAsync(LiveServer server, CancellationToken token)
    {
        var (client, format) = (server.Client, server["binlog_format"]);
        var risks = (await client.QueryAsync(Tables, token)).GroupBy(row => row[0], row => row[1]).Select(Of).ToList();
        if (format == "STATEMENT")
            risks.Add(
                "With binlog_format=STATEMENT, a replay can fail or differ at temporary tables and at statements "
                    + "that are not deterministic. Set binlog_format=ROW."
            );
        else if (format == "MIXED" && (await client.QueryAsync(TemporaryTables, token)).Count > 0)
            risks.Add(
                "With binlog_format=MIXED, a replay fails at any temporary table that was open during the base "
                    + "backup. Set binlog_format=ROW."
            );
        return risks;
    }

    private static string Of(IGrouping<string, string> tables)
    {
        var more = tables.Count() > TablesNamed ? $" and {tables.Count() - TablesNamed} more" : "";
        var names = ControlCharacters.EscapeLine(string.Join(", ", tables.Take(TablesNamed))) + more;
        return tables.Key == "MEMORY"
            ? $"A base backup lacks the rows of MEMORY tables ({names}), so a replay can fail or differ where they "
                + "are used. Convert them to InnoDB."
            : $"A replay cannot reach the rows of {tables.Key} tables ({names}), and fails where they are used. "
                + "Restore with --skip-table.";
    }
}
