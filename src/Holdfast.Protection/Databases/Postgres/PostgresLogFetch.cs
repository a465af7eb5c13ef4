using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Gives a recovering server one WAL file from the vault, and stages the segments that follow it.</summary>
/// <param name="vault">The vault, its index loaded.</param>
public sealed class PostgresLogFetch(VaultRepository vault)
{
    /// <summary>The code of the answer that the vault does not have it.</summary>
    public const string NotFound = "database.log-not-found";

    private const long BytesAhead = 256 << 20;

    private readonly StoredFiles _files = new(vault);

    /// <exception cref="HoldfastException">
    /// <see cref="NotFound"/>, by which recovery finds the end of a timeline. No other error means that.
    /// </exception>
    public async Task RunAsync(string name, string? id, string file, string target, CancellationToken cancellationToken)
    {
        try
        {
            await FetchAsync(name, id, file, target, cancellationToken);
        }
        catch (HoldfastException error) when (IsMissing(error) && (error.Code != NotFound || WalSegment.IsName(file)))
        {
            // There is no lock. A listing during a merge can miss both a part and the snapshot that replaces it.
            await vault.RefreshIndexAsync(cancellationToken);
            await FetchAsync(name, id, file, target, cancellationToken);
        }
    }

    private async Task FetchAsync(string name, string? id, string file, string target, CancellationToken token)
    {
        var chain = DatabaseCatalog.ChainOf(await DatabaseCatalog.ListAsync(vault, token), name, id);
        HoldfastException? damaged = null;
        foreach (var entry in chain.Reverse().Where(entry => MayHave(entry, file)))
        {
            try
            {
                if ((await WalFiles.ListAsync(_files, entry, token)).Find(file) is not { } node)
                    continue;
                File.Delete(target);
                await _files.LayDownAsync(node, target, FileOwner.Self, token);
                await StageAheadAsync(chain, node, Path.GetFullPath(Path.Combine(target, "..", "..")), token);
                return;
            }
            catch (HoldfastException error) when (IsMissing(error))
            {
                damaged = error; // Another snapshot may have a copy.
            }
        }

        // A damaged snapshot may have had the file, so this is not the end of the WAL.
        throw damaged
            ?? new HoldfastException(ErrorKind.NotFound, NotFound, $"The vault has no WAL file '{file}' for '{name}'.");
    }

    /// <summary>Replaces the staged segments, which <c>restore_command</c> copies without a fetch.</summary>
    private async Task StageAheadAsync(
        IReadOnlyList<DatabaseSnapshot> chain,
        Node fetched,
        string dataFolder,
        CancellationToken token
    )
    {
        const string Unfinished = ".unfinished";
        var staged = new WalSpool(Path.Combine(dataFolder, WalStaging.Staged));
        if (!WalSegment.IsName(fetched.Name) || !File.Exists(staged.PathOf(WalStaging.ScannedList)))
            return;
        try
        {
            staged.Remove(staged.List().Where(WalSegment.IsName));
            var next = File.ReadLines(staged.PathOf(WalStaging.ScannedList))
                .SkipWhile(name => name != fetched.Name)
                .Skip(1)
                .Take((int)(BytesAhead / Math.Max((long)fetched.Size, 1)));
            var found = await Task.WhenAll(next.GroupBy(HolderOf).Select(FindAsync));
            (Node Node, string Path)[] files =
            [
                .. found.SelectMany(nodes => nodes).Select(node => (node, staged.PathOf(node.Name + Unfinished))),
            ];
            await _files.LayDownAsync(files, FileOwner.Self, token);
            foreach (var (node, path) in files)
            {
                // After a power loss, PostgreSQL would take a torn segment for the end of the WAL.
                using (var file = File.OpenHandle(path, access: FileAccess.Write))
                    RandomAccess.FlushToDisk(file);
                File.Move(path, staged.PathOf(node.Name));
            }
        }
        catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
        {
            // The server asks for a segment that is not staged, and that request reports the error.
            Array.ForEach(Directory.GetFiles(staged.Folder, "*" + Unfinished), File.Delete);
        }

        DatabaseSnapshot? HolderOf(string name) => chain.LastOrDefault(entry => MayHave(entry, name));

        async Task<IEnumerable<Node>> FindAsync(IGrouping<DatabaseSnapshot?, string> names) =>
            names.Key is { } entry
                ? names.Select((await WalFiles.ListAsync(_files, entry, token)).Find).OfType<Node>()
                : [];
    }

    private static bool IsMissing(HoldfastException error) => error.Kind is ErrorKind.NotFound or ErrorKind.Conflict;

    private static bool MayHave(DatabaseSnapshot entry, string file)
    {
        if (WalSegment.IsName(file))
        {
            return PostgresLog.TrySegmentBytes(entry.Facts, out var bytes)
                && WalSegment.TryParse(file, bytes) is { } segment
                && WalRange.In(entry).Exists(range => range.Contains(segment));
        }

        return entry.IsBase
            ? WalFiles.HistoryOf(file) is not { } timeline || timeline <= PostgresBase.Of(entry).Timeline
            : entry.Facts.AllDetails("file").Contains(file);
    }
}
