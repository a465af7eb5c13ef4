using System.CommandLine;
using System.Text.RegularExpressions;
using Holdfast.Configuration;

namespace Holdfast.Cli.CommandLine;

/// <summary>Turns what the parser disliked into one line that says what to type instead.</summary>
internal static partial class UsageErrors
{
    public static UsageException? Of(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var path = PathOf(parsed);
        // The parser takes an option that it does not know for an argument where one is missing: 'role stop --wiat' would stop a role "--wiat".
        var beforeDoubleDash = parsed.Tokens.TakeWhile(token => token.Type != System.CommandLine.Parsing.TokenType.DoubleDash);
        if (command.Arguments.SelectMany(a => parsed.GetResult(a)?.Tokens ?? []).FirstOrDefault(token => token.Value is ['-', _, ..] && beforeDoubleDash.Contains(token)) is { } disguised)
        {
            return UnknownOption(disguised.Value, command, path, parsed);
        }
        if (parsed.Errors.Count == 0) return null;

        if (parsed.UnmatchedTokens is [var unknown, ..])
        {
            if (unknown.StartsWith('-')) return UnknownOption(unknown, command, path, parsed);
            if (command.Subcommands.Count > 0) return UnknownCommand(unknown, command, path);
            if (command.Options.FirstOrDefault(option => option is { Required: true, HelpName: "FILE" } && parsed.GetResult(option) is null or { Implicit: true }) is { } file)
                return new UsageException("unknown-argument", $"'{path}' takes the file as an option, not as an argument.", $"Use: {path} {file.Aliases.FirstOrDefault() ?? file.Name} {unknown}");
            return new UsageException("unknown-argument", $"'{path}' got an unexpected argument '{unknown}'.", $"Try '{path} --help'.");
        }
        if (command is VerbGroup || command.Subcommands.Count > 0)
        {
            return new UsageException("command-missing", $"'{path}' needs a command: {string.Join(", ", command.Subcommands.Where(c => !c.Hidden).Select(c => c.Name))}.", $"Try '{path} --help'.");
        }

        if (command.Arguments.FirstOrDefault(a => a.Arity.MinimumNumberOfValues > 0 && parsed.GetResult(a) is not { Tokens.Count: > 0 }) is { } missing)
        {
            return new UsageException("argument-missing", $"'{path}' needs {missing.Name}.", ExampleOf(command, path));
        }
        if (command.Options.FirstOrDefault(o => o.Required && parsed.GetResult(o) is null or { Implicit: true }) is { } needed)
        {
            return new UsageException("option-missing", $"'{path}' needs {needed.Name} {needed.HelpName}.", ExampleOf(command, path));
        }

        return new UsageException("invalid", Sentence(WithoutTypeName(parsed.Errors[0].Message)), $"Try '{path} --help'.");
    }

    /// <summary>The command as typed, without options: <c>holdfast role list</c>.</summary>
    public static string PathOf(ParseResult parsed)
    {
        var names = new List<string>();
        for (var result = parsed.CommandResult; result is not null; result = result.Parent as System.CommandLine.Parsing.CommandResult)
        {
            names.Insert(0, result.Command is RootCommand ? HoldfastCommandLine.Name : result.Command.Name);
        }
        return string.Join(' ', names);
    }

    private static UsageException UnknownCommand(string word, Command command, string path)
    {
        if (command is RootCommand && ResticHints.ForCommand(word) is { } equivalent)
            return new UsageException("unknown-command", $"'{word}' is not a command of '{path}'.", equivalent);

        var nested = command.Subcommands
            .Where(group => !group.Hidden && group.Subcommands.Any(c => !c.Hidden && (c.Name == word || c.Aliases.Contains(word))))
            .Select(group => $"'{path} {group.Name} {word}'")
            .ToList();
        if (nested.Count is > 0 and <= 6)
        {
            var hint = $"Did you mean {string.Join(" or ", nested)}?";
            return new UsageException("unknown-command", $"'{word}' is not a command of '{path}'.", hint);
        }

        var near = NearestName.Of(word, command.Subcommands.Where(c => !c.Hidden).SelectMany(c => c.Aliases.Prepend(c.Name)));
        return new UsageException("unknown-command", $"'{word}' is not a command of '{path}'.", near is null ? $"Try '{path} --help'." : $"Did you mean '{path} {near}'?");
    }

    private static UsageException UnknownOption(string word, Command command, string path, ParseResult parsed)
    {
        var name = word.Split('=')[0];
        var isBeforeCommand = parsed.Tokens
            .TakeWhile(token => token != parsed.CommandResult.IdentifierToken)
            .Any(token => token.Value == word);
        if (isBeforeCommand && command.Options.Any(o => o.Name == name || o.Aliases.Contains(name)))
            return new UsageException("unknown-option", $"The option '{name}' is ambiguous before the command.", $"Put '{name}' after '{path}'.");

        if (ResticHints.ForOption(command, name) is { } equivalent)
            return new UsageException("unknown-option", $"'{path}' has no option '{name}'.", equivalent);

        var known = command.Options.Concat(parsed.RootCommandResult.Command.Options.Where(o => o.Recursive)).Where(o => !o.Hidden);
        var near = NearestName.Of(name, known.SelectMany(o => o.Aliases.Prepend(o.Name)).Where(n => n.StartsWith("--", StringComparison.Ordinal)));
        return new UsageException("unknown-option", $"'{path}' has no option '{name}'.", near is null ? $"Try '{path} --help'." : $"Did you mean '{near}'?");
    }

    private static string ExampleOf(Command command, string path) =>
        HelpWithExamples.ExamplesOf(command) is [var example, ..] ? $"For example: {example}." : $"Try '{path} --help'.";

    private static string WithoutTypeName(string message) => ExpectedType().Replace(message, match =>
    {
        var type = match.Groups["type"].Value;
        var expected = type.Contains("UInt", StringComparison.Ordinal) ? "a non-negative whole number" : type.Contains("Int", StringComparison.Ordinal) ? "a whole number"
            : type.Contains("Boolean", StringComparison.Ordinal) ? "true or false" : "a valid value";
        return $"{match.Groups["name"]}: {match.Groups["value"]} is not {expected}";
    });

    [GeneratedRegex("^Cannot parse argument (?<value>'.*') for \\w+ '(?<name>[^']*)' as expected type '(?<type>[^']*)'", RegexOptions.Singleline)]
    private static partial Regex ExpectedType();

    // The parser's own messages may list choices on lines of their own.
    private static string Sentence(string message) => string.Join(' ', message.Split((char[])['\n', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)).TrimEnd('.', ' ') + ".";
}
