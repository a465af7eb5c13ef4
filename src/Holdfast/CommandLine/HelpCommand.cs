using System.CommandLine;
using Holdfast.Configuration;

namespace Holdfast.Cli.CommandLine;

/// <summary><c>holdfast help</c>: for those who look for help as a command.</summary>
internal static class HelpCommand
{
    private const string ExitCodesTopic = "exit-codes";

    public static Verb Create()
    {
        var topic = new Argument<string[]>("TOPIC") { Description = "A command, or exit-codes.", Arity = ArgumentArity.ZeroOrMore };
        var all = new Option<bool>("--all", "-a") { Description = "List every command." };
        return new Verb("help", "Show help for a command, or the exit codes.", "holdfast help role move", "holdfast help exit-codes") { topic, all }
            .Does((run, _) =>
            {
                var words = run.Get(topic) ?? [];
                if (words is [ExitCodesTopic]) HelpWithExamples.WriteExitCodes(run.Surroundings.Out);
                else if (words is [] && run.Get(all))
                    RootHelp.Write(run.Parsed.RootCommandResult.Command, run.Surroundings.Out, all: true);
                else Show(run, words);
                return Task.CompletedTask;
            });
    }

    private static void Show(Invocation run, string[] words)
    {
        Command command = run.Parsed.RootCommandResult.Command;
        foreach (var word in words)
        {
            command = CommandTree.FindSubcommand(command, word)
                ?? throw new UsageException("unknown-command", $"There is no help on '{string.Join(' ', words)}'.",
                    NearestName.Of(word, command.Subcommands.Select(c => c.Name).Append(ExitCodesTopic)) is { } near ? $"Did you mean '{near}'?" : "Try 'holdfast --help'.");
        }
        run.Parsed.RootCommandResult.Command.Parse([.. words, "--help"]).Invoke(run.Parsed.InvocationConfiguration);
    }
}
