using System.Globalization;
using System.Text;
using Holdfast.Protection.Native;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Decides where the files of a base backup go, so that none of them leads back to the source.</summary>
internal sealed class RestoreLayout(
    DatabaseRestoreRequest request,
    DatabaseSnapshot backup,
    string folder,
    List<string> warnings
)
{
    private const string ControlFile = "global/pg_control";

    private readonly StoredFiles _files = new(request.Source, request.Meter, request.Deferred);
    private readonly List<(string Path, BlobId Tree, string Target)> _trees = [];
    private readonly List<(string Id, string Location)> _map = [];
    private readonly HashSet<string> _mapped = [];
    private readonly List<string> _created = [];

    public FileOwner Owner { get; private set; }

    /// <summary>Gets the targets of the symlinks that are not restored, by snapshot path.</summary>
    public Dictionary<string, string> SkippedLinks { get; } = [];

    public IEnumerable<string> Targets => _trees.Select(tree => tree.Target);

    /// <summary>Gets where the source has its tablespaces.</summary>
    public List<string> SourceTablespaces { get; } = [];

    /// <summary>Gets the directories of the backup's tablespaces, and of those that recovery creates.</summary>
    public IEnumerable<string> Tablespaces => Targets.Where(target => target != folder).Concat(_created);

    /// <summary>Validates the layout without writing anything.</summary>
    /// <returns>The size of the files.</returns>
    public async Task<long> PlanAsync(CancellationToken cancellationToken)
    {
        var data = await AddTreeAsync("/data", folder, cancellationToken);
        Owner = ContainerOrigin.OwnerOf(backup, data.User, new FileOwner(data.Uid, data.Gid));
        var map = await FindAsync("/data/tablespace_map", cancellationToken) is { } node
            ? Encoding.UTF8.GetString(await _files.ReadAsync(node, cancellationToken))
            : "";
        foreach (var (id, location) in TablespaceMap.Parse(map))
        {
            // The id becomes a directory name, and a backup may contain anything.
            if (!uint.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out _))
                throw DatabaseErrors.Damaged(backup, $"the tablespace id '{ByteText.ToPrintable(id)}' is not a number");
            var target = RealPath.Of(MappingOf(id) ?? MappingOf(location) ?? Path.Combine(folder + ".tablespaces", id));
            _mapped.UnionWith([id, location]);
            _map.Add((id, target));
            SourceTablespaces.Add(location);
            await AddTreeAsync($"/tablespace-{id}", target, cancellationToken);
        }

        foreach (var (from, to) in request.Tablespaces.Where(pair => !_mapped.Contains(pair.Key.TrimEnd('/'))))
        {
            if (from != to)
                warnings.Add($"--tablespace {from} is ignored: the base backup has no such tablespace.");
        }

        var bytes = 0L;
        foreach (var (path, tree, _) in _trees)
            bytes += await InspectAsync(path, tree, cancellationToken);
        return bytes;
    }

    /// <summary>PostgreSQL replays CREATE TABLESPACE at its original path, over whatever is there.</summary>
    /// <exception cref="HoldfastException"><c>database.tablespace-in-wal</c></exception>
    public void RequireSafe(string location)
    {
        if ((request.ReplaceSource || MappingOf(location)?.TrimEnd('/') == location) && RestoreFiles.IsEmpty(location))
        {
            _created.Add(location);
            return;
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "database.tablespace-in-wal",
            $"A tablespace was created in '{location}' after base backup {backup.Snapshot.ShortId}. "
                + "Recovery would write to that directory, which belongs to the source.",
            "Take a new base backup or choose an earlier target. "
                + $"Where that directory is empty, restore with --tablespace {location}={location}."
        );
    }

    /// <summary>Writes everything except the control file.</summary>
    /// <param name="output">Where the data directory is written.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task WriteAsync(string output, CancellationToken cancellationToken)
    {
        foreach (var (path, tree, target) in _trees)
        {
            var directory = target == folder ? output : request.Deferred?.AddTarget(target) ?? target;
            StoredFiles.MakeFolder(directory, Owner);
            await _files.LayDownAsync(tree, directory, Owner, name => IsWritten($"{path}/{name}"), cancellationToken);
        }

        foreach (
            var name in DataFolderFilter
                .Emptied.Append("pg_stat")
                .Where(name => SkippedLinks.ContainsKey("/data/" + name))
        )
            StoredFiles.MakeFolderWithin(Path.Combine(output, name), Owner);

        // The server creates the tablespace symlinks from this file.
        if (_map.Count > 0)
            RestoreFiles.Write(Path.Combine(output, "tablespace_map"), TablespaceMap.Format(_map), Owner);
    }

    /// <summary>Writes the control file last, so that no server starts on an interrupted restore.</summary>
    public async Task CommitAsync(CancellationToken cancellationToken)
    {
        foreach (var target in Targets)
            DurableTree.Sync(target);
        await WriteControlFileAsync(folder, cancellationToken);
        await Tool.RunAsync("sync", [$"{folder}/{ControlFile}", $"{folder}/global"], cancellationToken);
    }

    /// <summary>Writes the control file below a directory. No server starts without it.</summary>
    public async Task WriteControlFileAsync(string directory, CancellationToken cancellationToken)
    {
        var control = await FindAsync("/data/" + ControlFile, cancellationToken)
            ?? throw DatabaseErrors.Damaged(backup, "its control file is missing");
        var global = Path.Combine(directory, "global");
        if (!Directory.Exists(global))
            StoredFiles.MakeFolderWithin(global, Owner);
        await _files.LayDownAsync(control, Path.Combine(directory, ControlFile), Owner, cancellationToken);
    }

    private bool IsWritten(string path) =>
        path is not ("/data/tablespace_map" or $"/data/{ControlFile}" or $"/data/{DataFolderFilter.OwnFolder}")
        && !SkippedLinks.ContainsKey(path);

    private string? MappingOf(string key) =>
        request.Tablespaces.GetValueOrDefault(key) ?? request.Tablespaces.GetValueOrDefault(key + "/");

    private Task<Node?> FindAsync(string path, CancellationToken cancellationToken) =>
        _files.FindAsync(backup.Snapshot.Tree, path[1..], cancellationToken);

    private async Task<Node> AddTreeAsync(string path, string target, CancellationToken cancellationToken)
    {
        if (await FindAsync(path, cancellationToken) is not { Subtree: { } tree } node)
            throw DatabaseErrors.Damaged(backup, $"the directory {path} is missing");
        if (Targets.Contains(target))
            throw DatabaseErrors.FolderNotEmpty(target);
        if (request.Deferred is null) // An instant restore checks its targets when it claims them.
            RestoreFiles.RequireEmpty(target);
        _trees.Add((path, tree, target));
        return node;
    }

    private async Task<long> InspectAsync(string directory, BlobId tree, CancellationToken cancellationToken)
    {
        var bytes = 0L;
        foreach (var node in (await Tree.LoadAsync(request.Vault, tree, cancellationToken)).Nodes)
        {
            var path = $"{directory}/{node.Name}";
            if (node.Type == NodeType.SymbolicLink)
                InspectLink(path, node);
            else
                bytes += node.Subtree is { } subtree
                    ? await InspectAsync(path, subtree, cancellationToken)
                    : (long)node.Size;
        }

        return bytes;
    }

    private void InspectLink(string path, Node link)
    {
        var target = link.LinkTarget;
        if (!target.StartsWith('/') && !target.Split('/').Contains(".."))
            return; // It stays inside the copy.

        SkippedLinks[path] = target;
        if (DataLinks.IsTablespaceLink(path) || RestoredConfiguration.Replaces(link.Name))
            return;
        if (DataLinks.IsEssential(path))
            throw DatabaseErrors.Damaged(
                backup,
                $"{path} was a symlink to '{target}', and the files there were not backed up"
            );
        warnings.Add($"The symlink {path} is not restored: it points to '{target}', outside the restored directory.");
    }
}
