using System.CommandLine;

namespace Holdfast.Cli.CommandLine;

/// <summary>Facts about commands and options that help, completion and man pages share.</summary>
internal static class CommandTree
{
    /// <summary>The first sentence of a description, without its period.</summary>
    public static string Summary(Symbol symbol) => (symbol.Description ?? "").Split(". ")[0].TrimEnd('.');

    public static bool TakesValue(Option option) => option.Arity.MinimumNumberOfValues > 0;

    public static Command? FindSubcommand(Command command, string word) =>
        command.Subcommands.FirstOrDefault(child => child.Name == word || child.Aliases.Contains(word));

    /// <summary>A command's own options, followed by those that it inherits.</summary>
    public static IEnumerable<Option> OptionsOf(Command command) =>
        command.Options.Concat(
            command.Parents.OfType<Command>().SelectMany(OptionsOf).Where(option => option.Recursive)
        );
}
