namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A statement's result depends on settings that the log lacks, so its replay needs consent. Pure.</summary>
internal static class StatementFormat
{
    private const string AcceptedFact = "accept-statements";

    public static KeyValuePair<string, string>[] FactsOf(DatabaseOptions options) =>
        options.AcceptsStatements ? [new(AcceptedFact, "yes")] : [];

    /// <summary>The newest snapshot decides, so that the key also covers the log that was saved before.</summary>
    public static bool IsAccepted(IReadOnlyList<DatabaseSnapshot> chain) =>
        chain is [.., var newest] && newest.Facts.Detail(AcceptedFact) is not null;

    /// <summary>Returns a clause that follows the server's name; null if it logs rows.</summary>
    public static string? FindProblem(string format) =>
        format == "ROW"
            ? null
            : $"has binlog_format={format}, so a replay can give other rows than it had. "
                + "Set binlog_format=ROW and take a base backup, or accept that with accept-statements.";

    public static HoldfastException Refusal(string name, StagedTransaction transaction) =>
        new(
            ErrorKind.Conflict,
            "database.statements-logged",
            $"The binary log of '{name}' changes rows with statements, as in {transaction}. "
                + "Their replay can give other rows than the server had. Nothing was restored.",
            "Add --accept-statements and check the result. For exact replays, set binlog_format=ROW on the server."
        );
}
