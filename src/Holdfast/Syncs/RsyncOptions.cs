using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Linux.Accounts;
using Holdfast.Protection.Patterns;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Selecting;
using Holdfast.Workers.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary>The options of <c>holdfast sync run</c> that come from rsync. Any of them selects rsync's filter rules.</summary>
internal sealed class RsyncOptions
{
    private readonly Option<bool> _recursive = Flag(
        "--recursive",
        "Treat SOURCE as -a does. With --files-from, copy listed directories whole.",
        "-r"
    );
    private readonly Option<bool> _oneFileSystem = Flag(
        "--one-file-system",
        "Neither copy nor delete beneath mount points.",
        "-x"
    );
    private readonly Option<bool> _progress = Flag(
        "--progress",
        "List every change. A terminal also shows a progress bar.",
        "-P"
    );
    private readonly Option<bool> _noPerms = Flag(
        "--no-perms",
        "Keep the permissions in DEST. New files follow its default ACL or the umask."
    );
    private readonly Option<string?> _chown = Arguments.Text(
        "--chown",
        "Give the files this owner, group or both.",
        "USER:GROUP"
    );
    private readonly Option<string?> _filesFrom = Arguments.Text(
        "--files-from",
        "Copy only the paths in a file, or - for standard input.",
        "FILE"
    );
    private readonly Option<string[]> _include = Arguments.Repeated(
        "--include",
        "Include paths that match, before later rules.",
        "PATTERN"
    );
    private readonly Option<string[]> _includeFrom = Arguments.Repeated(
        "--include-from",
        "Read rsync's include patterns from a file.",
        "FILE"
    );
    private readonly Option<string[]> _excludeFrom = Arguments.Repeated(
        "--exclude-from",
        "Read rsync's exclude patterns from a file.",
        "FILE"
    );
    private readonly Option<string[]> _filter = Arguments.Repeated(
        "--filter",
        "Add one of rsync's rules, such as 'protect /uploads/'.",
        "RULE"
    );
    private readonly Option[] _all;

    public RsyncOptions()
    {
        _filter.Aliases.Add("-f");
        _all =
        [
            .. RsyncFlags.All.Select(flag => Flag(flag.Name, flag.Help, flag.Aliases)),
            _recursive,
            _oneFileSystem,
            _progress,
            _noPerms,
            _chown,
            _filesFrom,
            _include,
            _includeFrom,
            _excludeFrom,
            _filter,
        ];
    }

    public static RsyncFlags FlagsOf(ParseResult parsed) =>
        new(name => parsed.GetResult(ArgumentOrder.Find(parsed.CommandResult.Command, name)!) is { Implicit: false });

    public void AddTo(Command command)
    {
        foreach (var option in _all)
            command.Add(option);
    }

    public bool AreGiven(Invocation run) => Array.Exists(_all, run.Has);

    public bool ShowsProgress(Invocation run) => run.Get(_progress);

    public bool StaysOnOneFileSystem(Invocation run) => run.Get(_oneFileSystem);

    /// <param name="exclude">The option whose patterns join the rules.</param>
    /// <exception cref="HoldfastException"><c>usage.*</c> or <c>pattern.*</c>.</exception>
    public TransferRules Read(Invocation run, Option exclude, SyncLocation destination)
    {
        var files = run.Get(_filesFrom) is { } path ? new FileList(ReadLines(run, path), run.Get(_recursive)) : null;
        var (uid, gid) = run.Get(_chown) is { } owner ? ParseOwner(owner, destination) : default;
        return FlagsOf(run.Parsed).ToRules(new(ReadRules(run, exclude), files), uid, gid);
    }

    /// <summary>The first option that only suits a one-way sync, or null.</summary>
    public string? FindOneWayOption(Invocation run, TransferRules rules) =>
        Array.Find<Option>([_oneFileSystem, _noPerms, _chown, _filesFrom], run.Has)?.Name
        ?? (rules.SkipsSymlinks || rules.Access != new AccessOverride() ? "only some of -lpgo" : null)
        ?? (rules.Selection.Rules.Any(rule => rule.Sides != RuleSides.Both) ? "a rule for one side" : null);

    // Unlike other flags, these take no value, so that a folder named 'true' stays a folder.
    private static Option<bool> Flag(string name, string help, params string[] aliases) =>
        new(name, aliases) { Description = help, Arity = ArgumentArity.Zero };

    private static List<string> ReadLines(Invocation run, string path)
    {
        var lines = LineFile.Read(path, run.Surroundings.OpenInput).FindAll(line => line[0] is not ('#' or ';'));
        return lines.Count <= FileList.MaxLines
            ? lines
            : throw new UsageException(
                "invalid",
                $"{path} has more than {FileList.MaxLines} lines.",
                "Split the list."
            );
    }

    private static (uint? Uid, uint? Gid) ParseOwner(string text, SyncLocation destination)
    {
        var parts = text.Split(':');
        if (parts.Length > 2 || Array.TrueForAll(parts, part => part.Length == 0))
            throw Invalid("it is not USER, :GROUP or USER:GROUP");
        return (
            Resolve(parts[0], name => Account.Find(name)?.UserId),
            Resolve(parts.ElementAtOrDefault(1), Account.IdOfGroup)
        );

        uint? Resolve(string? name, Func<string, uint?> find) =>
            name is null or "" ? null
            : uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id != uint.MaxValue
                ? id
            : destination.Host is { } host ? throw Invalid($"'{name}' may have another ID on {host}")
            : find(name) ?? throw Invalid($"'{name}' does not exist");

        UsageException Invalid(string cause) =>
            new(
                "chown",
                $"--chown {text} cannot be used: {cause}.",
                "Use numeric IDs, or names of this machine for a local DEST."
            );
    }

    private IReadOnlyList<FilterRule> ReadRules(Invocation run, Option exclude)
    {
        var list = new FilterRuleList(path => ReadLines(run, path));
        foreach (var (token, value) in run.Parsed.Tokens.Zip(run.Parsed.Tokens.Skip(1)))
        {
            var option =
                token.Type == TokenType.Option
                    ? ArgumentOrder.Find(run.Parsed.CommandResult.Command, token.Value)
                    : null;
            if (option == _filter)
            {
                list.AddRule(value.Value);
            }
            else if (option == _include || option == exclude)
            {
                list.AddPattern(value.Value, includes: option == _include);
            }
            else if (option == _includeFrom || option == _excludeFrom)
            {
                foreach (var line in ReadLines(run, value.Value))
                    list.AddPattern(line, includes: option == _includeFrom);
            }
        }

        return list.Rules;
    }
}
