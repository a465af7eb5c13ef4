using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>A complete file, directory or symlink in the staging area.</summary>
/// <param name="Row">Its row, except for the ctime and the sequence number.</param>
internal sealed record StagedFile(Location Location, IndexRow Row, SyncProblem? Warning);

/// <summary>One operation on its way through a batch.</summary>
internal sealed class BatchItem(SyncOperation operation, SyncPath volume, IndexRow? origin, bool copiesOrigin)
{
    public SyncOperation Operation => operation;

    public SyncEntry Entry => operation.Entry;

    public SyncPath Path => Entry.Path;

    /// <summary>Gets the mount point of the path's file system, or the root.</summary>
    public SyncPath Volume => volume;

    /// <summary>Gets the origin's row as it was before the batch.</summary>
    public IndexRow? Origin => origin;

    public bool NeedsCopy => operation.Kind == OperationKind.Copy || copiesOrigin;

    /// <summary>Gets the entry to be replaced, if the write may only append to it.</summary>
    public SyncEntry? AppendBase { get; init; }

    /// <summary>Gets or sets whether the staged file begins with the one it replaces, which is not kept.</summary>
    public bool IsAppend { get; set; }

    public StagedFile? Staged { get; set; }

    /// <summary>Gets or sets the place in the version store for what the operation displaces.</summary>
    public Versions.VersionSlot? Slot { get; set; }

    /// <summary>Gets or sets the result. It is null while the operation can still be applied.</summary>
    public OperationResult? Result { get; set; }

    /// <summary>Gets or sets the place in the version store for the origin of a move that is done by copying.</summary>
    public Versions.VersionSlot? OriginSlot { get; set; }

    /// <inheritdoc cref="FileReplacer.Rescued"/>
    public SyncPath? Rescued { get; set; }
}
