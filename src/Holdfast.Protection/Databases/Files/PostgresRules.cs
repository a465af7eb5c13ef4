using System.Collections.Concurrent;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>Which files of a data directory, or of one of its parts, a backup needs and which it omits.</summary>
/// <param name="root">The directory in the snapshot.</param>
/// <param name="entry">The <see cref="PostgresPart.Entry"/>; empty for the data directory.</param>
internal sealed class PostgresRules(OpenDirectory root, string entry) : DirectoryRules
{
    private const string Data = "/data/";
    private const string Wal = Data + PostgresPart.Wal + "/";

    /// <summary>Gets whether the server is in backup mode, so that its temporary files are omitted.</summary>
    public bool IsOnline { get; init; }

    /// <summary>Gets which WAL segments an online backup needs.</summary>
    public Func<string, bool> NeedsSegment { get; init; } = static _ => true;

    /// <summary>Gets the files that were saved in the WAL directory.</summary>
    public ConcurrentBag<Node> SavedWal { get; } = [];

    public override bool Omits(OpenDirectory directory, string name)
    {
        if (!IsOnline)
            return false;
        var path = PathOf(directory, name);
        if (!path.StartsWith(Wal, StringComparison.Ordinal))
            return DataFolderFilter.InPlace.LeavesOut(path);
        if (directory != root)
            return Path.GetDirectoryName(path) is Wal + "archive_status" or Wal + "summaries";
        if (WalSegment.IsName(name))
            return !NeedsSegment(name);
        return WalFiles.IsArchived(name)
            ? WalFiles.HistoryOf(name) is null
            : name.StartsWith("xlogtemp.", StringComparison.Ordinal);
    }

    public override void Saved(OpenDirectory directory, Node node)
    {
        if (entry == PostgresPart.Wal && directory == root && node.Type == NodeType.File)
            SavedWal.Add(node);
        if (node.Type != NodeType.SymbolicLink)
            return;
        var path = PathOf(directory, node.Name);
        if (DataLinks.IsEssential(path) && !DataLinks.IsTablespaceLink(path))
            Lose(directory, node.Name, "is a symlink, whose target a file backup does not follow");
    }

    protected override bool IsNeeded(OpenDirectory directory, string name)
    {
        if (name == ".")
            return true;
        var path = PathOf(directory, name);
        if (path.StartsWith(Wal, StringComparison.Ordinal))
            return directory == root
                && (WalSegment.IsName(name) ? NeedsSegment(name) : WalFiles.HistoryOf(name) is not null);
        if (path is Data + "global/pg_control" or Data + "backup_label" or Data + "tablespace_map")
            return !IsOnline;
        return !name.EndsWith(".tmp", StringComparison.Ordinal)
            && !DataFolderFilter.InPlace.LeavesOut(path)
            && (
                DataLinks.IsEssential(path)
                || path == Data + PostgresPart.Wal
                || DataFolderFilter.Emptied.Contains(path[Data.Length..])
            );
    }

    // The path that DataFolderFilter and DataLinks expect.
    private string PathOf(OpenDirectory directory, string name) =>
        Path.Join(Data + entry, directory.Path[root.Path.Length..].TrimStart('/'), name);
}
