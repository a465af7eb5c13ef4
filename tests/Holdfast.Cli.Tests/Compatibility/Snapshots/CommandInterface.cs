using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>Commands with their aliases, flags and arguments, including hidden ones.</summary>
internal static class CommandInterface
{
    public static IEnumerable<InterfaceEntry> Describe() =>
        Describe(HoldfastCommandLine.Build(), HoldfastCommandLine.Name);

    private static IEnumerable<InterfaceEntry> Describe(Command command, string path)
    {
        var arguments = command.Arguments.Select((argument, index) => (Name: $"${index + 1}", argument.Arity)).ToList();
        var flags =
            from option in command.Options
            from name in option.Aliases.Append(option.Name)
            select (Name: name, option.Arity);
        return
        [
            new(path, arguments.Concat(flags).SelectMany(input => Forms(input.Name, input.Arity))),
            InterfaceEntry.Requirements(
                path,
                [
                    .. arguments.Where(argument => argument.Arity.MinimumNumberOfValues > 0).Select(one => one.Name),
                    .. command.Options.Where(option => option.Required).Select(option => option.Name),
                ]
            ),
            .. from child in command.Subcommands
            from name in child.Aliases.Append(child.Name)
            from entry in Describe(child, $"{path} {name}")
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
