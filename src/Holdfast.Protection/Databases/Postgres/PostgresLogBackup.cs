using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Stores what is in a spool, and removes from it what was read back from the vault and found the same.</summary>
/// <remarks>It needs no server: each segment says which database it belongs to, so the last log of a dead one can be saved too.</remarks>
/// <param name="vault">The vault.</param>
/// <param name="time">The clock.</param>
/// <param name="recorder">What writes the snapshot.</param>
public sealed class PostgresLogBackup(VaultRepository vault, TimeProvider time, SnapshotRecorder? recorder = null)
{
    private const int VerifiedAtOnce = 4;

    /// <summary>Stores it.</summary>
    /// <returns>What was stored; null when the spool was empty.</returns>
    /// <exception cref="HoldfastException"><c>database.log-foreign</c>, <c>database.log-damaged</c>, <c>database.log-differs</c>, <c>database.log-unverified</c>, <c>lock.*</c>, or what the vault says. The spool keeps everything then.</exception>
    public async Task<DatabaseBackupResult?> RunAsync(string name, WalSpool spool, CancellationToken cancellationToken)
    {
        if (MemberDirectory.OfSpool(spool) is { } member) return (await new MemberWalBackup(vault, time, recorder).RunAsync(name, member, cancellationToken)).Stored;
        if (spool.List().Count == 0) return null;
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        return await held.WhileHeldAsync(going => SaveAsync(name, spool, held, going), cancellationToken);
    }

    private async Task<DatabaseBackupResult> SaveAsync(string name, WalSpool spool, VaultLock held, CancellationToken cancellationToken)
    {
        var earlier = await ListAsync(name, cancellationToken);
        var names = spool.List();
        var stored = await StoreAsync(name, new(spool, [.. names.Select(spool.PathOf)]), earlier, held, cancellationToken);
        spool.Remove(names);
        return stored with { Gap = WalGaps.FindInVault([.. earlier.Where(entry => entry.Facts.Id == stored.Saved.Facts.Id), stored.Saved]) };
    }

    /// <summary>The snapshots of a name, oldest first. It also loads the index.</summary>
    internal async Task<List<DatabaseSnapshot>> ListAsync(string name, CancellationToken cancellationToken)
    {
        var all = await DatabaseCatalog.ListAsync(vault, cancellationToken);
        await vault.LoadIndexAsync(cancellationToken);
        return [.. all.Where(entry => entry.Facts.Name == name && entry.Facts.Engine == PostgresEngine.EngineName)];
    }

    /// <summary>Checks and stores the files, reads them back, and writes the snapshot.</summary>
    internal async Task<DatabaseBackupResult> StoreAsync(string name, WalBatch batch, List<DatabaseSnapshot> earlier, VaultLock held, CancellationToken cancellationToken)
    {
        var spool = batch.Spool;
        var contents = SpoolContents.Read(spool, batch.Paths, earlier);
        var start = time.GetLocalNow();
        var result = await new TreeBackup(vault, vault, new Chunker(vault.Config.ChunkerPolynomial), time).RunAsync(
            new BackupRequest { Sources = [.. batch.Paths.Select(path => new BackupSource("/" + Path.GetFileName(path)) { ReadFrom = path })], Zone = TimeZoneInfo.Utc }, cancellationToken);
        if (!result.IsComplete) throw new HoldfastException(ErrorKind.Unavailable, "database.incomplete", $"Some files in the spool '{spool.Folder}' cannot be read.", "Nothing was removed. Check the file permissions and retry.");
        await WalConflicts.RequireNoneAsync(vault, earlier.Where(entry => entry.Facts.Id == contents.SystemId), result.Tree, cancellationToken);
        await VerifyAsync(spool, batch.Paths, result.Tree, cancellationToken);

        result = result with { Tree = await WrapAsync(result.Tree, batch.WrittenAt, cancellationToken) };
        var facts = new DatabaseFacts
        {
            Engine = PostgresEngine.EngineName, Id = contents.SystemId, Name = name, Type = DatabaseBackupType.Log,
            Version = earlier.LastOrDefault()?.Facts.Version ?? "", Details = [.. contents.Log.Format(), .. batch.Details],
        };
        var snapshot = await (recorder ?? new()).WriteAsync(vault, held, DatabaseSnapshots.Make(facts, result, ["/wal"], null, start, time.GetLocalNow()), cancellationToken);
        var saved = new DatabaseSnapshot(snapshot, facts);
        return new(saved, result.Counts) { ClosedGaps = ClosedWalGap.FindAll([.. earlier.Where(entry => entry.Facts.Id == facts.Id), saved]) };
    }

    /// <summary>Reads everything back from the vault: the spool has the only copy, and PostgreSQL will not give another.</summary>
    private async Task VerifyAsync(WalSpool spool, IReadOnlyList<string> paths, BlobId tree, CancellationToken cancellationToken)
    {
        var stored = await Tree.LoadAsync(vault, tree, cancellationToken);
        await Parallel.ForEachAsync(paths, new ParallelOptions { MaxDegreeOfParallelism = VerifiedAtOnce, CancellationToken = cancellationToken }, async (path, token) =>
        {
            var name = Path.GetFileName(path);
            if (stored.Find(name) is not { Content: { } content } || !await IsSameAsync(path, content, token))
            {
                throw new HoldfastException(ErrorKind.Conflict, "database.log-unverified", $"WAL file '{name}' was read back from the vault and differs from the file in '{spool.Folder}'.", "Nothing was removed. Run: holdfast vault check");
            }
        });
    }

    private async Task<bool> IsSameAsync(string path, IReadOnlyList<BlobId> content, CancellationToken cancellationToken)
    {
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 0, useAsync: false);
        byte[] buffer = [];
        foreach (var blob in content)
        {
            var stored = await vault.LoadAsync(BlobKind.Data, blob, cancellationToken);
            if (buffer.Length < stored.Length) buffer = new byte[stored.Length];
            if (file.ReadAtLeast(buffer.AsSpan(0, stored.Length), stored.Length, throwOnEndOfStream: false) != stored.Length || !buffer.AsSpan(0, stored.Length).SequenceEqual(stored)) return false;
        }

        return file.Position == file.Length;
    }

    private async Task<BlobId> WrapAsync(BlobId files, IReadOnlyDictionary<string, DateTimeOffset> writtenAt, CancellationToken cancellationToken)
    {
        var nodes = (await Tree.LoadAsync(vault, files, cancellationToken)).Nodes;
        var dated = await new Tree([.. nodes.Select(node => writtenAt.TryGetValue(node.Name, out var at) ? node with { ModifiedAt = TimeOf(at) } : node)]).SaveAsync(vault, cancellationToken);
        var root = await new Tree([TreeEditor.Folder(nodes[0], "wal", dated.Id, time.GetUtcNow())]).SaveAsync(vault, cancellationToken);
        await vault.FlushAsync(cancellationToken);
        return root.Id;

        static NodeTime TimeOf(DateTimeOffset at) => NodeTime.In(TimeZoneInfo.Utc, at.ToUnixTimeSeconds(), (int)(at.UtcTicks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick));
    }
}
