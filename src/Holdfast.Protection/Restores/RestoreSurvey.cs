using Holdfast.Linux.Databases;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Goes through what a restore would write, for its <see cref="RestorePreflight"/>.</summary>
/// <param name="accounts">Is asked for the accounts of every entry; null if they do not matter.</param>
internal sealed class RestoreSurvey(
    PreparedSource source,
    RestoreSelection selection,
    AccountMap? accounts,
    RunningDatabaseGuard databases
)
{
    public Action<Node>? OnEntry { get; init; }

    /// <summary>Gets the PostgreSQL data directories, by their paths in the restored tree.</summary>
    public Dictionary<string, Tree> PostgresDirectories { get; } = [];

    /// <summary>Gets the symlinks in them.</summary>
    public List<(string Path, Node Node)> PostgresLinks { get; } = [];

    /// <summary>Gets the directories with a <c>postgresql.conf</c> but no data, as Debian has them in /etc.</summary>
    public Dictionary<string, Tree> PostgresConfigurations { get; } = [];

    /// <summary>Gets the WAL directories.</summary>
    public Dictionary<string, Tree> WalDirectories { get; } = [];

    /// <summary>Returns whether anything is selected in a directory or below.</summary>
    /// <exception cref="HoldfastException">Code <c>restore.database-running</c>.</exception>
    public async Task<bool> VisitAsync(string path, BlobId id, CancellationToken token)
    {
        Tree tree;
        try
        {
            tree = await source.LoadTreeAsync(id, token);
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            return false; // The restore reports the damage.
        }

        // Of a path such as global/pg_control, the first name is evidence enough.
        bool Has(string entry) => tree.Find(entry.Split('/')[0]) is not null;
        var engine = DataDirectories.EngineOf(Has, Has);
        if (engine == DataDirectories.Postgres)
            PostgresDirectories[path] = tree;
        else if (Has(PostgresCopies.Main))
            PostgresConfigurations[path] = tree;
        else if (Has("archive_status"))
            WalDirectories[path] = tree;

        var isAnySelected = false;
        foreach (var node in tree.Nodes)
        {
            token.ThrowIfCancellationRequested();
            if (!NodeNames.IsSafe(node.Name))
                continue;
            var child = SnapshotPaths.Join(path, node.Name);
            var (isSelected, below) = selection.Select(child);
            if (below && node is { Type: NodeType.Directory, Subtree: { } subtree })
                isSelected |= await VisitAsync(child, subtree, token);
            if (!isSelected)
                continue;
            isAnySelected = true;
            accounts?.Apply(node);
            OnEntry?.Invoke(node);
            if (node.Type == NodeType.SymbolicLink && PostgresDirectories.Keys.Any(data => PathParts.IsIn(child, data)))
                PostgresLinks.Add((child, node));
        }

        if (isAnySelected)
            databases.RequireUnused(path, mayBeDataDirectory: engine is not null);
        return isAnySelected;
    }
}
