using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>
/// Commands with their aliases, flags and arguments. The command reference shows all but hidden ones.
/// </summary>
internal static class CommandInterface
{
    public static IEnumerable<InterfaceEntry> Describe(bool withHidden) =>
        Describe(HoldfastCommandLine.Build(), HoldfastCommandLine.Name, withHidden);

    private static IEnumerable<InterfaceEntry> Describe(Command command, string path, bool withHidden)
    {
        var arguments = command
            .Arguments.Select((argument, index) => (Name: $"${index + 1}", argument.Arity, argument.Hidden))
            .ToList();
        var flags =
            from option in command.Options
            from name in option.Aliases.Append(option.Name)
            select (Name: name, option.Arity, Hidden: option.Hidden || !name.StartsWith('-'));
        var inputs = arguments.Concat(flags).Where(input => withHidden || !input.Hidden);
        return
        [
            new(path, inputs.SelectMany(input => Forms(input.Name, input.Arity))),
            InterfaceEntry.Requirements(
                path,
                [
                    .. arguments.Where(argument => argument.Arity.MinimumNumberOfValues > 0).Select(one => one.Name),
                    .. command.Options.Where(option => option.Required).Select(option => option.Name),
                ]
            ),
            .. from child in command.Subcommands
            where withHidden || !child.Hidden
            from name in child.Aliases.Append(child.Name)
            from entry in Describe(child, $"{path} {name}", withHidden)
            select entry,
        ];
    }

    /// <summary>Lists how many values an input accepts: none, one (=1) or several (=n).</summary>
    private static IEnumerable<string> Forms(string name, ArgumentArity arity)
    {
        if (arity.MinimumNumberOfValues == 0)
            yield return $"{name}=0";
        if (arity is { MinimumNumberOfValues: <= 1, MaximumNumberOfValues: >= 1 })
            yield return $"{name}=1";
        if (arity.MaximumNumberOfValues > 1)
            yield return $"{name}=n";
    }
}
