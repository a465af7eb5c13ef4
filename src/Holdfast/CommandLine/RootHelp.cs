using System.CommandLine;
using Holdfast.Cli.Output;

namespace Holdfast.Cli.CommandLine;

/// <summary>The top-level help: commands grouped by task, each with the first sentence of its description.</summary>
internal static class RootHelp
{
    private const int Width = 80;
    private const int NameWidth = 17;

    /// <summary>Gets the groups in display order. Commands that are in none are listed under "Other".</summary>
    public static IReadOnlyList<(string Title, string[] Commands)> Groups { get; } =
    [
        ("Set up a cluster", ["dev", "cluster", "node", "appliance"]),
        ("Manage configuration", ["apply", "diff", "config", "delete"]),
        ("Run highly available services", ["role", "resource", "secret", "disk", "volume"]),
        ("Back up and restore", ["backup", "restore", "database", "vault", "vault-server", "volumes"]),
        ("Maintain a vault (also under 'holdfast vault')", ["init", "check", "forget", "prune", "unlock"]),
        ("Browse snapshots", ["snapshots", "ls", "find", "dump", "stats", "tag"]),
        ("Use a snapshot without restoring it", ["mount", "export", "iscsi", "vm", "recovery"]),
        ("Recover from a disaster", ["recover"]),
        ("Synchronize directories", ["sync"]),
        ("Schedule backups and jobs", ["policy", "fleet", "coverage", "report", "job", "calendar", "scheduler"]),
        (
            "Monitor and troubleshoot",
            ["status", "alert", "events", "logs", "doctor", "support-bundle", "what-if", "can-i-reboot", "rehearse"]
        ),
        (
            "Manage access and settings",
            ["console", "user", "token", "sso", "access", "approval", "audit", "history", "settings"]
        ),
    ];

    private static IReadOnlyList<(string Title, string[] Commands)> Common { get; } =
    [
        ("Get started", ["dev", "status", "console", "apply"]),
        ("Back up and restore", ["vault", "policy", "backup", "snapshots", "restore", "coverage"]),
        ("Run highly available services", ["cluster", "node", "role"]),
        ("Troubleshoot", ["logs", "doctor", "recover"]),
    ];

    public static void Write(Command root, TextWriter output, bool all = false)
    {
        output.WriteLine(root.Description);
        output.WriteLine();
        output.WriteLine("Usage:");
        output.WriteLine("  holdfast COMMAND [options]");
        output.WriteLine("  holdfast COMMAND --help");
        output.WriteLine();

        var commands = root.Subcommands.Where(command => !command.Hidden).ToDictionary(command => command.Name);
        var ungrouped = commands.Keys.Except(Groups.SelectMany(group => group.Commands)).ToArray();
        foreach (var (title, names) in all ? Groups.Append(("Other", ungrouped)) : Common)
            WriteSection(output, title, names.Select(name => (name, CommandTree.Summary(commands[name]))));
        if (!all)
            output.WriteLine($"These are the common commands. 'holdfast help --all' lists all {commands.Count}.\n");

        var options = root.Options.Where(option => !option.Hidden);
        WriteSection(output, "Options", options.Select(option => (Syntax(option), option.Description ?? "")));
    }

    private static string Syntax(Option option)
    {
        var names = option.Aliases.Where(alias => alias.StartsWith('-')).Append(option.Name);
        return $"{string.Join(", ", names)} {option.HelpName}".TrimEnd();
    }

    private static void WriteSection(TextWriter output, string title, IEnumerable<(string Name, string Text)> rows)
    {
        output.WriteLine($"{title}:");
        foreach (var (name, text) in rows)
        {
            foreach (var (index, line) in TextWrap.Lines(text, Width - NameWidth - 1).Index())
                output.WriteLine($"{(index == 0 ? $"  {name}" : "").PadRight(NameWidth)} {line}");
        }

        output.WriteLine();
    }
}
