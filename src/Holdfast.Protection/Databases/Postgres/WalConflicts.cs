using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Keeps different WAL out of a chain that already has a file of that name.</summary>
internal static class WalConflicts
{
    /// <exception cref="HoldfastException"><c>database.log-differs</c></exception>
    public static async Task RequireNoneAsync(
        IBlobSource vault,
        IEnumerable<DatabaseSnapshot> chain,
        Tree incoming,
        CancellationToken cancellationToken
    )
    {
        var files = new StoredFiles(vault);
        var unmatched = incoming
            .Nodes.Where(node => WalSegment.IsName(node.Name) || WalFiles.HistoryOf(node.Name) is not null)
            .ToDictionary(node => node.Name);
        var names = new SortedSet<string>(unmatched.Keys, StringComparer.Ordinal);
        Dictionary<string, DatabaseSnapshot> different = [];
        foreach (var entry in chain.Reverse())
        {
            try
            {
                Tree? tree = null;
                foreach (var name in NamesIn(entry, names).Where(unmatched.ContainsKey))
                {
                    tree ??= await WalFiles.ListAsync(files, entry, cancellationToken);
                    if (tree.Find(name) is not { } stored)
                        continue;
                    if (await files.AreSameLogAsync(new WalRules(), stored, unmatched[name], cancellationToken))
                        unmatched.Remove(name);
                    else
                        different[name] = entry;
                }
            }
            catch (HoldfastException damaged) when (VaultErrors.IsLoss(damaged))
            {
                // A damaged copy must not keep a good one out.
            }
        }

        // An older vault may hold two versions of a file. Matching either is enough, or its backups would stop.
        if (different.Keys.FirstOrDefault(unmatched.ContainsKey) is not { } conflict)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "database.log-differs",
            $"WAL file {conflict} differs from the one in snapshot {different[conflict].Snapshot.ShortId}: "
                + "two servers write the same timeline, or this server was rolled back.",
            "Nothing was stored or removed. Back up this server under a new name, with its own spool."
        );
    }

    /// <summary>Those of the names that a snapshot has according to its facts.</summary>
    public static IEnumerable<string> NamesIn(DatabaseSnapshot entry, SortedSet<string> names)
    {
        if (WalRange.TryIn(entry) is not { } ranges || !PostgresLog.TrySegmentBytes(entry.Facts, out var bytes))
            return [];
        var others = entry.IsBase ? [WalFiles.HistoryName(ranges[0].Timeline)] : entry.Facts.AllDetails("file");
        return ranges
            .Select(range => range.Format(bytes).Split('-'))
            .SelectMany(ends => names.GetViewBetween(ends[0], ends[1]))
            .Where(WalSegment.IsName)
            .Concat(others.Where(names.Contains));
    }
}
