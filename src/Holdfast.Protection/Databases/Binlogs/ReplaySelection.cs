namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Collects the transactions up to a target, and divides them at those that are skipped. Pure.</summary>
internal sealed class ReplaySelection
{
    private readonly HashSet<string> _skipped;
    private readonly List<StagedTransaction> _undecided = [];
    private readonly Dictionary<string, StagedTransaction> _skippedStatements = [];
    private readonly List<StagedTransaction> _entangled = [];
    private bool _isInRun;

    /// <exception cref="HoldfastException"><c>database.skip-invalid</c></exception>
    public ReplaySelection(ReplayOptions options)
    {
        _skipped = [.. options.SkipGtids.Select(ParseId)];
        Tables = options.SkipTables.Distinct().ToDictionary(RequireTable, _ => default(StagedTransaction));
    }

    public bool AcceptsStatements { get; init; }

    /// <summary>Gets the runs of consecutive transactions to apply.</summary>
    public List<(BinlogPosition From, StagedTransaction Last)> Runs { get; } = [];

    public List<StagedTransaction> Skipped { get; } = [];

    /// <summary>Gets the tables to skip, each with the last transaction that names it.</summary>
    public Dictionary<string, StagedTransaction?> Tables { get; }

    public List<StagedTransaction> EventChanges { get; } = [];

    /// <summary>Gets the last transaction of each origin that the source had received as a replica.</summary>
    public Dictionary<string, StagedTransaction> Replicated { get; } = [];

    /// <summary>Gets the last transaction to apply whose rows are logged as a statement.</summary>
    public StagedTransaction? LastStatement { get; private set; }

    /// <summary>Gets whether a transaction after the target was met.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Gets whether transactions must be described with their tables.</summary>
    public bool NeedsTables => _skipped.Count + Tables.Count > 0;

    /// <param name="isWanted">Null if its own time does not tell. The next transaction then decides.</param>
    public void Add(StagedTransaction transaction, bool? isWanted)
    {
        IsComplete |= isWanted == false;
        if (IsComplete)
            return;
        _undecided.Add(transaction);
        if (isWanted is null)
            return;
        _undecided.ForEach(Accept);
        _undecided.Clear();
    }

    /// <summary>Refuses a skip that has no effect, because it may be mistyped, or one that hits other tables.</summary>
    /// <param name="start">Where the base backup ends.</param>
    /// <exception cref="HoldfastException"><c>database.skip-invalid</c></exception>
    public void RequireSkipsAfter(BinlogPosition? start)
    {
        var found = Skipped.Where(one => start?.IsBefore(one.End) != false).Select(one => one.Id);
        if (_skipped.Except(found).FirstOrDefault() is { } id)
            throw Invalid(
                $"The transaction {id} cannot be skipped, because it is not between the base backup and the target.",
                "Check its ID, or choose an earlier base backup with --base."
            );
        if (start is not null && _entangled.Find(one => start.IsBefore(one.End)) is { } shared)
            throw Invalid(
                $"--skip-table would also skip the changes to the other tables of {shared}, which is one statement.",
                $"Skip the failing transactions with --skip-gtid instead. Or add --skip-gtid {shared.Id}, and repeat "
                    + "that statement yourself."
            );
    }

    /// <summary>Returns a warning for everything that the replay leaves out.</summary>
    public IEnumerable<string> DescribeOmissions() =>
        [
            .. Skipped.Select(transaction => $"The replay skipped {transaction}."),
            .. Tables.Select(table =>
                table.Value is { } last
                    ? $"The replay skipped all changes to {table.Key}. The last one is {last}."
                    : $"--skip-table {table.Key} had no effect that the log shows. Check the name."
            ),
            .. _skippedStatements.Select(table =>
                $"Changes to {table.Key} were logged as statements, such as {table.Value.Id}. Whatever they or their "
                + "triggers changed in other tables was skipped too."
            ),
            .. _undecided is [var first, ..] ? [DescribeUndecided(first, _undecided[^1])] : (string[])[],
        ];

    private static string DescribeUndecided(StagedTransaction first, StagedTransaction last) =>
        $"The replay left out {first}{(first == last ? "" : $" and all transactions up to {last.Id}")}. "
        + "SET TIMESTAMP gave them a future time, so they may have been committed before the target. To include them, "
        + (last.Logged.Gtid is null ? "choose a later target." : $"restore with --target-gtid {last.Id}.");

    private static string ParseId(string text) =>
        Gtid.TryParse(text)?.ToString()
        ?? (text.Split(':') is [_, var offset] && BinlogPosition.ParseOffset(offset) is not null ? text : null)
        ?? throw Invalid($"'{text}' does not name one transaction.", "Write its GTID, or FILE:OFFSET if it has none.");

    // MariaDB takes a comma for the end of a name.
    private static string RequireTable(string text) =>
        text.Split('.', 2) is [[_, ..], [_, ..]] && !text.Any(letter => letter == ',' || char.IsControl(letter))
            ? text
            : throw Invalid($"'{text}' does not name one table.", "Write DATABASE.TABLE.");

    private static HoldfastException Invalid(string message, string hint) =>
        new(ErrorKind.Invalid, "database.skip-invalid", message, hint);

    private void Accept(StagedTransaction transaction)
    {
        if (transaction is { IsReplicated: true, Logged.Gtid: { } gtid })
            Replicated[gtid.Source] = transaction;
        if (_skipped.Count > 0 && _skipped.Contains(transaction.Id))
        {
            Skipped.Add(transaction);
            _isInRun = false;
            return;
        }

        if (_isInRun)
            Runs[^1] = (Runs[^1].From, transaction);
        else
            Runs.Add((transaction.Start, transaction));
        _isInRun = true;
        var isSkipped =
            transaction.Statements.Count > 0 && transaction.Statements.All(one => one.All(Tables.ContainsKey));
        if (transaction.ComputesRows && !isSkipped)
            LastStatement = transaction;
        if (transaction.EventChange is not null)
            EventChanges.Add(transaction);
        foreach (var table in transaction.Tables.Where(Tables.ContainsKey))
            Tables[table] = transaction;
        foreach (var tables in transaction.Statements.Where(tables => tables.Any(Tables.ContainsKey)))
        {
            _skippedStatements[tables.First(Tables.ContainsKey)] = transaction;
            if (!tables.All(Tables.ContainsKey))
                _entangled.Add(transaction);
        }
    }
}
