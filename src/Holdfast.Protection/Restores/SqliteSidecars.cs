using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Files.Sqlite;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Keeps each SQLite database in an existing directory together with its own WAL and journal.</summary>
/// <remarks>SQLite applies whichever it finds beside a database, so those of another time corrupt it.</remarks>
/// <param name="tree">The directory in the snapshot.</param>
/// <param name="unselected">The result of <see cref="FindUnselectedAsync"/>.</param>
internal sealed class SqliteSidecars(
    TargetRoot target,
    LinuxPath directory,
    Tree tree,
    List<string> unselected,
    RestoreRequest request,
    RestoreLog log
)
{
    private readonly Dictionary<string, bool> _isKept = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<string>> _stale = new(StringComparer.Ordinal);

    /// <summary>Returns the WALs and journals that are restored only because their database is selected.</summary>
    public static async ValueTask<List<string>> FindUnselectedAsync(
        IBlobSource vault,
        string snapshotPath,
        Tree tree,
        RestoreRequest request,
        CancellationToken token
    )
    {
        List<string> names = [];
        foreach (var node in tree.Nodes)
        {
            if (
                SqliteFiles.DatabaseOf(node.Name) is { } database
                && node is { Type: NodeType.File, Content: [var first, ..] }
                && !IsSelected(node.Name)
                && IsSelected(database)
                && tree.Find(database) is { Type: NodeType.File }
                && await IsLogAsync(first)
            )
                names.Add(node.Name);
        }

        return names;

        bool IsSelected(string name) => request.Selection.Select(SnapshotPaths.Join(snapshotPath, name)).IsSelected;

        async Task<bool> IsLogAsync(BlobId start)
        {
            try
            {
                return SqliteFiles.IsActiveLog(await vault.LoadAsync(BlobKind.Data, start, token));
            }
            catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
            {
                return true; // Its restore reports the damage.
            }
        }
    }

    /// <summary>Whether an existing entry is kept. A sidecar follows its database, which comes first.</summary>
    /// <returns>Null if it is neither a database nor a sidecar.</returns>
    /// <exception cref="LinuxError">A program is using the database.</exception>
    public bool? Protects(Node node)
    {
        if (node.Type != NodeType.File)
            return null;
        if (SqliteFiles.DatabaseOf(node.Name) is { } database && _isKept.TryGetValue(database, out var isKept))
            return isKept ? true
                : IsActive(node.Name) ? false
                : null;
        if (node.Size > 0 && !SqliteFiles.IsWholePages(node.Size))
            return null;

        var names = SqliteFiles.Suffixes.Select(suffix => node.Name + suffix).ToList();
        var active = names.FindAll(IsActive);
        if (active.Count == 0 && !(names.Exists(IsRestored) && Test(node.Name, SqliteFiles.IsDatabase)))
            return null;

        _isKept[node.Name] = true;
        if (IsProtectedByMode(node, active))
            return true;
        if (Test(node.Name, file => RecordLock.IsHeld(file.Number)))
        {
            const string InUse = "a program is using this SQLite database. Stop it, or restore to another directory";
            throw new LinuxError(Errno.Busy, "restore", InUse);
        }

        _stale[node.Name] = active.FindAll(name => !IsRestored(name));
        return _isKept[node.Name] = false;
    }

    /// <summary>Returns what removes the sidecars that the snapshot does not replace; null if there are none.</summary>
    public Action? TakeRemoval(string database) =>
        _stale.Remove(database, out var names) ? () => names.ForEach(Remove) : null;

    /// <summary>Whether <c>--delete</c> must leave an entry, because its database decides what becomes of it.</summary>
    /// <param name="extra">The entries that would be deleted.</param>
    public bool BelongsToRemainingFile(string name, List<string> extra) =>
        SqliteFiles.DatabaseOf(name) is { } database
        && IsActive(name)
        && !extra.Contains(database)
        && (_isKept.ContainsKey(database) || StatOf(database) is not null);

    // In WAL mode, the time of the last commit is that of the WAL.
    private bool IsProtectedByMode(Node node, List<string> active) =>
        StatOf(node.Name) is not null
        && active
            .Where(name => name == node.Name + SqliteFiles.Wal)
            .Append(node.Name)
            .Any(name => request.Overwrite.Protects(node, StatOf(name)));

    private void Remove(string name)
    {
        if (StatOf(name) is null)
            return;
        if (!request.DryRun)
            target.Remove(directory, name);
        log.Tell(SnapshotPathOf(name), RestoreActionKind.Delete, 0);
        log.AddDeleted(1);
    }

    private bool IsRestored(string name) =>
        unselected.Contains(name)
        || (tree.Find(name) is not null && request.Selection.Select(SnapshotPathOf(name)).IsSelected);

    private bool IsActive(string name) => Test(name, SqliteFiles.IsActiveSidecar);

    private string SnapshotPathOf(string name) => SnapshotPaths.Join("/", directory.Child(name).Text);

    private FileStat? StatOf(string name)
    {
        try
        {
            return target.TryStat(directory.Child(name));
        }
        catch (LinuxError error) when (error.Number == Errno.NameTooLong)
        {
            return null;
        }
    }

    private bool Test(string name, Func<Descriptor, bool> test)
    {
        if (StatOf(name)?.Type != NodeType.File)
            return false;
        using var file = target.Open(directory.Child(name), LibC.ReadOnly | LibC.NonBlocking);
        return test(file);
    }
}
