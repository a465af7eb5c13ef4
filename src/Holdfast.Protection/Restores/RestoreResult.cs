namespace Holdfast.Protection.Restores;

/// <summary>A restore that came to its end.</summary>
/// <param name="Files">The files and other things restored, directories not counted.</param>
/// <param name="Bytes">The bytes of those files.</param>
/// <param name="WrittenBytes">What of them was written: the rest was there already, or is holes.</param>
/// <param name="Deleted">The things removed.</param>
/// <param name="VerifiedFiles">The files read back and found right.</param>
/// <param name="Failures">The things that are not as they should be.</param>
public sealed record RestoreResult(long Files, long Bytes, long WrittenBytes, long Deleted, long VerifiedFiles, long Failures)
{
    /// <summary>Gets how many of the failures have their cause in the target, and certainly not in the vault.</summary>
    public long TargetFailures { get; init; }

    /// <summary>Gets how many existing files were changed or replaced.</summary>
    public long Overwritten { get; init; }

    /// <summary>Gets how many existing files were neither compared nor written, because of the <see cref="OverwriteMode"/>.</summary>
    public long Skipped { get; init; }

    /// <summary>Gets how many entries were not deleted because the backup had skipped them.</summary>
    public long Preserved { get; init; }

    /// <summary>Gets whether the selection matched any path.</summary>
    public bool MatchedAny { get; init; }

    /// <summary>Gets the include patterns that matched nothing.</summary>
    public IReadOnlyList<string> Unmatched { get; init; } = [];

    /// <summary>Gets the SQLite WALs and journals that were selected only because their database is.</summary>
    public IReadOnlyList<string> AddedSidecars { get; init; } = [];
}
