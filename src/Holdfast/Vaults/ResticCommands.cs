using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Machine;

namespace Holdfast.Cli.Vaults;

/// <summary>The <c>holdfast vault</c> commands that are also at the top level, where restic has them.</summary>
internal static class ResticCommands
{
    public static Command AtTopLevel(Command command)
    {
        ShortenExamples(command);
        return command;
    }

    public static Verb Version() =>
        new Verb("version", "Show the version. Same as --version.", "holdfast version").Does(
            (run, _) =>
            {
                VersionReport.Write(run);
                return Task.CompletedTask;
            }
        );

    private static void ShortenExamples(Command command)
    {
        if (command is Verb verb)
            verb.Examples = Shorten(verb.Examples);
        if (command is VerbGroup group)
            group.Examples = Shorten(group.Examples);
        foreach (var subcommand in command.Subcommands)
            ShortenExamples(subcommand);
    }

    private static string[] Shorten(IReadOnlyList<string> examples)
    {
        var shortened = new string[examples.Count];
        for (var index = 0; index < shortened.Length; index++)
            shortened[index] = examples[index].Replace("holdfast vault ", "holdfast ", StringComparison.Ordinal);
        return shortened;
    }
}
