using System.CommandLine;
using System.CommandLine.Completions;
using System.Text;
using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Manual;

/// <summary>The man page of one command, in roff.</summary>
internal sealed class ManPage
{
    private static readonly (string Path, string Content)[] Files =
    [
        ("/etc/holdfast/environment", "Environment variables of holdfast.service."),
        ("/var/lib/holdfast", "The node's identity, certificates, copy of the cluster store and logs."),
        ("/run/holdfast/agent.sock", "The socket through which commands reach the agent."),
    ];

    private readonly StringBuilder _text = new();

    /// <summary>The pages of all public commands, by file name: <c>holdfast-role-move.1</c>.</summary>
    public static Dictionary<string, string> All(Command root) =>
        Walk(root).ToDictionary(command => $"{NameOf(command)}.1", command => new ManPage().Render(command));

    /// <summary>Makes text literal, so that options can be searched for and examples can be pasted.</summary>
    public static string Escape(string text)
    {
        var escaped = string.Concat(
            text.EnumerateRunes()
                .Select(rune =>
                    rune.Value switch
                    {
                        '\\' => @"\e",
                        '-' => @"\-",
                        '\'' => @"\(aq",
                        '"' => @"\(dq",
                        '`' => @"\(ga",
                        '~' => @"\(ti",
                        '^' => @"\(ha",
                        '\n' => " ",
                        > 126 => $@"\[u{rune.Value:X4}]",
                        _ => rune.ToString(),
                    }
                )
        );
        return escaped.StartsWith('.') ? @"\&" + escaped : escaped;
    }

    private static IEnumerable<Command> Subcommands(Command command) =>
        command.Subcommands.Where(sub => !sub.Hidden).OrderBy(sub => sub.Name, StringComparer.Ordinal);

    private static IEnumerable<Command> Walk(Command command) => Subcommands(command).SelectMany(Walk).Prepend(command);

    private static Command? ParentOf(Command command) => command.Parents.OfType<Command>().FirstOrDefault();

    private static string PathOf(Command command) =>
        ParentOf(command) is { } parent ? $"{PathOf(parent)} {command.Name}" : HoldfastCommandLine.Name;

    private static string NameOf(Command command) => PathOf(command).Replace(' ', '-');

    private static string Bold(string text) => $@"\fB{Escape(text)}\fR";

    private static string Italic(string text) => $@"\fI{Escape(text)}\fR";

    private static string Link(Command command) => $"{Bold(NameOf(command))}(1)";

    private static string Syntax(Argument argument)
    {
        var name = Italic(argument.Name) + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }

    private static string Syntax(Option option)
    {
        var names = option.Aliases.Where(alias => alias.StartsWith('-')).Append(option.Name);
        var syntax = string.Join(", ", names.OrderBy(name => name.Length > 2).Select(Bold));
        if (!CommandTree.TakesValue(option))
            return syntax;
        var choices = string.Join('|', option.GetCompletions(CompletionContext.Empty).Select(item => item.Label));
        return $"{syntax} {Italic(option.HelpName ?? (choices.Length > 0 ? choices : "VALUE"))}";
    }

    private static string Describe(Option option)
    {
        var value = option.HasDefaultValue ? option.GetDefaultValue() : null;
        var fallback = value is string { Length: > 0 } or int or long ? $" Default: {value}." : "";
        return (option.Required ? "Required. " : "") + option.Description + fallback;
    }

    private string Render(Command command)
    {
        var arguments = command.Arguments.Where(argument => !argument.Hidden).ToList();
        var options = CommandTree.OptionsOf(command).Where(option => !option.Hidden);
        Add($".TH {NameOf(command).ToUpperInvariant()} 1 \"\" Holdfast \"Holdfast Manual\"", ".nh", ".ad l");
        Add(".SH NAME", $@"{Escape(NameOf(command))} \- {Escape(CommandTree.Summary(command))}");
        Add(".SH SYNOPSIS");
        if (command is Verb)
            Add(string.Join(' ', [Bold(PathOf(command)), .. arguments.Select(Syntax), $"[{Italic("options")}]"]));
        if (command is Verb && Subcommands(command).Any())
            Add(".br");
        if (Subcommands(command).Any())
            Add($"{Bold(PathOf(command))} {Italic("COMMAND")} [{Italic("options")}]");
        Add(".SH DESCRIPTION", Escape(command.Description ?? ""));
        if (command.Aliases.Count > 0)
            Add(".PP", $"Alias: {string.Join(", ", command.Aliases.Select(Bold))}.");
        AddList("COMMANDS", Subcommands(command).Select(sub => (Link(sub), CommandTree.Summary(sub) + ".")));
        AddList("ARGUMENTS", arguments.Select(argument => (Italic(argument.Name), argument.Description ?? "")));
        AddList("OPTIONS", options.Select(option => (Syntax(option), Describe(option))));
        if (ParentOf(command) is null)
        {
            AddList("FILES", Files.Select(file => (Italic(file.Path), file.Content)));
            AddList("EXIT STATUS", ExitCodes.All.Select(exit => (Bold($"{(int)exit.Code}"), exit.Meaning)));
        }

        Add([".SH EXAMPLES", ".nf", .. HelpWithExamples.ExamplesOf(command).Select(Escape), ".fi"]);
        if (ParentOf(command) is { } parent)
            Add(".SH SEE ALSO", Link(parent));
        return _text.ToString();
    }

    private void AddList(string title, IEnumerable<(string Term, string Text)> items)
    {
        foreach (var (index, (term, text)) in items.Index())
        {
            if (index == 0)
                Add($".SH {title}");
            Add(".TP", term, Escape(text));
        }
    }

    private void Add(params string[] lines) => _text.AppendJoin('\n', lines).Append('\n');
}
