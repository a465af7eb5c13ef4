namespace Holdfast.Model.Points;

/// <summary>Recognizes a backup whose source may have been encrypted (ADR 164). It is a heuristic.</summary>
public static class SuspectChange
{
    // Fewer are often dumps or archives that are replaced on purpose.
    private const int MinFiles = 20;

    // Encrypted data does not shrink, but the figures include the files' metadata, which does.
    private const double IncompressibleRatio = 0.8;

    // A weekly rewrite has happened several times by then.
    private static readonly TimeSpan HabitPeriod = TimeSpan.FromDays(35);

    /// <param name="earlier">The backups of the same paths, the oldest first.</param>
    public static bool IsSuspect(BackupFigures backup, IReadOnlyList<BackupFigures> earlier)
    {
        if (earlier is not [.., var previous] || !IsRewrite(previous, backup))
            return false;

        // After one backup of compressed files, nothing shows whether they are always replaced.
        if (earlier.Count == 1)
            return !IsIncompressible(previous);
        var rewrites = earlier.Zip(earlier.Skip(1)).Where(step => IsRewrite(step.First, step.Second)).ToList();
        return rewrites.Count < earlier.Count - 1
            && rewrites.Count(step => backup.Time - step.Second.Time <= HabitPeriod) < 2;
    }

    /// <summary>Whether most files were changed, renamed or deleted, and as many have new content like noise.</summary>
    private static bool IsRewrite(BackupFigures before, BackupFigures after) =>
        before.Files >= MinFiles
        && (
            after.IsFull
                ? after.Bytes - after.AddedBytes <= before.Bytes / 2
                : after.UnmodifiedFiles <= before.Files / 2
        )
        && after.NewBlobs >= before.Files / 2
        && IsIncompressible(after)
        && !IsFirstRotation(before, after);

    /// <summary>Each log was emptied beside a much smaller archive. Encryption keeps a file's size.</summary>
    private static bool IsFirstRotation(BackupFigures before, BackupFigures after) =>
        after.Files >= before.Files * 1.5 && after.AddedBytes * 4 < before.Bytes - (after.Bytes - after.AddedBytes);

    private static bool IsIncompressible(BackupFigures backup) =>
        backup.AddedBytes > 0 && backup.PackedBytes >= backup.AddedBytes * IncompressibleRatio;
}
