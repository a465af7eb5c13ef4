using Holdfast.Contracts.Jobs;
using Microsoft.SqlServer.TransactSql.ScriptDom;

namespace Holdfast.Cli.Tests.Fleet;

[Tier(Tier.Quick), Area(Area.Fleet), Slow]
public sealed class SqlServerScriptTests
{
    [Theory]
    [InlineData("shop", "/var/opt/mssql/stage")]
    [InlineData("Bob's [shop] $(x) --", @"D:\Bob's backups\")]
    public void Microsofts_parser_accepts_the_backup_and_the_restore_script(string database, string directory)
    {
        var day = TimeSpan.FromDays(1);

        var backup = ParseStrings(SqlServerScripts.Backup(new(directory, database, "localhost", null, day, day)));

        var restore = ParseStrings(
            from text in backup
            where text.StartsWith("restore ", StringComparison.Ordinal)
            let row = text.EndsWith("VALUES (", StringComparison.Ordinal) ? "1, 'a', 'D', 1, '2027-01-01');" : ""
            select text["restore ".Length..] + row
        );
        var executed = restore.FindAll(text => text.StartsWith("RESTORE ", StringComparison.Ordinal));
        ParseStrings(executed.Select(statement => $"{statement}, MOVE 'shop' TO '/copy.mdf';"));
        Assert.Equal((database, database, 3), (backup[0], restore[0], executed.Count));
    }

    /// <summary>Parses a script as SQL Server 2016 does, and returns its string literals.</summary>
    private static List<string> ParseStrings(IEnumerable<string> lines)
    {
        using var text = new StringReader(string.Join('\n', lines));
        var script = new TSql130Parser(initialQuotedIdentifiers: false).Parse(text, out var errors);
        Assert.Empty(errors.Select(error => $"{error.Line}: {error.Message}"));
        var strings = new StringCollector();
        script.Accept(strings);
        return strings.Values;
    }

    private sealed class StringCollector : TSqlFragmentVisitor
    {
        public List<string> Values { get; } = [];

        public override void Visit(StringLiteral node) => Values.Add(node.Value);
    }
}
