using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Backups;

/// <summary>The result of reading a file once.</summary>
/// <param name="Stat">Its metadata before that read.</param>
internal readonly record struct SavedFile(FileStat Stat, IReadOnlyList<BlobId> Content, ulong Size)
{
    /// <summary>Saves content that a later run could not resume, so checkpoints do not count it.</summary>
    public static async Task<SavedFile> SaveAsync(
        BackupRun run,
        IContent content,
        FileStat stat,
        CancellationToken cancellationToken
    )
    {
        var progress = new ContentProgress(0, []);
        await run.Chunks.SaveAsync(content, progress, gate: null, cancellationToken);
        var (size, blobs, _) = progress.Saved();
        return new(stat, blobs, (ulong)size);
    }
}
