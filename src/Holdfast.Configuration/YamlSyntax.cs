using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Holdfast.Configuration;

/// <summary>
/// Finds syntax errors and explains them. It also refuses what would overflow the stack while YamlDotNet builds its
/// tree: deep nesting, and keys that are lists or maps, which it hashes recursively.
/// </summary>
public sealed partial class YamlSyntax
{
    private const int LongestAliasedKey = 4096;

    private readonly Stack<Collection> _open = new();
    private readonly Dictionary<AnchorName, string?> _scalarsByAnchor = [];
    private readonly Dictionary<AnchorName, Mark> _aliases = [];
    private int _values;

    private YamlSyntax() { }

    /// <exception cref="YamlLoadException">The first error.</exception>
    public static void Check(string yaml)
    {
        // The scanner would take it for the end of the text.
        if (yaml.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var zero)
            throw new YamlLoadException(
                "contains a zero byte; save the file as UTF-8 text.",
                yaml.AsSpan(0, zero).Count('\n') + 1,
                zero - yaml.AsSpan(0, zero).LastIndexOf('\n')
            );

        var syntax = new YamlSyntax();
        var scanner = new Scanner(new StringReader(yaml));
        var parser = new Parser(scanner);
        try
        {
            while (parser.MoveNext())
                syntax.Take(parser.Current!);
        }
        catch (YamlException error)
        {
            // For a tab, the error has no position, or that of the value before it.
            var isTab = error.Message.Contains(" tab ", StringComparison.Ordinal);
            var place = isTab || error.Start.Index == 0 ? scanner.CurrentPosition : error.Start;
            throw Invalid(CauseAt(yaml, place) ?? syntax.Explain(error.Message), place);
        }
        catch (Exception error) when (error is not (YamlLoadException or OutOfMemoryException))
        {
            // The scanner throws framework exceptions for some mistakes, such as an unclosed bracket.
            throw Invalid(
                syntax.Explain("unexpected text; check the brackets, quotes and indentation up to here"),
                scanner.CurrentPosition
            );
        }
    }

    public static YamlLoadException Invalid(string reason, Mark place) =>
        new($"is not valid YAML: {reason.TrimEnd('.')}.", place);

    // Mistakes that the parser's message does not name, and that are hard to see.
    private static string? CauseAt(string yaml, Mark place)
    {
        var index = Math.Min((int)place.Index, yaml.Length);
        if (UnquotedIndicator().Match(yaml, index) is { Success: true } indicator)
            return $"text that begins with '{indicator.Value}' must be quoted";

        var line = 0;
        foreach (var text in yaml.AsSpan().EnumerateLines())
        {
            if (++line > place.Line)
                break;
            if (line >= place.Line - 1 && text.Contains('\u00A0'))
                return $"line {line} contains a no-break space (U+00A0); replace it with an ordinary space";
        }

        return null;
    }

    private string Explain(string reason)
    {
        reason = ParserContext().Replace(reason, "").TrimEnd('.');
        var bracket = _open.FirstOrDefault(open => open.Bracket is not null);
        return bracket is null
            ? reason
            : $"{reason}. The '{bracket.Bracket}' at line {bracket.Start.Line}, column {bracket.Start.Column} is still open";
    }

    private void Take(ParsingEvent next)
    {
        if (next is MappingEnd or SequenceEnd)
            _open.Pop();
        if (next is DocumentEnd)
            EndDocument();
        if (next is AnchorAlias alias)
            _aliases.TryAdd(alias.Value, alias.Start);
        if (next is not (NodeEvent or AnchorAlias))
            return;

        if (++_values > YamlLoader.MaxValues)
            throw new YamlLoadException($"has too many values: over {YamlLoader.MaxValues}.", next.Start);
        if (next is Scalar scalar && scalar.Value.Contains(ConfigurationText.Undecodable, StringComparison.Ordinal))
            throw new YamlLoadException("contains text that is not UTF-8; save the file as UTF-8.", next.Start);
        if (_open.TryPeek(out var parent) && parent.Keys is { } keys && parent.Count++ % 2 == 0)
            TakeKey(next, keys);
        if (next is NodeEvent { Anchor.IsEmpty: false } anchored)
            _scalarsByAnchor[anchored.Anchor] = (next as Scalar)?.Value;

        if (next is MappingStart map)
            _open.Push(new(next.Start, map.Style == MappingStyle.Flow ? '{' : null, []));
        else if (next is SequenceStart list)
            _open.Push(new(next.Start, list.Style == SequenceStyle.Flow ? '[' : null, null));
        if (_open.Count > YamlLoader.MaxDepth)
            throw YamlLoader.TooDeep(next.Start);
    }

    private void EndDocument()
    {
        foreach (var (name, place) in _aliases)
        {
            if (!_scalarsByAnchor.ContainsKey(name))
                throw Invalid($"this document has no anchor &{name}; quote text that begins with '*'", place);
        }

        _aliases.Clear();
        _scalarsByAnchor.Clear();
    }

    private void TakeKey(ParsingEvent key, HashSet<string> keys)
    {
        var name = key switch
        {
            Scalar scalar => scalar.Value,
            AnchorAlias alias
                when _scalarsByAnchor.GetValueOrDefault(alias.Value) is { Length: <= LongestAliasedKey } text => text,
            _ => throw new YamlLoadException("has a key that is not a string.", key.Start),
        };
        if (!keys.Add(name))
            throw Invalid($"the key '{name}' is given twice", key.Start);
    }

    // As in @daily and */5 * * * *.
    [GeneratedRegex(@"\G([@`]|\*(?!\w))")]
    private static partial Regex UnquotedIndicator();

    [GeneratedRegex("^While (parsing|scanning) [^,]*, ")]
    private static partial Regex ParserContext();

    /// <param name="Keys">The keys of a map so far; null for a list.</param>
    private sealed record Collection(Mark Start, char? Bracket, HashSet<string>? Keys)
    {
        public int Count { get; set; }
    }
}
