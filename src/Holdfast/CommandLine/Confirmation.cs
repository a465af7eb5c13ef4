using System.CommandLine;
using Holdfast.Cluster;

namespace Holdfast.Cli.CommandLine;

/// <summary>Asks a person before something that cannot be taken back. A script is not asked: it has nobody to answer.</summary>
internal static class Confirmation
{
    public const string OptionName = "--yes";

    public static Option<bool> Option() => new(OptionName, "-y") { Description = "Do not ask for confirmation." };

    /// <summary>The option of a command that has no question. Its help must not suggest one.</summary>
    public static Option<bool> UnusedOption(params string[] aliases) => new(OptionName, aliases) { Description = "No effect: this command does not ask for confirmation." };

    /// <summary>Whether <c>--yes</c> was given or the question can be asked, for commands that never run unconfirmed.</summary>
    public static bool IsPossible(Invocation run, Option<bool> yes) => run.Get(yes) || (!run.Json && run.Surroundings.CanAsk);

    /// <exception cref="HoldfastException">Code <c>usage.declined</c>.</exception>
    public static void Ask(Invocation run, Option<bool> yes, string question)
    {
        if (run.Get(yes) || run.Json || !run.Surroundings.CanAsk) return;

        run.Surroundings.Out.Write(question + " [y/N] ");
        run.Surroundings.Out.Flush();
        if (run.Surroundings.In.ReadLine()?.Trim() is not ("y" or "Y" or "yes")) throw new UsageException("declined", "Nothing was changed.");
    }
}
