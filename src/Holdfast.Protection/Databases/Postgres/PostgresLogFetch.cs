using Holdfast.Vault.Repository;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Gives a recovering server one piece of log from the vault.</summary>
/// <param name="vault">The vault, its index loaded.</param>
public sealed class PostgresLogFetch(VaultRepository vault)
{
    /// <summary>The code of the answer that the vault does not have it.</summary>
    public const string NotFound = "database.log-not-found";

    /// <summary>Writes the file.</summary>
    /// <exception cref="HoldfastException"><see cref="NotFound"/>: the server then looks no further on that timeline, which is how recovery finds the end. Anything else is no end.</exception>
    public async Task RunAsync(string name, string? id, string file, string target, CancellationToken cancellationToken)
    {
        var chain = DatabaseCatalog.ChainOf(await DatabaseCatalog.ListAsync(vault, cancellationToken), name, id);
        var files = new StoredFiles(vault);
        HoldfastException? damaged = null;
        // The newest first: recovery walks towards them. What the facts do not name need not be looked into.
        foreach (var entry in chain.Reverse().Where(entry => MayHave(entry, file)))
        {
            try
            {
                if (await files.FindAsync(entry.Snapshot.Tree, (entry.IsBase ? "data/pg_wal/" : "wal/") + file, cancellationToken) is not { } node) continue;
                File.Delete(target);
                await files.LayDownAsync(node, target, FileOwner.Self, cancellationToken);
                return;
            }
            catch (HoldfastException error) when (error.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
            {
                damaged = error; // Another may have it whole.
            }
        }

        // Nobody knows whether it was in there: that is not the end of the log.
        if (damaged is not null) throw damaged;
        throw new HoldfastException(ErrorKind.NotFound, NotFound, $"The vault has no WAL file '{file}' for '{name}'.");
    }

    private static bool MayHave(DatabaseSnapshot entry, string file)
    {
        if (WalSegment.IsName(file)) return PostgresLog.TrySegmentBytes(entry.Facts, out var bytes) && WalSegment.TryParse(file, bytes) is { } segment && PostgresLog.SegmentsOf(entry).Contains(segment);
        if (!entry.IsBase) return PostgresLog.Of(entry).Others.Contains(file, StringComparer.Ordinal);
        return WalFiles.HistoryOf(file) is not { } timeline || timeline <= PostgresBase.Of(entry).Timeline; // A later one did not exist yet.
    }
}
