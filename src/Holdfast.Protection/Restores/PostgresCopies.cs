using System.Globalization;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Files;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Cuts each way from a PostgreSQL that is restored at another path back to its original.</summary>
/// <remarks>It edits the tree that is restored, so an interrupted restore leaves no such way either.</remarks>
/// <param name="roots">Where the sources are in the snapshot.</param>
internal sealed class PostgresCopies(RestorePreflight restore, RestoreRequest request, IReadOnlyList<SourceRoot> roots)
{
    public const string Main = "postgresql.conf";
    private const string Auto = "postgresql.auto.conf";
    private const int MostLinks = 40;

    // A server does not start with a setting that its version lacks.
    private static readonly (string Name, string Value, int Since)[] Settings =
    [
        ("archive_mode", "off", 0),
        ("archive_command", "", 0),
        ("archive_library", "", 15),
        ("archive_cleanup_command", "", 12),
        ("recovery_end_command", "", 12),
        ("primary_conninfo", "", 12),
        ("primary_slot_name", "", 12),
        ("max_logical_replication_workers", "0", 10),
        ("synchronous_standby_names", "", 0),
        ("external_pid_file", "", 0),
        ("log_directory", "log", 0),
    ];

    // With these, pg_ctl would stop or restart the original.
    private static readonly string[] Omitted = [PostmasterFile.Name, "postmaster.opts"];

    private readonly PreparedSource _source = request.Prepared!;
    private readonly string _top = PathParts.Clean("/" + restore.Directory);
    private readonly string _target = BytePaths.Absolute(restore.Target);
    private readonly List<(string Folder, Node Node)> _edits = [];

    /// <exception cref="HoldfastException">Code <c>restore.database-link</c>.</exception>
    public async Task<RestoreRequest> IsolateAsync(RestoreSurvey survey, Action<string> warn, CancellationToken token)
    {
        HashSet<string> omitted = [.. request.Selection.Untouched ?? Enumerable.Empty<string>()];
        foreach (var (data, tree) in survey.PostgresDirectories.Where(one => IsElsewhere(one.Key)))
        {
            var edited = _edits.Count;
            foreach (var (path, link) in survey.PostgresLinks.Where(one => IsWritten(data, one.Path)))
                await RedirectAsync(data, path, link, token);
            await ConfigureAsync(data, tree, token);
            foreach (var (directory, files) in survey.PostgresConfigurations.Where(one => IsElsewhere(one.Key)))
            {
                var named = (await ReadMainAsync(directory, files, token)).LastOrDefault(IsDataDirectory)?.Value;
                if (named is not null && PathParts.Clean(named) == OriginalOf(data))
                    await AppendAsync(directory, files, Main, new() { ["data_directory"] = TargetOf(data) }, token);
            }

            omitted.UnionWith(Omitted.Select(name => SnapshotPaths.Join(data, name)));
            if (_edits.Count > edited)
                warn(
                    NameText.ForPeople(
                        $"The PostgreSQL in {TargetOf(data)} is an isolated copy: it does not archive or "
                            + "replicate, and its links lead to the restored directories. If it replaces the "
                            + "original, add --replace-source."
                    )
                );
        }

        return request with
        {
            Tree =
                _edits.Count == 0
                    ? request.Tree
                    : await TreeEditor.PutAsync(_source, _source, request.Tree, _edits, token),
            Selection = request.Selection with { Untouched = omitted },
        };
    }

    /// <summary>
    /// Whether the server writes through a link. Links to configuration files and keys stay as they are.
    /// </summary>
    private static bool IsWritten(string data, string link) =>
        PathParts.IsIn(link, data)
        && link[data.TrimEnd('/').Length..] is var inner
        && (
            DataLinks.IsEssential("/data" + inner)
            || (
                inner.StartsWith("/pg_", StringComparison.Ordinal) && !inner.EndsWith(".conf", StringComparison.Ordinal)
            )
        );

    private static string Move(string path, string from, string to) => PathParts.Clean($"{to}/{path[from.Length..]}");

    private string TargetOf(string path) => PathParts.Clean(_target + path);

    private string OriginalOf(string path) =>
        PathParts.Clean(_top + path) is var location
        && roots.FirstOrDefault(one => PathParts.IsIn(location, one.Location)) is { } root
            ? Move(location, root.Location, root.Source)
            : location;

    private bool IsElsewhere(string path) =>
        TargetOf(path) != OriginalOf(path)
        && (BytePaths.Resolve(TargetOf(path)) is not { } resolved || resolved != BytePaths.Resolve(OriginalOf(path)));

    private bool IsSelected(string data, string name) =>
        request.Selection.Select(SnapshotPaths.Join(data, name)).IsSelected;

    private async Task RedirectAsync(string data, string path, Node link, CancellationToken token)
    {
        var restored = await FollowAsync(path, link, MostLinks, token)
            ?? throw Refusal(data, $"its link {OriginalOf(path)} leads to {link.LinkTarget}, which is not restored");
        _edits.Add((PathParts.Parent(path).TrimStart('/'), link with { LinkTarget = TargetOf(restored), Links = 1 }));
    }

    /// <summary>Returns where a link ends in the restored tree; null if that is not restored.</summary>
    private async Task<string?> FollowAsync(
        string path,
        Node link,
        int linksLeft,
        CancellationToken token,
        string rest = ""
    )
    {
        var original = PathParts.Clean(Path.Combine(OriginalOf(PathParts.Parent(path)), link.LinkTarget) + rest);
        var location = roots.FirstOrDefault(one => PathParts.IsIn(original, one.Source)) is { } root
            ? Move(original, root.Source, root.Location)
            : original;
        if (linksLeft == 0 || !PathParts.IsIn(location, _top))
            return null;

        var end = Move(location, _top, "/");
        BlobId? subtree = request.Tree;
        foreach (var step in PathParts.SelfAndAncestors(end).Reverse().Skip(1))
        {
            var node = subtree is { } id ? (await _source.LoadTreeAsync(id, token)).Find(Path.GetFileName(step)) : null;
            if (node is null)
                return null;
            if (node.Type == NodeType.SymbolicLink)
                return await FollowAsync(step, node, linksLeft - 1, token, end[step.Length..]);
            subtree = node.Subtree;
        }

        return request.Selection.Reaches(end) ? end : null;
    }

    private async Task ConfigureAsync(string data, Tree tree, CancellationToken token)
    {
        // The server would create its links from this file again.
        if (tree.Find("tablespace_map") is { Size: > 0 } map && IsSelected(data, map.Name))
            throw Refusal(data, $"its {map.Name} names the original's tablespaces");

        if (IsSelected(data, Auto))
        {
            var digits = string.Concat((await ReadAsync(tree.Find("PG_VERSION"), token)).TakeWhile(char.IsAsciiDigit));
            var major = int.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : 0;
            var settings = Settings.Where(one => one.Since <= major).ToDictionary(one => one.Name, one => one.Value);
            await AppendAsync(data, tree, Auto, settings, token);
        }

        // Only this file and those that it includes can name another data directory.
        if ((await ReadMainAsync(data, tree, token)).Any(MayRedirect))
            await AppendAsync(data, tree, Main, new() { ["data_directory"] = TargetOf(data) }, token);

        static bool MayRedirect(ConfigLine? line) =>
            IsDataDirectory(line) || line?.Name is "include" or "include_if_exists" or "include_dir";
    }

    private static bool IsDataDirectory(ConfigLine? line) => line?.Name == "data_directory";

    private async Task<IEnumerable<ConfigLine?>> ReadMainAsync(string directory, Tree tree, CancellationToken token) =>
        IsSelected(directory, Main)
            ? (await ReadAsync(tree.Find(Main), token)).Split('\n').Select(ConfigLine.Parse)
            : [];

    private async Task<string> ReadAsync(Node? file, CancellationToken token) =>
        file?.Type switch
        {
            NodeType.File => ByteText.Decode(await new StoredFiles(_source).ReadAsync(file, token)),
            NodeType.SymbolicLink => RecoverySettings.Format([new("include_if_exists", file.LinkTarget)]),
            _ => "",
        };

    private async Task AppendAsync(
        string directory,
        Tree tree,
        string name,
        Dictionary<string, string> settings,
        CancellationToken token
    )
    {
        var text = $"{await ReadAsync(tree.Find(name), token)}\n# Added by Holdfast: this is an isolated copy.\n";
        var content = ByteText.Encode(text + RecoverySettings.Format(settings));
        var like = tree.Find(name) is { Type: NodeType.File } file
            ? file
            : tree.Find("PG_VERSION")! with
            {
                Name = name,
            };
        var saved = await _source.SaveAsync(BlobKind.Data, content, token);
        _edits.Add(
            (directory.TrimStart('/'), like with { Size = (ulong)content.Length, Content = [saved.Id], Links = 1 })
        );
    }

    private HoldfastException Refusal(string data, string cause) =>
        new(
            ErrorKind.Conflict,
            "restore.database-link",
            NameText.ForPeople(
                $"A copy of the PostgreSQL in {OriginalOf(data)} would write to the original's files, because {cause}. "
                    + "Nothing was changed."
            ),
            "Restore a directory that contains all of the server's directories, or exclude the server. "
                + "If the copy replaces the original, add --replace-source."
        );
}
