using System.Buffers;
using System.Text.RegularExpressions;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Reads the beginning of a logged statement. The server has accepted it, so it is valid SQL. Pure.</summary>
internal sealed partial class LoggedStatement
{
    private static readonly string[] Modifiers =
        "LOW_PRIORITY DELAYED HIGH_PRIORITY QUICK IGNORE INTO FROM TABLE TABLES IF NOT EXISTS".Split(' ');

    private static readonly string[] AlteredParts = ["COLUMN", "INDEX", "KEY", "SYSTEM", "PARSER", "VALIDATION"];

    private static readonly SearchValues<string> EventWords = SearchValues.Create(
        ["EVENT", "DROP"],
        StringComparison.OrdinalIgnoreCase
    );

    private readonly string _schema;
    private Match _next;

    private LoggedStatement(string schema, string text)
    {
        (_schema, _next) = (schema, Token().Match(text));
        if (Take("SET") && Take("STATEMENT"))
            SkipPast("FOR");
    }

    private string Next => _next.Groups["token"].Value;

    /// <summary>The first table that a statement changes, or all that it drops or renames.</summary>
    /// <param name="schema">Its default database.</param>
    public static List<string> TablesOf(string schema, string text)
    {
        var statement = new LoggedStatement(schema, text);
        var verb = statement.TakeVerb();
        var hasTable = verb is null
            ? statement.Take("INSERT", "REPLACE", "UPDATE", "DELETE", "TRUNCATE")
                || (statement.Take("LOAD") && statement.SkipPast("TABLE"))
            : statement.Take("TABLE", "TABLES");
        if (!hasTable)
            return [];
        statement.SkipAll(Modifiers);
        List<string> tables = [statement.TakeName()];
        while (verb is "DROP" or "RENAME" or "ALTER" && statement.SkipToTable(verb))
            tables.Add(statement.TakeName());
        return [.. tables.Distinct()];
    }

    /// <summary>Whether a replay would compute rows again. A schema change does not, unless it has a query.</summary>
    public static bool ComputesRows(string text)
    {
        if (text is "BEGIN" or "COMMIT")
            return false;
        var statement = new LoggedStatement("", text);
        if (statement.TakeVerb() is { } verb)
            return verb == "CREATE" && statement.Take("TABLE") && statement.SkipPast("SELECT", "TABLE");
        if (!statement.Take("DELETE"))
            return statement.Take("INSERT", "REPLACE", "UPDATE", "LOAD", "SELECT", "DO", "CALL", "WITH");

        // In any format, a server logs that a restart has emptied a MEMORY table.
        statement.SkipAll(Modifiers);
        statement.TakeName();
        return statement.Next != "";
    }

    /// <summary>Null unless the statement changes a scheduled event or drops a database.</summary>
    public static EventChange? EventChangeOf(string schema, string text)
    {
        // This runs for every statement of a replay, and a search is much faster than the tokenizer.
        if (!text.AsSpan().ContainsAny(EventWords))
            return null;
        var statement = new LoggedStatement(schema, text);
        var verb = statement.TakeVerb();
        if (verb == "DROP" && statement.Take("DATABASE", "SCHEMA"))
        {
            statement.SkipAll("IF", "EXISTS");
            return new EventChange.DatabaseDropped(statement.TakeIdentifier());
        }

        return verb is not null && statement.Take("EVENT") ? statement.ReadEvent(verb) : null;
    }

    private bool SkipToTable(string verb)
    {
        while (verb == "ALTER" ? SkipPast("RENAME", "WITH") : SkipPast(",", "TO"))
        {
            // In an ALTER: RENAME [TO] name, or EXCHANGE PARTITION p WITH TABLE name.
            if (verb != "ALTER" || Take("TO", "AS", "TABLE") || !Take(AlteredParts))
                return true;
        }

        return false;
    }

    private EventChange ReadEvent(string verb)
    {
        var isOptional = Take("IF");
        SkipAll("NOT", "EXISTS");
        var name = TakeName();
        var (renamed, status) = (name, default(EventStatus?));
        while (Next != "" && !Take("DO"))
        {
            if (Take("RENAME") && Take("TO"))
                renamed = TakeName();
            else if (Take("ENABLE"))
                status = EventStatus.Enabled;
            else if (Take("DISABLE"))
                status = Take("ON") ? EventStatus.DisabledOnReplica : EventStatus.Disabled;
            else
                _next = _next.NextMatch();
        }

        return verb switch
        {
            "CREATE" => new EventChange.Created(name, status ?? EventStatus.Enabled, isOptional),
            "ALTER" => new EventChange.Altered(name, renamed, status),
            _ => new EventChange.Dropped(name),
        };
    }

    /// <summary>Reads a definition up to the kind of its object.</summary>
    private string? TakeVerb()
    {
        var verb = Next.ToUpperInvariant();
        if (!Take("CREATE", "ALTER", "DROP", "RENAME"))
            return null;
        SkipAll("OR", "REPLACE", "TEMPORARY", "ONLINE", "IGNORE");
        if (Take("DEFINER") && Take("="))
        {
            do _next = _next.NextMatch();
            while (Take("@", ".", "-"));
            SkipAll("(", ")");
        }

        return verb;
    }

    private string TakeName()
    {
        var first = TakeIdentifier();
        return Take(".") ? $"{first}.{TakeIdentifier()}" : $"{_schema}.{first}";
    }

    private string TakeIdentifier()
    {
        var token = Next;
        _next = _next.NextMatch();
        return token is [('`' or '"') and var quote, .. var inner, _]
            ? inner.Replace($"{quote}{quote}", $"{quote}", StringComparison.Ordinal)
            : token;
    }

    private bool Take(params string[] words)
    {
        var isNext = words.Contains(Next, StringComparer.OrdinalIgnoreCase);
        _next = isNext ? _next.NextMatch() : _next;
        return isNext;
    }

    private void SkipAll(params string[] words)
    {
        while (Take(words))
            continue;
    }

    private bool SkipPast(params string[] words)
    {
        for (; Next != ""; _next = _next.NextMatch())
        {
            if (Take(words))
                return true;
        }

        return false;
    }

    // The server executes the inside of /*! */ and /*M! */.
    [GeneratedRegex(
        """
            \G(?>(?: \s+ | /\*M?!\d* | \*/ | /\*.*?\*/ | (?:\#|--\s)[^\n]* )*)
            (?<token> (?:[\w$]|[^\x00-\x7F])+ | `(?:[^`]|``)*` | "(?:[^"\\]|\\.|"")*" | '(?:[^'\\]|\\.|'')*' | . )
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline
    )]
    private static partial Regex Token();
}
