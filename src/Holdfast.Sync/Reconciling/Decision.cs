using Holdfast.Sync.Model;

namespace Holdfast.Sync.Reconciling;

internal enum Verdict : byte
{
    /// <summary>The path is in sync, or the rule does not concern it.</summary>
    None,

    /// <summary>The target's state is unknown, so nothing can be decided.</summary>
    Unknown,

    /// <summary>The decision depends on file hashes that are missing.</summary>
    NeedsHashes,

    /// <summary>The target would have to lose a directory under a rule that never deletes.</summary>
    Clash,

    /// <summary>The two sides have different permissions that cannot be combined.</summary>
    AccessClash,

    /// <summary>The source lacks the path, and a filter rule keeps it and its contents at the destination.</summary>
    Protected,

    /// <summary>The user named the path, and the source lacks it.</summary>
    NotFound,

    /// <summary>The target differs and stays as it is.</summary>
    Skip,

    /// <summary>Only the target's index changes.</summary>
    Record,

    /// <summary>The target takes the other side's metadata.</summary>
    Metadata,

    /// <summary>The target takes the other side's file, directory or symlink.</summary>
    Put,

    Delete,
}

/// <summary>What happens to one path.</summary>
/// <param name="Target">The side that changes.</param>
/// <param name="Version">The version that it records.</param>
/// <param name="IsResolution">See <see cref="SyncOperation.IsResolution"/>.</param>
/// <param name="KeepsBoth">Whether the target's file or symlink becomes a conflict copy.</param>
internal readonly record struct Decision(
    Verdict Verdict,
    Side Target = Side.Right,
    VersionVector Version = default,
    bool IsResolution = false,
    bool KeepsBoth = false
)
{
    /// <summary>Gets the versions of the parts, if <see cref="Version"/> is not the other side's.</summary>
    public PartVersions Parts { get; init; }

    /// <summary>Gets the metadata that the target gets, if it is not the other side's.</summary>
    public EntryMetadata? Metadata { get; init; }

    /// <summary>Gets whether neither side's permissions were derived from the other's, so that both are narrowed.</summary>
    public bool IsAccessConflict { get; init; }
}

/// <summary>A reason not to let a side's entry be deleted or overwritten.</summary>
[Flags]
internal enum Veto : byte
{
    None = 0,

    /// <summary>Something beneath the left directory survives.</summary>
    LeftContents = 1,

    /// <summary>Something beneath the right directory survives.</summary>
    RightContents = 2,

    /// <summary>An operator rejected the change.</summary>
    Rejected = 4,
}
