using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Selecting;

/// <summary>Collects rsync's filter rules in order. It refuses what it does not support, and never skips a rule.</summary>
/// <param name="readLines">Reads a merged file; null where no file may be named.</param>
public sealed class FilterRuleList(Func<string, IEnumerable<string>>? readLines = null)
{
    public const int MaxRules = 10_000;

    private const int MaxMergeDepth = 8;

    private static readonly Dictionary<string, char> Names = new()
    {
        ["exclude"] = '-',
        ["include"] = '+',
        ["hide"] = 'H',
        ["show"] = 'S',
        ["protect"] = 'P',
        ["risk"] = 'R',
        ["merge"] = '.',
        ["dir-merge"] = ':',
        ["clear"] = '!',
    };

    private readonly List<FilterRule> _rules = [];
    private int _depth;

    public IReadOnlyList<FilterRule> Rules => _rules;

    /// <summary>Whether a line of a file of patterns is much more likely one of rsync's rules than a name.</summary>
    public static bool LooksLikeRule(string line) =>
        line.Split(' ', 2) is [var word, [var first, ..]]
        && (
            word is "-" or "+" or "-!" or "+!" or "dir-merge"
            || (
                first is '/' or '*' or '.'
                && (Names.ContainsKey(word) || word is "P" or "R" or "H" or "S" or "." or ":")
            )
        );

    /// <summary>Adds the value of <c>--include</c> or <c>--exclude</c>. As in rsync, a prefix of + or - overrides the option.</summary>
    /// <exception cref="HoldfastException"><c>pattern.rule</c>.</exception>
    public void AddPattern(string text, bool includes)
    {
        if (text.Length > 0)
            AddRule(text is "!" or ['+' or '-', ' ', ..] ? text : $"{(includes ? '+' : '-')} {text}");
    }

    /// <summary>Adds the value of <c>--filter</c>.</summary>
    /// <exception cref="HoldfastException"><c>pattern.rule</c>.</exception>
    public void AddRule(string text)
    {
        try
        {
            var end = text.AsSpan().IndexOfAny(' ', '_');
            var (head, pattern) = end < 0 ? (text, "") : (text[..end], text[(end + 1)..]);
            var (name, modifiers) = head.Split(',', 2) switch
            {
                [var word] when Names.TryGetValue(word, out var letter) => (letter, ""),
                [var word, var rest] when Names.TryGetValue(word, out var letter) => (letter, rest),
                _ when head.Length > 0 => (head[0], head[1..].TrimStart(',')),
                _ => throw new FormatException("it has no rule name"),
            };
            Add(name, modifiers, pattern);
        }
        catch (FormatException error)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "pattern.rule",
                $"The filter rule '{ControlCharacters.EscapeLine(ByteText.ToPrintable(text))}' cannot be used: {error.Message}.",
                "Use -, +, protect, risk, hide, show or merge, then a space and a pattern. Nothing was changed."
            );
        }
    }

    private void Add(char name, string modifiers, string pattern)
    {
        if (name == ':')
            throw new FormatException("per-directory rule files are not supported");
        if (name is not ('-' or '+' or 'H' or 'S' or 'P' or 'R' or '.' or '!'))
            throw new FormatException("its rule name is unknown");
        var allowed = name switch
        {
            '-' or '+' => "!sr",
            '.' or '!' => "",
            _ => "!",
        };
        if (modifiers.AsSpan().IndexOfAnyExcept(allowed) is >= 0 and var at)
            throw new FormatException($"the modifier '{modifiers[at]}' is not supported");

        if (name == '!' && pattern.Length > 0)
            throw new FormatException("'!' clears the rules and takes no pattern");
        if (name == '!')
            _rules.Clear();
        else if (name == '.')
            Merge(pattern);
        else if (_rules.Count == MaxRules)
            throw new FormatException($"there are more than {MaxRules} rules");
        else
            _rules.Add(new(name is '+' or 'S' or 'R', SidesOf(name, modifiers), modifiers.Contains('!'), pattern));
    }

    private static RuleSides SidesOf(char name, string modifiers) =>
        (name is 'H' or 'S' || modifiers.Contains('s'), name is 'P' or 'R' || modifiers.Contains('r')) switch
        {
            (true, false) => RuleSides.Sender,
            (false, true) => RuleSides.Receiver,
            _ => RuleSides.Both,
        };

    private void Merge(string path)
    {
        if (readLines is null || path.Length == 0 || _depth == MaxMergeDepth)
            throw new FormatException("it names no file, or files are merged too deeply");
        _depth++;
        foreach (var line in readLines(path))
            AddRule(line);
        _depth--;
    }
}
