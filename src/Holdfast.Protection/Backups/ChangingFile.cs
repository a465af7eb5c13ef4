using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Backups;

/// <summary>Reads a file again that changed while it was read.</summary>
internal sealed class ChangingFile(BackupRun run, Descriptor file, TimeProvider time)
{
    private const ulong LargeBytes = 1 << 30;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <returns>The last read, and whether the file really had that content at some time.</returns>
    public async Task<(SavedFile Saved, bool IsConsistent)> RereadAsync(SavedFile saved, CancellationToken token)
    {
        var rereads = saved.Size > LargeBytes ? 1 : 3;
        for (var attempt = 0; attempt < rereads; attempt++)
        {
            if (await HasOnlyGrownAsync(saved, token))
                return (saved, true);

            await Task.Delay(Pause, time, token);
            file.BeginWriteBack();
            var earlier = saved;
            saved = await ReadAsync(FileStat.Of(file), token);
            if (FileStat.Of(file).IsSameContent(saved.Stat) || saved.Content.SequenceEqual(earlier.Content))
                return (saved, true);
        }

        return (saved, false);
    }

    // A database grows too. Only a second read of the same range tells it from a log.
    private async Task<bool> HasOnlyGrownAsync(SavedFile saved, CancellationToken token)
    {
        if (saved.Size == 0 || FileStat.Of(file).Size <= saved.Stat.Size)
            return false;
        var again = await ReadAsync(saved.Stat with { Size = saved.Size }, token);
        return again.Content.SequenceEqual(saved.Content);
    }

    private Task<SavedFile> ReadAsync(FileStat stat, CancellationToken token)
    {
        run.Meter.AddBytes(-(long)stat.Size); // The progress counts each file once.
        return SavedFile.SaveAsync(run, new FileContent(file, stat), stat, token);
    }
}
