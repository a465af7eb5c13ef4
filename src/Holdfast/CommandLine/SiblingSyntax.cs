using System.CommandLine;
using System.Globalization;
using System.Text.Json;

namespace Holdfast.Cli.CommandLine;

/// <summary>Accepts the syntax of similar commands. It rewrites only words that would be a usage error.</summary>
internal static class SiblingSyntax
{
    public static string[] Rewrite(ParseResult parsed, string[] arguments)
    {
        var command = parsed.CommandResult.Command;
        if (arguments.Contains("--"))
            return arguments;
        if (arguments is ["vault-server", "user", "add", .. var rest] && parsed.UnmatchedTokens.Count == 1)
            return ["vault-server", "user", .. rest];
        if (command.Arguments is [.., { Name: "NAME=VALUE" }])
            return OptionsAsSettings(parsed, arguments);
        return [.. arguments.SelectMany(word => parsed.UnmatchedTokens.Contains(word) ? AsOption(word) : [word])];

        string[] AsOption(string word) =>
            word.Split('=', 2) is [var name, var value]
            && ArgumentOrder.Find(command, $"--{JsonNamingPolicy.KebabCaseLower.ConvertName(name)}") is { } option
            && CommandTree.TakesValue(option)
                ? [option.Name, value]
                : [word];
    }

    private static string[] OptionsAsSettings(ParseResult parsed, string[] arguments)
    {
        List<string> kept = [];
        List<string> settings = [];
        for (var i = 0; i < arguments.Length; i++)
        {
            var parts = arguments[i].Split('=', 2);
            var known = ArgumentOrder.Find(parsed.CommandResult.Command, parts[0])
                ?? ArgumentOrder.Find(parsed.RootCommandResult.Command, parts[0]);
            var hasValue = parts.Length == 2 || arguments.ElementAtOrDefault(i + 1) is not (null or ['-', _, ..]);
            if (known is null && hasValue && parts[0].Split('-') is ["", "", var first, .. var others])
            {
                var name = first + string.Concat(others.Select(CultureInfo.InvariantCulture.TextInfo.ToTitleCase));
                settings.Add($"{name}={(parts.Length == 2 ? parts[1] : arguments[++i])}");
            }
            else
                kept.Add(arguments[i]);
        }

        return [.. kept, .. settings];
    }
}
