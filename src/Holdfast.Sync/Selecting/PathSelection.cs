using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Selecting;

/// <summary>What rsync's rules and a list of files select. The first rule that matches a path decides.</summary>
public sealed class PathSelection(IReadOnlyList<FilterRule> rules, FileList? files = null)
{
    // Paths come in order, so most ask about the directories of the one before.
    private readonly DirectoryCache _hidden = new();
    private readonly DirectoryCache _ignored = new();
    private readonly DirectoryCache _entered = new();

    public IReadOnlyList<FilterRule> Rules => rules;

    public FileList? Files => files;

    /// <summary>Gets the name that the rules see before each path, if a directory is copied with its name.</summary>
    public SyncPath Prefix { get; init; }

    /// <summary>Gets rules for a server, which knows no prefix. They exclude nothing that these include.</summary>
    public IEnumerable<FilterRule> ServerRules =>
        Prefix.IsRoot
            ? rules
            : rules.TakeWhile(rule => rule.MatchesNameOnly || !rule.Includes).Where(rule => rule.MatchesNameOnly);

    public string Id =>
        field ??= BlobId
            .Of(
                ByteText.Encode(
                    $"{string.Join('\0', rules)}\0\0{files?.IsRecursive}{string.Join('\0', files?.Lines ?? [])}"
                        + Prefix.ToText()
                )
            )
            .ToString();

    /// <summary>Gets the directories above the listed paths that the rules may let through. No rule applies to them.</summary>
    private HashSet<SyncPath> ImpliedDirectories =>
        field ??= [
            .. (files?.Listed ?? [])
                .Where(path => RulesAllow(RuleSides.Sender, path, false) || RulesAllow(RuleSides.Sender, path, true))
                .SelectMany(path => path.Ancestors()),
        ];

    /// <summary>Whether the source does not send the path, because of its own name or a directory above it.</summary>
    public bool Hides(SyncPath path, bool isDirectory) =>
        Excludes(RuleSides.Sender, path, isDirectory)
        || path.Ancestors().Any(parent => _hidden.Get(parent, one => Excludes(RuleSides.Sender, one, true)));

    /// <summary>Whether the destination keeps the path although the source lacks it.</summary>
    public bool Protects(SyncPath path, bool isDirectory) => Excludes(RuleSides.Receiver, path, isDirectory);

    /// <summary>Whether neither side needs to know the path, whatever its kind.</summary>
    public bool Ignores(SyncPath path) => Ignores(path, isDirectory: false) && IgnoresContents(path);

    public bool IgnoresContents(SyncPath directory) => _ignored.Get(directory, one => Ignores(one, isDirectory: true));

    /// <summary>The path as the rules see it. One that would get too long stays as it is.</summary>
    internal SyncPath WithPrefix(SyncPath path) =>
        !Prefix.IsRoot && SyncPath.TryCreate([.. Prefix.Bytes, (byte)'/', .. path.Bytes], out var full) ? full : path;

    private bool Ignores(SyncPath path, bool isDirectory) =>
        Excludes(RuleSides.Sender, path, isDirectory) && Excludes(RuleSides.Receiver, path, isDirectory);

    private bool Excludes(RuleSides side, SyncPath path, bool isDirectory)
    {
        if (files is null)
            return !RulesAllow(side, path, isDirectory);
        if (ImpliedDirectories.Contains(path))
            return !isDirectory && !RulesAllow(side, path, isDirectory);
        return !(files.IsListed(path) || Enters(files, path.Parent)) || !RulesAllow(side, path, isDirectory);
    }

    /// <summary>Whether the list selects a directory's entries. Rules apply from the listed path downwards.</summary>
    private bool Enters(FileList list, SyncPath directory) =>
        directory.IsRoot
            ? list.IsListedWithContents(directory)
            : _entered.Get(directory, one =>
                (list.IsListedWithContents(one) || (list.IsRecursive && Enters(list, one.Parent)))
                && RulesAllow(RuleSides.Sender, one, isDirectory: true)
            );

    private bool RulesAllow(RuleSides side, SyncPath path, bool isDirectory)
    {
        path = rules.Count > 0 ? WithPrefix(path) : path;
        foreach (var rule in rules)
        {
            if (rule.Sides.HasFlag(side) && rule.AppliesTo(path, isDirectory))
                return rule.Includes;
        }

        return true;
    }

    private sealed class DirectoryCache
    {
        private readonly Answer?[] _answers = new Answer?[1024];

        public bool Get(SyncPath directory, Func<SyncPath, bool> compute)
        {
            ref var slot = ref _answers[directory.GetHashCode() & (_answers.Length - 1)];
            return (
                Volatile.Read(ref slot) is { } known && known.Directory == directory
                    ? known
                    : slot = new(directory, compute(directory))
            ).Value;
        }

        private sealed record Answer(SyncPath Directory, bool Value);
    }
}
