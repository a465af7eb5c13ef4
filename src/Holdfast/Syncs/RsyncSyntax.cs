using System.CommandLine;
using System.CommandLine.Help;
using Holdfast.Cli.CommandLine;
using Holdfast.Workers.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary>Corrects the parser where it would misread one of rsync's command lines.</summary>
internal static class RsyncSyntax
{
    public static ParseResult Review(ParseResult parsed, string[] arguments)
    {
        var (root, command) = ((RootCommand)parsed.RootCommandResult.Command, parsed.CommandResult.Command);
        if (ArgumentOrder.Find(command, RsyncFlags.Archive) is not Option<bool>)
            return parsed;
        var words = arguments.Where((_, i) => i == 0 || !TakesValue(arguments[i - 1])).TakeWhile(word => word != "--");

        // In rsync, -h formats sizes. Showing the help instead would end a script's sync with success.
        var hasGroupedH = words.Any(word => Letters(word).Contains("-h"));
        var hasPathsAndH = words.Contains("-h") && parsed.GetResult(command.Arguments[1]) is { Tokens.Count: > 0 };
        var flags = RsyncOptions.FlagsOf(parsed);
        if (
            parsed.Action is HelpWithExamples
            && (hasGroupedH || flags.NamesAttributes || (hasPathsAndH && flags.IsRecursive))
        )
        {
            root.Options.OfType<HelpOption>().Single().Aliases.Remove("-h");
            ArgumentOrder.Find(command, SyncRunOptions.HumanReadable)!.Aliases.Add("-h");
            parsed = HoldfastCommandLine.Parse(root, arguments);
        }
        else if (parsed.Action is HelpWithExamples && hasPathsAndH)
        {
            throw new UsageException(
                "conflicting-options",
                "-h is ambiguous beside SOURCE and DEST. Nothing was synced.",
                $"Use --help or {SyncRunOptions.HumanReadable}."
            );
        }

        // The parser takes an unknown letter in -avc, or the value in --delete=yes, for one more path.
        var isSuspect = parsed.Errors.Count > 0 || parsed.GetResult(command.Arguments[^1]) is { Tokens.Count: > 0 };
        foreach (var word in isSuspect && parsed.Action is not HelpWithExamples ? words : [])
        {
            if (Letters(word).FirstOrDefault(letter => Find(letter) is null) is { } foreign)
                throw Unknown(foreign, RsyncHints.ForOption(foreign) ?? RsyncHints.UseRsync(foreign));
            var parts = word.Split(['=', ':'], 2);
            if (Find(parts[0]) is null && RsyncHints.ForOption(parts[0]) is { } hint)
                throw Unknown(parts[0], hint);
            if (parts is [['-', ..], var value] && Find(parts[0]) is Option<bool> && IsPath(value))
                throw new UsageException("unknown-argument", $"{parts[0]} takes no value.", $"Remove '{value}'.");
        }

        return parsed;

        Option? Find(string name) => ArgumentOrder.Find(command, name) ?? ArgumentOrder.Find(root, name);

        bool TakesValue(string word) => Find(word) is { } option && CommandTree.TakesValue(option);

        bool IsPath(string value) => parsed.CommandResult.Tokens.Any(token => token.Value == value);
    }

    // The flags in a group such as -avze, up to an option that takes the rest as its value.
    private static IEnumerable<string> Letters(string word) =>
        word is ['-', not '-', not ('=' or ':'), ..]
            ? word.Skip(1).TakeWhile(letter => letter is not ('e' or 'f')).Select(letter => $"-{letter}")
            : [];

    private static UsageException Unknown(string option, string hint) =>
        new("unknown-option", $"'holdfast sync run' has no option '{option}'.", hint);
}
