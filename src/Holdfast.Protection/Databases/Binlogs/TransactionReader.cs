namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Describes the transactions of one file, which must be fed from its beginning. Pure.</summary>
/// <param name="findsTables">Whether to look for tables, which costs time for every statement.</param>
internal sealed class TransactionReader(string file, bool findsTables, Action<StagedTransaction> onTransaction)
{
    private readonly List<string> _tables = [];
    private readonly List<List<string>> _statements = [];
    private EventChange? _change;
    private bool _computesRows;
    private BinlogScanner? _scanner;
    private long _end;

    /// <summary>Returns the scanner for the next range of the file. Ranges may overlap.</summary>
    public BinlogScanner ScannerAt(long offset) =>
        _scanner = new(offset, End)
        {
            Origin = _scanner?.Origin ?? default,
            OnTable = findsTables ? Add : null,
            OnStatement = OnStatement,
        };

    private void OnStatement(string schema, string text)
    {
        _change ??= LoggedStatement.EventChangeOf(schema, text);
        _computesRows = _computesRows || LoggedStatement.ComputesRows(text);
        if (!findsTables || LoggedStatement.TablesOf(schema, text) is not [_, ..] tables)
            return;
        tables.ForEach(Add);
        if (!_statements.Exists(tables.SequenceEqual))
            _statements.Add(tables);
    }

    private void Add(string table)
    {
        if (!_tables.Contains(table))
            _tables.Add(table);
    }

    private void End(BinlogTransaction transaction)
    {
        var isReplicated = transaction.Server != _scanner!.Origin.Server;
        if (transaction.End > _end)
            onTransaction(
                new(file, transaction)
                {
                    Tables = [.. _tables],
                    Statements = [.. _statements],
                    IsReplicated = isReplicated,
                    ComputesRows = _computesRows,
                    EventChange = _change is null ? null : _change with { IsReplicated = isReplicated },
                }
            );
        _end = Math.Max(_end, transaction.End);
        _tables.Clear();
        _statements.Clear();
        (_change, _computesRows) = (null, false);
    }
}
