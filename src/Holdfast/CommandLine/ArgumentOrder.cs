using System.CommandLine;

namespace Holdfast.Cli.CommandLine;

/// <summary>Lets options precede the command, as in <c>holdfast -r /srv/vault backup /home</c>.</summary>
internal static class ArgumentOrder
{
    /// <summary>Moves the options that precede the command words behind them.</summary>
    public static string[] CommandFirst(Command root, string[] arguments)
    {
        var command = root;
        List<string> words = [];
        List<string> moved = [];
        List<(string Name, bool HasValue)> guesses = [];
        var next = 0;
        while (next < arguments.Length)
        {
            var word = arguments[next];
            if (CommandTree.FindSubcommand(command, word) is { } subcommand)
            {
                command = subcommand;
                words.Add(word);
                next++;
            }
            else if (command is not Verb { IsAlsoGroup: false } && word is ['-', _, ..] and not "--")
            {
                var hasValue = next + 1 < arguments.Length && TakesValue(root, command, word, arguments[next + 1]);
                guesses.Add((word, hasValue));
                moved.AddRange(arguments.AsSpan(next, hasValue ? 2 : 1));
                next += hasValue ? 2 : 1;
            }
            else
                break;
        }

        // The parser accepts global options anywhere.
        if (guesses.TrueForAll(guess => Find(root, guess.Name.Split('=')[0]) is not null))
            return arguments;
        if (command is not Verb)
            return next < arguments.Length && arguments[next] != "--"
                ? [.. words, .. arguments[next..], .. moved]
                : arguments;

        // After a wrong guess, a value was taken for the command or the reverse. The parser then reports the option.
        var isWrong = guesses.Exists(guess =>
            Find(command, guess.Name) is { } option && CommandTree.TakesValue(option) != guess.HasValue
        );
        return isWrong ? arguments : [.. words, .. moved, .. arguments[next..]];
    }

    public static Option? Find(Command command, string name) =>
        command.Options.FirstOrDefault(option => option.Name == name || option.Aliases.Contains(name));

    // The command is not known yet. Global options and those of every vault command are; for others this is a guess.
    private static bool TakesValue(Command root, Command command, string word, string following)
    {
        var known = Find(root, word) ?? Find(command, word) ?? Find(TopLevelCommands.Create("unlock"), word);
        if (known is not null)
            return CommandTree.TakesValue(known);
        return !word.Contains('=')
            && following is not ['-', _, ..]
            && CommandTree.FindSubcommand(command, following) is null;
    }
}
