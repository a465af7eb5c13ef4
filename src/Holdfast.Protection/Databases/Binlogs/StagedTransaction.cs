namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A transaction in a staged log file.</summary>
/// <param name="File">The name that the source gave the file.</param>
internal sealed record StagedTransaction(string File, BinlogTransaction Logged)
{
    private const int TablesNamed = 10;

    public BinlogPosition Start => new(File, "", Logged.Start);

    public BinlogPosition End => new(File, "", Logged.End);

    /// <summary>Gets how an administrator names it.</summary>
    public string Id => Logged.Gtid?.ToString() ?? Start.ToString();

    /// <summary>Gets the tables that it changes, as far as the log names them.</summary>
    public IReadOnlyList<string> Tables { get; init; } = [];

    /// <summary>Gets the tables of each change that is logged as a statement, and not as rows.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Statements { get; init; } = [];

    /// <summary>Gets whether the source had received it from another server.</summary>
    public bool IsReplicated { get; init; }

    /// <inheritdoc cref="LoggedStatement.ComputesRows"/>
    public bool ComputesRows { get; init; }

    public EventChange? EventChange { get; init; }

    public override string ToString() =>
        $"{(Logged.Gtid is null ? "transaction" : "GTID")} {Id} (committed at {BinlogRestorePlan.Format(Logged.Time)}"
        + (Tables.Count == 0 ? "" : ", changing ")
        + ControlCharacters.EscapeLine(string.Join(", ", Tables.Take(TablesNamed)))
        + (Tables.Count > TablesNamed ? $" and {Tables.Count - TablesNamed} more)" : ")");
}
