using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files.Sqlite;

/// <summary>Saves one committed state of a SQLite database within a file backup (ADR 155).</summary>
/// <remarks>
/// A read counts only if the main file did not change and the WAL was not restarted. The locks make it succeed under
/// writes. The check also covers programs that lock in another way, or that never release their lock.
/// </remarks>
internal sealed class SqliteFileBackup(DatabaseGuard guard, FileJob job, Descriptor file)
{
    private const string Engine = "SQLite";
    private const int MaxAttempts = 5;
    private const int IdleSeconds = 60;

    // After this time, a further write gives a file another timestamp.
    private static readonly TimeSpan ClockTick = TimeSpan.FromMilliseconds(20);

    private readonly string _path = job.Path.Text;
    private bool _lacksScratch;

    private BackupRun Run => guard.Run;

    private DatabaseGuardOptions Options => guard.Options;

    /// <summary>Returns null if no consistent state could be read, which fails the backup.</summary>
    public async Task<SavedFile?> RunAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var isIdle = attempt == 0 && (Run.Request.IsOneInstant || IsIdle(FileStat.Of(file)));
            if (await TryReadAsync(isIdle, cancellationToken) is { } saved)
                return saved;
        }

        var cause = _lacksScratch
            ? $"{Options.ScratchDirectory} has no room for a temporary copy"
            : "its program does not let a reader lock it";
        guard.Add(
            new(Engine, job.OwnPath, DatabaseMethod.Failed)
            {
                Problem = $"it changed during each of {MaxAttempts} reads, and {cause}",
                Hint = _lacksScratch
                    ? "Free twice its size there, or set TMPDIR to another directory."
                    : "Back it up from a volume snapshot, stop the program for the backup, or exclude the file.",
            }
        );
        return null;
    }

    private bool IsIdle(in FileStat stat) =>
        stat.Changed.Seconds < Options.Time.GetUtcNow().ToUnixTimeSeconds() - IdleSeconds;

    /// <param name="isIdle">Whether no write is expected, so that neither a copy nor a lasting lock is needed.</param>
    private async Task<SavedFile?> TryReadAsync(bool isIdle, CancellationToken token)
    {
        using var scratch = isIdle ? null : CreateScratch();
        using var readLock = new SqliteReadLock(file, _path);
        await readLock.TryTakeAsync(isIdle ? TimeSpan.Zero : Options.LockTimeout, Options.Time, token);
        var stat = FileStat.Of(file);
        var isWalMode = SqliteFiles.IsInWalMode(file);
        if (isIdle && readLock.IsRefused && !isWalMode)
            return null; // The next attempt waits for the lock.
        var hasWaitingWriter = readLock.HasWaitingWriter;

        // A writer must never wait for the vault. In WAL mode, only checkpoints would.
        if (scratch is null && (isIdle || !isWalMode))
            readLock.Release();
        if (!readLock.IsHeld && !IsIdle(stat))
            await Task.Delay(ClockTick, Options.Time, token);

        using var journal = SqliteFiles.TryOpen(_path + SqliteFiles.Journal);
        var isHot = journal is not null && SqliteFiles.IsActiveSidecar(journal);
        if (isHot && !hasWaitingWriter && !readLock.HasWaitingWriter)
        {
            readLock.Release();
            return await TryReadWithJournalAsync(stat, journal!, token);
        }

        var saved = await TryReadCommittedAsync(stat, readLock, scratch, token);

        // With its journal in memory, the holder of the lock may have written half a transaction.
        if (saved is not null && readLock.IsRefused && !isWalMode && journal is null)
            Run.ReportChanged(job, "A program holds a write lock on this SQLite database, and keeps no journal file.");
        else if (saved is not null && (!isIdle || !saved.Value.Stat.IsSameContent(stat)))
            guard.Add(new(Engine, job.OwnPath, DatabaseMethod.CommittedState));
        return saved;
    }

    private ScratchFile? CreateScratch()
    {
        using var wal = SqliteFiles.TryOpen(_path + SqliteFiles.Wal);
        var bytes = FileStat.Of(file).Size + (wal is null ? 0 : FileStat.Of(wal).Size);
        var scratch = ScratchFile.TryCreate(Options.ScratchDirectory, (long)bytes);
        _lacksScratch = scratch is null;
        return scratch;
    }

    private async Task<SavedFile?> TryReadCommittedAsync(
        FileStat stat,
        SqliteReadLock readLock,
        ScratchFile? scratch,
        CancellationToken token
    )
    {
        using var wal = SqliteFiles.TryOpen(_path + SqliteFiles.Wal);

        // If the program has replaced the database, the WAL belongs to the new one.
        if (wal is not null && FileStat.Of(job.Path).Inode != stat.Inode)
            throw new LinuxError(LinuxError.Again, "read", "the SQLite database was replaced while it was read");
        var version = wal is not null && FileStat.Of(wal) is { Size: > 0 } log ? stat.MergedWith(log, 0) : stat;
        var merged = wal is null ? null : SqliteWalContent.TryRead(file, wal, token);
        if (merged is not null && !SqliteFiles.MayMerge(file, wal!))
            throw new LinuxError(LinuxError.AccessDenied, "read", "the SQLite database's owner may not read its WAL");
        IContent content = merged is null ? new FileContent(file, stat) : merged;
        if (scratch is null)
        {
            var saved = await SavedFile.SaveAsync(Run, content, version, token);
            if (IsIntact())
                return saved;
            Run.Meter.AddBytes(-(long)saved.Size);
            return null;
        }

        if (merged is not null)
            scratch.CopyFrom(content, token);
        else if (!scratch.TryCopyFrom(file, (long)stat.Size, token))
            return null;
        var isIntact = IsIntact();
        readLock.Release();
        return isIntact ? await SavedFile.SaveAsync(Run, scratch.Content, version, token) : null;

        bool IsIntact() => merged?.WasRestarted != true && FileStat.Of(file).IsSameContent(stat);
    }

    // The main file holds a part of a transaction. SQLite rolls that back when it opens the restored pair.
    private async Task<SavedFile?> TryReadWithJournalAsync(FileStat stat, Descriptor journal, CancellationToken token)
    {
        var journalStat = FileStat.Of(journal);
        var undo = await SavedFile.SaveAsync(Run, new FileContent(journal, journalStat), journalStat, token);
        var saved = await SavedFile.SaveAsync(Run, new FileContent(file, stat), stat, token);
        if (!FileStat.Of(file).IsSameContent(stat) || !FileStat.Of(journal).IsSameContent(journalStat))
            return null;

        var attributes = ExtendedAttributes.Of(journal);
        var name = job.Name + SqliteFiles.Journal;
        job.Directory.Add(Run.Nodes.ReadFile(attributes, name, journalStat, undo.Content, undo.Size));
        guard.Add(new(Engine, job.OwnPath, DatabaseMethod.FileSet));
        return saved;
    }
}
