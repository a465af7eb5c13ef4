using System.CommandLine;
using System.CommandLine.Help;
using System.Runtime.InteropServices;
using Holdfast.Cli.Machine;
using Holdfast.Cli.Output;

namespace Holdfast.Cli.CommandLine;

/// <summary>The command <c>holdfast</c>: its tree, and one run of it from arguments to exit code.</summary>
internal static class HoldfastCommandLine
{
    public const string Name = "holdfast";

    public static RootCommand Build() => Build(TopLevelCommands.CreateAll());

    public static RootCommand Build(Command[] commands)
    {
        var root = new RootCommand("Failover clustering and backup for Linux.");
        foreach (var command in commands) root.Add(command);
        // The library's --version prints a number only; ours also says what this machine lacks.
        root.Options.Remove(root.Options.OfType<VersionOption>().Single());
        root.Add(VersionReport.Option);
        root.Add(GlobalOptions.Json);
        root.Add(GlobalOptions.RunDirectory);
        root.SetAction(parsed =>
        {
            var run = Invocation.Current(parsed);
            if (run.Get(VersionReport.Option)) VersionReport.Write(run);
            else parsed.RootCommandResult.Command.Parse("--help").Invoke(parsed.InvocationConfiguration);
            return (int)ExitCode.Ok;
        });
        var help = root.Options.OfType<HelpOption>().Single();
        help.Description = "Show help and examples.";
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
        return root;
    }

    public static ParseResult Parse(RootCommand root, string[] arguments)
    {
        // @name is an ordinary value, such as the btrfs subvolume @home, unless it stands in place of the command.
        var configuration = arguments is [['@', ..], ..] ? null : new ParserConfiguration { ResponseFileTokenReplacer = null };
        var ordered = ArgumentOrder.CommandFirst(root, arguments);
        var expanded = VerbosityOptions.ExpandLevels(ordered, words => root.Parse(words, configuration));
        var parsed = root.Parse(expanded, configuration);
        var rewritten = SiblingSyntax.Rewrite(parsed, expanded);
        return rewritten.SequenceEqual(expanded) ? parsed : root.Parse(rewritten, configuration);
    }

    public static async Task<int> RunAsync(string[] arguments, Surroundings surroundings)
    {
        // Standard error is always escaped, because it is meant for people even when it is redirected.
        surroundings = surroundings with { Out = surroundings.OutIsTerminal ? new TerminalWriter(surroundings.Out, surroundings.Colour) : surroundings.Out, Error = new TerminalWriter(surroundings.Error, styles: false) };
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(surroundings.Interrupted);
        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);

        ParseResult? parsed = null;
        try
        {
            parsed = Parse(Build(TopLevelCommands.CreateFor(arguments)), arguments);
            parsed = Syncs.RsyncSyntax.Review(parsed, arguments);
            using var run = Invocation.Begin(parsed, surroundings);

            // Help asked for anywhere wins over whatever else is wrong with the line.
            if (parsed.Action is not HelpWithExamples && UsageErrors.Of(parsed) is { } usage) throw usage;

            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                Output = surroundings.Out,
                Error = surroundings.Error,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null, // Signals are ours: the agent must stop in its own time.
            }, interrupted.Token);
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return (int)ExitCode.Interrupted;
        }
        catch (OutputClosedException)
        {
            return (int)ExitCode.OutputClosed; // As others end by SIGPIPE: 'holdfast ls latest | head' is no error.
        }
        catch (Exception exception)
        {
            ErrorReport.Write(exception, surroundings.Error, WantsJson(parsed, arguments));
            return (int)ExitCodes.Of(exception);
        }

        void OnSignal(PosixSignalContext signal)
        {
            // Who presses Ctrl-C again does not want to wait for what is being cleaned up: a server that does not answer, a disk that hangs.
            signal.Cancel = !(signal.Signal == PosixSignal.SIGINT && interrupted.IsCancellationRequested);
            interrupted.Cancel();
        }
    }

    // A line that does not parse may hide its --json from the parser; whoever wrote it still wants JSON.
    private static bool WantsJson(ParseResult? parsed, string[] arguments) => parsed is not { Errors.Count: 0 } ? arguments.Contains("--json") : parsed.GetValue(GlobalOptions.Json);
}
