using System.CommandLine;
using System.Globalization;

namespace Holdfast.Cli.CommandLine;

/// <summary><c>--quiet</c> and <c>--verbose</c> of the commands that open a vault.</summary>
internal static class VerbosityOptions
{
    private const string Quiet = "--quiet";
    private const string Verbose = "--verbose";

    public static void AddTo(Command command)
    {
        var quiet = new Option<bool>(Quiet, "-q")
        {
            Description = "Hide progress and success messages. Listings, warnings and errors are still printed.",
        };
        var verbose = new Option<bool>(Verbose, "-v")
        {
            Description = "Print more details. With -vv or --verbose=2, backup and restore list every file.",
            Arity = ArgumentArity.Zero,
        };
        verbose.Validators.Add(result =>
        {
            if (!result.Implicit && result.GetValue(quiet))
                result.AddError("--quiet and --verbose cannot be combined");
        });
        command.Add(quiet);
        command.Add(verbose);
    }

    public static bool IsQuiet(Invocation run) => run.Typed(Quiet)?.GetValueOrDefault<bool>() ?? false;

    public static int Level(Invocation run) => run.Typed(Verbose)?.IdentifierTokenCount ?? 0;

    /// <summary>Replaces <c>--verbose=N</c> with N flags. The parser would take N for an argument, such as a path.</summary>
    public static string[] ExpandLevels(string[] arguments, Func<string[], ParseResult> parse)
    {
        if (!Array.Exists(arguments, HasLevel))
            return arguments;
        var command = parse(arguments).CommandResult.Command;
        var takesBoolean = ArgumentOrder.Find(command, Verbose)?.Arity.MaximumNumberOfValues > 0;
        if (takesBoolean || ArgumentOrder.Find(command, Quiet) is null)
            return arguments;

        var end = Array.IndexOf(arguments, "--") is >= 0 and var separator ? separator : arguments.Length;
        return [.. arguments.SelectMany((word, index) => index < end && HasLevel(word) ? Flags(word) : [word])];
    }

    private static bool HasLevel(string word) => word.Split('=', 2) is [Verbose or "-v", _];

    private static string[] Flags(string word) =>
        byte.TryParse(word.Split('=', 2)[1], NumberStyles.None, CultureInfo.InvariantCulture, out var level)
            ? [.. Enumerable.Repeat(Verbose, level)]
            : throw new UsageException("invalid", $"'{word}' is not a verbosity level.", "Use 0, 1 or 2.");
}
