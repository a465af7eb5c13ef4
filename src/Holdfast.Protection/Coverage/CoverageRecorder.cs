using System.Collections.Concurrent;
using Holdfast.Linux.Accounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Coverage;

/// <summary>Collects, during a backup, what each source contributed and what was skipped.</summary>
internal sealed class CoverageRecorder(SourceFilter filter)
{
    private const int MostAclAccounts = 1000;

    private readonly ConcurrentDictionary<(bool IsGroup, uint Id), bool> _inAcls = [];
    private readonly Dictionary<string, SourceTally> _byLocation = new(StringComparer.Ordinal);
    private readonly SkippedPaths _skipped = new();

    public SourceFilter Filter => filter;

    public bool StaysOnOneFileSystem { get; set; }

    /// <summary>Gets one tally for each source.</summary>
    public List<SourceTally> Sources { get; } = [];

    public DroppedPaths DroppedPaths { get; } = new();

    /// <summary>Registers the sources, before the walk begins.</summary>
    /// <param name="types">The type of each source that exists, by the path it was given with.</param>
    public void Begin(IEnumerable<BackupSource> sources, Dictionary<string, NodeType> types, SourceTree tree)
    {
        Dictionary<string, string> locations = new(StringComparer.Ordinal);
        Locate(tree, "/", locations);
        foreach (var source in sources)
        {
            var location = locations.GetValueOrDefault(PathParts.Clean(source.Path), "/");
            var tally = new SourceTally(BytePaths.Absolute(source.Path), location)
            {
                Type = types.TryGetValue(source.Path, out var type) ? type : null,
            };
            if (tally.Type is null || _byLocation.TryAdd(tally.Location, tally))
                Sources.Add(tally);
            else if (_byLocation[tally.Location].Path != tally.Path)
                _skipped.Add("/");
        }

        // "." fills the top of the snapshot. Mixed with sources from elsewhere, a path there has no single origin.
        if (
            _byLocation.TryGetValue("/", out var top)
            && _byLocation.Values.Any(other => other.Path != PathParts.Clean(top.Path + other.Location))
        )
            _skipped.Add("/");
    }

    /// <summary>Whether a source lies inside another source.</summary>
    public bool IsNested(SourceTally source) =>
        PathParts.SelfAndAncestors(source.Location).Skip(1).Any(_byLocation.ContainsKey);

    public void Saved(OpenDirectory directory, Node node)
    {
        foreach (var tally in TalliesOf(directory, node.Name))
            tally.Add(node, filter);
        foreach (var account in AclAccounts.In(node))
            _inAcls.TryAdd(account, true);
    }

    /// <summary>Names the users and groups in the saved ACLs.</summary>
    public IEnumerable<RecordedAccount> ListAclAccounts() =>
        from account in _inAcls.Keys.Order().Take(MostAclAccounts)
        let name = account.IsGroup ? Account.NameOfGroup(account.Id) : Account.NameOfUser(account.Id)
        where name is not null
        select new RecordedAccount(account.IsGroup, account.Id, name);

    /// <summary>Notes an entry that a pattern excluded. The pattern is recorded, so the path need not be.</summary>
    public void Matched(OpenDirectory directory, string name)
    {
        directory.Rules?.Lose(directory, name, "is excluded");
        foreach (var tally in TalliesOf(directory, name))
            tally.HasExcluded = true;
    }

    /// <summary>Notes an entry excluded for its size, its file system or a marker file, which can all change.</summary>
    /// <param name="isWholeDirectory">Whether the rule skips every other entry of the directory too.</param>
    public void Dropped(OpenDirectory directory, string name, SkipRule rule, bool isWholeDirectory = false)
    {
        var path = SnapshotPaths.Join(directory.Path, name);
        Matched(directory, name);
        _skipped.Add(path);
        DroppedPaths.Add(isWholeDirectory ? directory.Path : path, rule);
    }

    /// <summary>Notes an entry that could not be read or that vanished.</summary>
    public void Failed(OpenDirectory directory, string name)
    {
        foreach (var tally in TalliesOf(directory, name))
            tally.HasUnreadable = true;
        _skipped.Add(SnapshotPaths.Join(directory.Path, name));
    }

    /// <summary>Notes a directory whose entries are not saved.</summary>
    public void LeftOut(OpenDirectory directory) => _skipped.Add(directory.Path);

    /// <summary>Describes the finished backup for its snapshot.</summary>
    public SnapshotCoverage Describe(Snapshot snapshot) =>
        new()
        {
            Tree = snapshot.Tree.ToShortString(),
            Roots =
            [
                .. Sources
                    .Where(source => source.Type == NodeType.Directory && !IsNested(source))
                    .Select(source => new SourceRoot(source.Location, source.Path)),
            ],
            Skipped = _skipped.ToList(),
            Excludes = [.. filter.Excludes.Texts.Except(snapshot.Excludes.Where(text => !SnapshotFacts.IsFact(text)))],
            ExcludesIgnoringCase = [.. filter.ExcludesIgnoringCase.Texts],
            Markers = [.. filter.IfPresent.Select(tag => $"{tag.FileName}:{tag.Header}")],
            LargerThan = filter.LargerThan,
            OneFileSystem = StaysOnOneFileSystem,
        };

    // Maps each source to its path in the snapshot. A source that contains another is found through its entries.
    private static void Locate(SourceTree tree, string location, Dictionary<string, string> locations)
    {
        foreach (var (name, entry) in tree.Entries)
            Locate(entry, SnapshotPaths.Join(location, name), locations);

        var path = tree.Source?.Path;
        while (path is not null && location != "/" && locations.TryAdd(path, location))
            (path, location) = (Path.GetDirectoryName(path), PathParts.Parent(location));
    }

    // Called for every file. Below the sources, all entries of a directory share one array and need no path.
    private SourceTally[] TalliesOf(OpenDirectory directory, string name)
    {
        var inherited = directory.Tallies ??= directory.Parent is { LeadsToSources: false, Tallies: { } same }
            ? same
            : Around(directory.Path);
        return
            directory.LeadsToSources && _byLocation.TryGetValue(SnapshotPaths.Join(directory.Path, name), out var own)
            ? [.. inherited, own]
            : inherited;
    }

    private SourceTally[] Around(string location) =>
        [.. PathParts.SelfAndAncestors(location).Where(_byLocation.ContainsKey).Select(path => _byLocation[path])];
}
