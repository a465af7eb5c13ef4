using Holdfast.Sync.Model;

namespace Holdfast.Sync.Watching;

/// <summary>What the endpoint must examine.</summary>
/// <param name="RescanReason">Why the whole tree must be scanned, or null. With a reason there are no paths.</param>
/// <param name="Paths">In path order. None is the root or lies beneath a listed subtree.</param>
public sealed record ChangeSet(string? RescanReason, IReadOnlyList<DirtyPath> Paths)
{
    public bool IsEmpty => RescanReason is null && Paths.Count == 0;
}

/// <summary>A path that may have been created, changed or deleted.</summary>
/// <param name="IsSubtree">Whether the same is true of everything beneath it.</param>
public readonly record struct DirtyPath(SyncPath Path, bool IsSubtree);
