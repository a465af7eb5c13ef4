using System.CommandLine;
using System.CommandLine.Completions;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Completion;

/// <summary>The place of the last word of an unfinished command line in the command tree.</summary>
internal sealed class CompletionPosition
{
    private Command _command;
    private Option? _awaitingValue;
    private int _arguments;
    private bool _afterDoubleDash;
    private string _typed = "";

    /// <summary><c>--name=</c>, if the option and its value are one word.</summary>
    private string _prefix = "";

    private CompletionPosition(Command root) => _command = root;

    /// <summary>Gets the help's name for the expected value, such as <c>ROLE</c>.</summary>
    public string? Placeholder => _awaitingValue is { } option ? option.HelpName : NextArgument?.Name;

    private bool IsOption => _awaitingValue is null && !_afterDoubleDash && _typed.StartsWith('-');

    private bool AcceptsSubcommand => !_afterDoubleDash && (_arguments == 0 || _command.Arguments.Count == 0);

    private Argument? NextArgument =>
        IsOption
            ? null
            : _command.Arguments.ElementAtOrDefault(_arguments)
                ?? _command.Arguments.LastOrDefault(argument => argument.Arity.MaximumNumberOfValues > 1);

    public static CompletionPosition Of(Command root, string[] words)
    {
        var position = new CompletionPosition(root);
        foreach (var word in words[..^1])
            position.Advance(word);
        position._typed = words[^1];
        if (position.IsOption && words[^1].Split('=', 2) is [var name, _] && position.FindOption(name) is { } option)
            (position._awaitingValue, position._prefix) = (option, name + "=");
        return position;
    }

    /// <summary>The words that fit. With none, the shell offers file names.</summary>
    /// <param name="names">The existing objects that <see cref="Placeholder"/> stands for.</param>
    public IEnumerable<(string Word, string Description)> Candidates(IEnumerable<string> names) =>
        Keywords()
            .Concat(Choices().Concat(names).Select(value => (Word: _prefix + value, Description: "")))
            .Where(candidate => candidate.Word.StartsWith(_typed, StringComparison.Ordinal))
            .DistinctBy(candidate => candidate.Word)
            .OrderBy(candidate => candidate.Word, StringComparer.Ordinal);

    private void Advance(string word)
    {
        if (_awaitingValue is not null)
            _awaitingValue = null;
        else if (_afterDoubleDash)
            _arguments++;
        else if (word == "--")
            _afterDoubleDash = true;
        else if (word is ['-', _, ..])
            _awaitingValue = FindOption(word) is { } option && CommandTree.TakesValue(option) ? option : null;
        else if (AcceptsSubcommand && CommandTree.FindSubcommand(_command, word) is { } subcommand)
            (_command, _arguments) = (subcommand, 0);
        else
            _arguments++;
    }

    private Option? FindOption(string word) =>
        CommandTree.OptionsOf(_command).FirstOrDefault(option => option.Name == word || option.Aliases.Contains(word));

    private IEnumerable<(string Word, string Description)> Keywords()
    {
        IEnumerable<Symbol> symbols =
            IsOption ? CommandTree.OptionsOf(_command)
            : _awaitingValue is null && AcceptsSubcommand ? _command.Subcommands
            : [];
        return symbols.Where(symbol => !symbol.Hidden).Select(symbol => (symbol.Name, CommandTree.Summary(symbol)));
    }

    private IEnumerable<string> Choices()
    {
        // A placeholder such as auto|off|max lists its values; upper-case parts stand for free text.
        if (Placeholder?.Split('|') is { Length: > 1 } listed)
            return listed.Where(part => !part.Any(char.IsUpper));
        var declared = ((Symbol?)_awaitingValue ?? NextArgument)?.GetCompletions(CompletionContext.Empty) ?? [];
        return declared.Select(item => item.Label);
    }
}
