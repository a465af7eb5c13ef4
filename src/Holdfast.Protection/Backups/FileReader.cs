using Holdfast.Linux.Native;
using Holdfast.Linux.Qemu;
using Holdfast.Protection.Databases.Files.Sqlite;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Chunking;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>Reads files and saves their contents, one after the other.</summary>
internal sealed class FileReader(BackupRun run)
{
    // A file up to this long is one chunk: most are, and for them no machinery is set up.
    private const int SmallBytes = Chunker.MinBytes - 1;
    private const string GuestWrote = "a running virtual machine wrote to this disk, so its copy was inconsistent and is left out. A backup job reads the disks of a VM role through qemu; stop or exclude any other VM";

    private readonly byte[] _small = GC.AllocateUninitializedArray<byte>(SmallBytes + 1);
    private int _readAtOnce;

    public async Task RunAsync(FileQueue jobs, CancellationToken cancellationToken)
    {
        while (await jobs.WaitAsync(cancellationToken))
        {
            while (jobs.TryTake(out var job))
            {
                cancellationToken.ThrowIfCancellationRequested();
                _readAtOnce = 0;
                var node = await TryReadAsync(job, cancellationToken);
                if (node is null) run.Coverage.Failed(job.Directory, job.Name);
                await run.CompleteAsync(job.Directory, job.Slot, node, cancellationToken, _readAtOnce);
                if (_readAtOnce > 0) run.Gate?.AddSaved(_readAtOnce); // Not before: a checkpoint that it makes due could not tell of it yet.
                jobs.Finish();
            }
        }
    }

    private async ValueTask<Node?> TryReadAsync(FileJob job, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(job, cancellationToken);
        }
        catch (LinuxError error)
        {
            run.Report(job.Directory, job.Name, job.Path.Text, error);
            return null;
        }
    }

    private async ValueTask<Node?> ReadAsync(FileJob job, CancellationToken cancellationToken)
    {
        run.Meter.Begin(job.Path.Text);
        using var file = job.Opened ?? Descriptor.OpenToRead(job.Path, directory: false);
        file.BeginWriteBack();
        var stat = FileStat.Of(file);
        if (stat.Type != NodeType.File)
        {
            run.Report(job.Path.Text, FileIssueKind.Unreadable, "It is no longer a regular file.");
            job.Directory.Rules?.Lose(job.Directory, job.Name, "is no longer a regular file");
            return null;
        }

        IReadOnlyList<ExtendedAttribute> attributes = [];
        try
        {
            attributes = ExtendedAttributes.Of(file);
        }
        catch (LinuxError error)
        {
            run.Report(job.Path.Text, FileIssueKind.Metadata, error.Message);
        }

        var isSqlite = job.IsSqlite ?? (SqliteFiles.IsWholePages(stat.Size) && SqliteFiles.IsDatabase(file));
        var saved = isSqlite ? await new SqliteFileBackup(run.Databases!, job, file).RunAsync(cancellationToken)
            : run.HardLinks.Find(stat) is { } known ? new SavedFile(stat, known, stat.Size)
            : await SaveAsync(job, file, stat, cancellationToken);
        if (saved is not var (version, content, size)) return null;
        run.Counts.AddFile(job.Before is null, job.Before is not { Content: { } before } || !before.SequenceEqual(content), (long)size);
        run.Meter.AddFile();
        return run.Nodes.ReadFile(attributes, job.Name, version, content, size);
    }

    private async ValueTask<SavedFile> SaveAsync(
        FileJob job, Descriptor file, FileStat stat, CancellationToken cancellationToken)
    {
        var hadGuest = stat.Size > SmallBytes && QemuImageLock.IsHeld(file.Number); // It may stop before the read ends.
        var (content, size) = await TrySaveSmallAsync(file, stat, cancellationToken) is { } small ? small : await SaveLargeAsync(job, file, stat, cancellationToken);
        if (FileStat.Of(file).IsSameContent(stat)) run.HardLinks.Add(stat, content);
        else if (hadGuest || QemuImageLock.IsHeld(file.Number)) throw new LinuxError(Errno.Busy, "read", GuestWrote);
        else if (job.Directory.Rules is null)
            return await RereadAsync(job, file, new(stat, content, size), cancellationToken);
        return new(stat, content, size);
    }

    // Without the guard, this is a dry run, a safety copy or a base backup, which expects its files to change.
    private async Task<SavedFile> RereadAsync(FileJob job, Descriptor file, SavedFile saved, CancellationToken token)
    {
        run.Databases?.NoteOtherChange();
        var isConsistent = job.Opened is not null;
        if (!isConsistent && run.Databases is { } guard)
            (saved, isConsistent) = await new ChangingFile(run, file, guard.Options.Time).RereadAsync(saved, token);
        if (!isConsistent) run.ReportChanged(job, "It changed while it was read, so its copy may be inconsistent.");
        return saved;
    }

    private async ValueTask<(IReadOnlyList<BlobId> Content, ulong Size)?> TrySaveSmallAsync(Descriptor file, FileStat stat, CancellationToken cancellationToken)
    {
        if (stat.Size > SmallBytes) return null;
        if (run.Gate is { } gate) await gate.EnterAsync((int)stat.Size, cancellationToken);
        int length = 0, kept = 0;
        try
        {
            for (int read; (read = file.Read(_small.AsSpan(length), length)) > 0;)
            {
                length += read;
                if (length > SmallBytes) return null; // It grew meanwhile.
            }

            kept = length;
        }
        finally
        {
            run.Gate?.Correct(kept - (int)stat.Size);
        }

        run.Counts.AddRead(length);
        run.Meter.AddBytes(length);
        if (length == 0) return ([], 0);
        var saved = await run.SaveDataAsync(_small.AsMemory(0, length), cancellationToken);
        _readAtOnce = length;
        return ([saved], (ulong)length);
    }

    private async ValueTask<(IReadOnlyList<BlobId> Content, ulong Size)> SaveLargeAsync(FileJob job, Descriptor file, FileStat stat, CancellationToken cancellationToken)
    {
        var resumed = job.Directory.Rules?.MustRead(stat) == true ? null : run.ResumedFile(job.SnapshotPath, stat);
        var progress = new ContentProgress(resumed?.Offset ?? 0, resumed?.Content ?? [], run.Gate);
        if (run.Gate is not null) run.State.Open(job, FileVersion.Of(stat), progress);
        if (resumed is not null) run.Meter.AddBytes(resumed.Offset);
        await run.Chunks.SaveAsync(new FileContent(file, stat), progress, run.Gate, cancellationToken);
        var (size, content, _) = progress.Saved();
        return (content, (ulong)size);
    }
}
