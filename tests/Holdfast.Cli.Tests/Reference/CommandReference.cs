using System.CommandLine;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Tests.Reference;

internal static class CommandReference
{
    private static readonly string[] Header = ["Argument or option", "Description"];

    public static string Generate()
    {
        var root = HoldfastCommandLine.Build();
        var commands = Visible(root, HoldfastCommandLine.Name).ToList();
        var vaultOptions = VaultOptions(root);
        var page = new MarkdownPage("Command reference")
            .Add("`holdfast COMMAND --help` prints the same information.")
            .Table(
                ["Command", "Description"],
                root.Subcommands.Where(command => !command.Hidden)
                    .OrderBy(command => command.Name)
                    .Select(command =>
                        new[]
                        {
                            $"[`{command.Name}`](#holdfast-{command.Name})",
                            MarkdownPage.Escape(command.Description),
                        }
                    )
            )
            .Add("## Global options")
            .Table(Header, Options(root).Select(Row))
            .Add("## Vault options")
            .Table(Header, vaultOptions.Select(Row));

        foreach (var (path, command) in commands)
        {
            page.Add($"{(root.Subcommands.Contains(command) ? "##" : "###")} {path}")
                .Add(MarkdownPage.Escape(command.Description));
            if (command.Aliases.Count > 0)
                page.Add($"Alias: {Names(command.Aliases)}.");

            var options = Options(command).ToList();
            if (vaultOptions.All(options.Contains))
            {
                page.Add("Accepts the [vault options](#vault-options).");
                options.RemoveAll(vaultOptions.Contains);
            }

            var arguments = command
                .Arguments.Where(argument => !argument.Hidden)
                .Select(argument => new Parameter($"`{argument.Name}`", argument.Description));
            page.Table(Header, arguments.Concat(options).Select(Row));
            if (command is Verb verb)
                page.Add($"```sh\n{string.Join('\n', verb.Examples)}\n```");
        }

        return page.ToString();
    }

    /// <summary>The options that every command on a vault repeats: those shared by two unrelated ones.</summary>
    private static List<Parameter> VaultOptions(RootCommand root) =>
        [
            .. Options(root.Parse("vault unlock").CommandResult.Command)
                .Intersect(Options(root.Parse("snapshots").CommandResult.Command)),
        ];

    private static IEnumerable<(string Path, Command Command)> Visible(Command parent, string path) =>
        parent
            .Subcommands.Where(command => !command.Hidden)
            .OrderBy(command => command.Name)
            .SelectMany(command =>
                Visible(command, $"{path} {command.Name}").Prepend(($"{path} {command.Name}", command))
            );

    private static IEnumerable<Parameter> Options(Command command) =>
        command
            .Options.Where(option => !option.Hidden)
            .Select(option => new Parameter(
                Names([
                    $"{option.Name} {option.HelpName}".TrimEnd(),
                    .. option.Aliases.Where(alias => alias.StartsWith('-')),
                ]),
                (option.Required ? "Required. " : "") + option.Description
            ));

    private static string Names(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"`{name}`"));

    private static string[] Row(Parameter parameter) => [parameter.Names, MarkdownPage.Escape(parameter.Description)];

    private sealed record Parameter(string Names, string? Description);
}
