using System.CommandLine;

namespace Holdfast.Cli.CommandLine;

/// <summary>Alternative command and option names that administrators know from other tools.</summary>
internal static class StandardAliases
{
    private static readonly Dictionary<string, string> ByCommandPath = new(StringComparer.Ordinal)
    {
        ["approval refuse"] = "reject",
        ["cluster authority"] = "ca",
        ["cluster move-store"] = "migrate-store",
        ["config check"] = "validate",
        ["console address"] = "url",
        ["node confirm-down"] = "confirm-fenced",
        ["node evict"] = "remove",
        ["rehearse"] = "test-failover",
        ["resource offline"] = "stop",
        ["resource online"] = "start",
    };

    private static readonly Dictionary<string, string> ByOptionName = new(StringComparer.Ordinal)
    {
        ["--for"] = "--duration",
        ["--give-up-after"] = "--retry-timeout",
        ["--lifetime"] = "--ttl",
        ["--no"] = "--decline",
        ["--out"] = "--output",
        ["--output"] = "--out",
        ["--programs"] = "--bindir",
    };

    /// <summary>Adds the aliases to a command and all its subcommands.</summary>
    public static void AddTo(Command command, string path)
    {
        if (ByCommandPath.TryGetValue(path, out var commandAlias))
            command.Aliases.Add(commandAlias);

        foreach (var option in command.Options)
        {
            if (ByOptionName.TryGetValue(option.Name, out var optionAlias))
                option.Aliases.Add(optionAlias);
        }

        foreach (var subcommand in command.Subcommands)
            AddTo(subcommand, $"{path} {subcommand.Name}");
    }
}
