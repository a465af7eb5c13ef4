using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>What an item is. Of several at one path, the first kind is restored.</summary>
internal enum RebuildItemKind
{
    Database,
    Image,
    Files,
    Fleet,
}

/// <summary>Data with backups of its own, which no write-back of a disk and no replicated role restores.</summary>
/// <param name="Source">The former job that backed it up, or the role of a fleet server.</param>
internal sealed record RebuildItem(RebuildItemKind Kind, string Path, string Source)
{
    /// <summary>Gets the role's disk that it is on; null if it is in a node's own file system.</summary>
    public LayoutVolume? Volume { get; init; }

    /// <summary>Gets the new node that receives it, unless it is on a <see cref="Volume"/>.</summary>
    public string? Node { get; init; }

    public string? FormerNode { get; init; }

    /// <summary>Gets the role that it is known to belong to.</summary>
    public string? Role { get; init; }

    /// <summary>Gets its snapshot or base backup. A fleet has none in this vault.</summary>
    public Snapshot? Snapshot { get; init; }

    /// <summary>Gets whether a command writes its files before each backup.</summary>
    public bool IsDump { get; init; }

    /// <summary>Gets what its snapshot holds, if it is a directory and has been read.</summary>
    public SnapshotContent? Content { get; init; }

    /// <summary>Gets the jobs that restore it, in order.</summary>
    public IReadOnlyList<ItemJob> Jobs { get; init; } = [];

    /// <summary>Gets the jobs that back it up, by their names in the new cluster.</summary>
    public IReadOnlyList<string> Backups { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public long Bytes => Content?.Bytes ?? Snapshot?.Facts.UsedBytes ?? Snapshot?.Summary?.TotalBytesProcessed ?? 0;

    public string Name => $"{Path} on {Volume?.Id ?? Node}";

    /// <summary>Gets where data that is in its way is kept.</summary>
    public string AsidePath => $"{Path}.before-rebuild";
}

/// <param name="Description">An imperative phrase for the plan.</param>
/// <param name="IsRemoved">Whether the job is deleted afterwards, because running it again would do harm.</param>
internal sealed record ItemJob(string Description, IWritableJob Options, bool IsRemoved = false);
