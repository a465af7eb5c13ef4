namespace Holdfast.Model.Points;

/// <summary>What a file backup counted.</summary>
/// <param name="UnmodifiedFiles">The files that its parent has under the same name, unchanged.</param>
/// <param name="NewBlobs">The pieces of files that the vault did not have. A small file is one piece.</param>
/// <param name="AddedBytes">The size of the new data.</param>
/// <param name="PackedBytes">Its size after compression.</param>
/// <param name="IsFull">Whether it had no parent, so that every file counts as new.</param>
public sealed record BackupFigures(
    DateTimeOffset Time,
    long Files,
    long Bytes,
    long UnmodifiedFiles,
    long NewBlobs,
    long AddedBytes,
    long PackedBytes,
    bool IsFull
);
