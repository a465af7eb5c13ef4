using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Postgres.Replicated;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Stores a spool's files, and removes those that were read back from the vault.</summary>
/// <remarks>It needs no server: each segment names its database, so a dead server's WAL can be saved too.</remarks>
/// <param name="held">A shared lock on the vault.</param>
public sealed class PostgresLogBackup(
    VaultRepository vault,
    VaultLock held,
    TimeProvider time,
    SnapshotRecorder? recorder = null
)
{
    /// <summary>Gets the superuser that switches segments; null for that of the last base backup.</summary>
    public string? Superuser { get; init; }

    /// <inheritdoc cref="PostgresOptions.Programs"/>
    public string? Programs { get; init; }

    /// <exception cref="HoldfastException">
    /// <c>database.log-*</c>, <c>lock.*</c> or an error of the vault; the spool then keeps everything. If nothing is
    /// new, also <c>database.archive-failing</c> and <c>database.wal-missing</c>.
    /// </exception>
    public Task<LogBackupResult> RunAsync(string name, WalSpool spool, CancellationToken cancellationToken) =>
        MemberDirectory.OfSpool(spool) is { } member
            ? RunAsync(name, member, cancellationToken)
            : held.WhileHeldAsync(token => SaveAsync(name, spool, token), cancellationToken);

    /// <inheritdoc cref="MemberWalBackup.RunAsync"/>
    public Task<LogBackupResult> RunAsync(string name, MemberDirectory member, CancellationToken cancellationToken) =>
        held.WhileHeldAsync(
            token => new MemberWalBackup(vault, this, time).RunAsync(name, member, token),
            cancellationToken
        );

    internal async Task<LogChain> OpenChainAsync(string name, string writer, CancellationToken cancellationToken)
    {
        var chain = new LogChain(vault, PostgresEngine.EngineName, name, time);
        await chain.OpenAsync(writer, cancellationToken);
        return chain;
    }

    /// <summary>Ends the open segment in a data directory, if that database has a base backup.</summary>
    /// <inheritdoc cref="WalSwitch.RunAsync"/>
    internal async Task<(string? Warning, WalSegment? Archived)> SwitchAsync(
        LogChain chain,
        string? data,
        CancellationToken cancellationToken
    )
    {
        if (data is null)
            return chain.Entries.Exists(entry => entry.IsBase)
                ? (WalSwitch.Warning(chain.Name, "no base backup records its data directory"), null)
                : default;
        if (ControlHeader.TryRead(data) is not { } control)
        {
            return (
                WalSwitch.Warning(chain.Name, $"the data directory '{data}' cannot be read")
                    + " If the server is running, back up its WAL on that machine, as root or as the database user.",
                null
            );
        }

        if (chain.Entries.FindLast(entry => entry.IsBase && entry.Facts.Id == control.SystemId) is not { } backup)
        {
            return chain.Entries.Exists(entry => entry.IsBase)
                ? (
                    $"'{data}' now holds another database than the backups of '{chain.Name}', so its commits cannot be "
                        + "restored. Take a new base backup.",
                    null
                )
                : default;
        }

        PostgresOptions server = new()
        {
            Name = chain.Name,
            DataFolder = data,
            Role = Superuser ?? backup.Facts.Detail("role") ?? "postgres",
            Programs = Programs,
            Time = time,
        };
        return await WalSwitch.RunAsync(server, cancellationToken);
    }

    /// <summary>Checks and stores the files, reads them back, and writes the snapshot.</summary>
    internal async Task<DatabaseBackupResult> StoreAsync(LogChain chain, WalBatch batch, CancellationToken token)
    {
        var contents = await chain.CheckAsync(() => SpoolContents.Read(batch.Spool, batch.Paths, chain.Entries), token);
        // A name that the chain has needs a comparison, and a new timeline means that another server was at work.
        var names = new SortedSet<string>(batch.Paths.Select(path => Path.GetFileName(path)), StringComparer.Ordinal);
        if (
            names.Any(name => WalFiles.HistoryOf(name) is not null)
            || Own().Exists(entry => WalConflicts.NamesIn(entry, names).Any())
        )
            await chain.LoadAsync(token);

        var start = time.GetLocalNow();
        await chain.BeginAppendAsync(batch.Paths.Count * contents.Log.SegmentBytes, token);
        var result = await SaveFilesAsync(batch, Own(), token);
        var facts = new DatabaseFacts
        {
            Engine = PostgresEngine.EngineName,
            Id = contents.SystemId,
            Name = chain.Name,
            Type = DatabaseBackupType.Log,
            Version = chain.Entries.LastOrDefault()?.Facts.Version ?? "",
            Details = [.. contents.Log.Format(), .. batch.Details],
        };
        var saved = await chain.AppendAsync(
            facts,
            numbered => DatabaseSnapshots.Make(numbered, result, ["/wal"], null, start, time.GetLocalNow()),
            recorder ?? new(),
            held,
            token
        );
        return new(saved, result.Counts) { ClosedGaps = ClosedWalGap.FindAll(Own()) };

        List<DatabaseSnapshot> Own() => chain.Entries.FindAll(entry => entry.Facts.Id == contents.SystemId);
    }

    private async Task<LogBackupResult> SaveAsync(string name, WalSpool spool, CancellationToken token)
    {
        var chain = await OpenChainAsync(name, spool.Folder, token);
        var (warning, archived) = await SwitchAsync(chain, ArchiveHealth.DataFolderOf(chain.Entries), token);
        var names = spool.List();
        if (names.Count == 0)
        {
            var gaps = await chain.CheckAsync(CheckIdle, token);
            await chain.EndIdleAsync(token);
            return Proven(new(null, gaps, warning));
        }

        var stored = await StoreAsync(chain, new(spool, [.. names.Select(spool.PathOf)]), token);
        spool.Remove(names);
        if (FindGap() is not null)
            await chain.ListAsync(token);
        return Proven(new(stored with { Gap = FindGap() }, stored.ClosedGaps, warning));

        // The server calls a segment archived whenever archive_command succeeds, wherever that has put it.
        LogBackupResult Proven(LogBackupResult result) =>
            (
                archived is not { } segment || ArchiveHealth.IsStored(segment, chain.Entries)
                    ? result
                    : result with
                    {
                        Warning = ArchiveHealth.Failing($"what the server archives does not arrive in {spool.Folder}"),
                        IsArchiveFailing = true,
                    }
            ).With(chain);

        string? FindGap() =>
            WalGaps.FindInVault(chain.Entries.FindAll(entry => entry.Facts.Id == stored.Saved.Facts.Id));

        // A completed run counts towards the RPO, so an empty spool must really mean that nothing is due.
        IReadOnlyList<ClosedLogGap> CheckIdle()
        {
            ArchiveHealth.RequireWorking(name, spool, chain.Entries, time.GetUtcNow());
            return ClosedWalGap.FindAll(chain.Entries.Where(entry => entry.Facts.Id == chain.Entries[^1].Facts.Id));
        }
    }

    private async Task<BackupResult> SaveFilesAsync(
        WalBatch batch,
        List<DatabaseSnapshot> earlier,
        CancellationToken cancellationToken
    )
    {
        var writer = new LogFileWriter(vault, time);
        var files = await writer.SaveContentAsync(batch.Paths, cancellationToken);
        var root = await writer.SaveTreesAsync(
            "wal",
            new([.. files.Nodes.Select(WithWriteTime)]),
            [],
            cancellationToken
        );
        await vault.FlushAsync(cancellationToken);
        var stored = (await new StoredFiles(vault).ListAsync(root, "wal", cancellationToken))!;
        await WalConflicts.RequireNoneAsync(vault, earlier, stored, cancellationToken);
        await writer.VerifyAsync(stored, batch.Paths, cancellationToken);
        return new(root, writer.Counts, IsComplete: true);

        Node WithWriteTime(Node node) =>
            batch.WrittenAt.TryGetValue(node.Name, out var at)
                ? node with
                {
                    ModifiedAt = StoredLogFile.TimeOf(at),
                }
                : node;
    }
}
