using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Helpers.Vaults;

// A JsonElement holds one of the vault engine's own records, which the agent must not load and only passes on.

/// <summary>A snapshot, as <c>--json</c> shows it.</summary>
public sealed record SnapshotLine(
    string Id, string ShortId, DateTimeOffset Time, string Hostname, string Username, IReadOnlyList<string> Paths, IReadOnlyList<string> Tags, string Tree, string? Parent, string? Original,
    string? ProgramVersion, JsonElement? Summary, string? Type, long? DeltaBytes, long? UsedBytes, string? Node, IReadOnlyList<string> Volumes, IReadOnlyList<string> SharedVolumes, bool Held, DateTimeOffset? DeleteAfter,
    bool Incomplete, IReadOnlyList<string> MissedSources, bool? Machine = null, IReadOnlyList<string>? LiveVolumes = null)
{
    /// <summary>Gets <c>application</c>, <c>crash</c>, <c>live</c> or <c>unknown</c>. Null from an earlier release, which also omits the following.</summary>
    public string? Consistency { get; init; }

    /// <summary>Gets the ID of the cluster that made it.</summary>
    public string? Cluster { get; init; }

    /// <summary>Gets true if a recovery saved it before erasing a disk; otherwise null.</summary>
    public bool? SafetyCopy { get; init; }

    /// <summary>Gets the fingerprint of the recovery key that its secrets are sealed to; null for none.</summary>
    public string? RecoveryKey { get; init; }

    /// <summary>Gets true if a repair wrote it; otherwise null.</summary>
    public bool? Repaired { get; init; }

    /// <summary>Gets the type of a database backup: <c>full</c>, <c>differential</c>, <c>incremental</c> or <c>log</c>.</summary>
    public string? DatabaseBackup { get; init; }

    /// <summary>Gets the identifier of that database, which for PostgreSQL is its system identifier.</summary>
    public string? DatabaseId { get; init; }

    /// <summary>Gets the consistency of files that record their own, such as the disks of a VM, by path; null for none.</summary>
    public IReadOnlyDictionary<string, string>? PathConsistency { get; init; }

    /// <summary>Gets the declared device of each shared volume that it holds, by <c>ROLE/RESOURCE</c>; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Devices { get; init; }

    /// <summary>Gets the file system UUID of each role's disk that it has data from; null for none.</summary>
    public IReadOnlyDictionary<string, string>? FileSystems { get; init; }

    /// <summary>Gets the first few files that kept changing while they were read; null for none.</summary>
    public IReadOnlyList<string>? ChangedFiles { get; init; }

    /// <summary>Gets the suspect change that it follows; null for none.</summary>
    public Model.Points.Suspicion? Suspicion { get; init; }

    /// <summary>Gets the data that has dropped out of its history without being accepted; null for none.</summary>
    public IReadOnlyList<Model.Points.Dropout>? Dropouts { get; init; }

    /// <summary>Gets the policy or job that made it, as policy/ID or job/NAME; null if that is not recorded.</summary>
    public string? Owner { get; init; }

    /// <summary>Gets the data directory that a job's base backup read; null if that is not recorded.</summary>
    public string? Source { get; init; }

    /// <summary>Gets whether a restore treats it as an image; null unless that was asked.</summary>
    public bool? IsImage { get; init; }

    /// <summary>Gets its exclude patterns; null if it has none.</summary>
    public IReadOnlyList<string>? Excludes { get; init; }

    /// <summary>Gets its exclude patterns that ignore case; null if it has none.</summary>
    public IReadOnlyList<string>? ExcludesIgnoringCase { get; init; }

    /// <summary>Gets the paths at or below which it lacks files; null unless it excludes by marker or size.</summary>
    public IReadOnlyList<string>? SkippedPaths { get; init; }
}

/// <summary>A group of snapshots.</summary>
public sealed record SnapshotGroupLine(string Group, IReadOnlyList<SnapshotLine> Snapshots);

/// <summary>A change of tags, or a copy.</summary>
public sealed record SnapshotChange(string Change, string Before, string? After);

/// <summary>What forget did or would do.</summary>
public sealed record ForgetLine(bool DryRun, IReadOnlyList<ForgetGroupLine> Groups, IReadOnlyList<string> Forgotten, IReadOnlyList<string> Purged, DateTimeOffset? DeleteAfter, JsonElement? Prune,
    IReadOnlyList<string> Warnings);

public sealed record ForgetGroupLine(string Group, IReadOnlyList<KeptLine> Keep, IReadOnlyList<SnapshotLine> Remove);

public sealed record KeptLine(SnapshotLine Snapshot, IReadOnlyList<string> Reasons);

/// <summary>What prune did or would do.</summary>
/// <param name="Retained">The deleted bytes that a versioned bucket keeps.</param>
public sealed record PruneLine(bool DryRun, JsonElement Statistics, long Freed, long UnusedAfter, long Retained = 0)
{
    /// <summary>Gets how many snapshots a preview of emptying the trash counts as deleted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Trash { get; init; }
}

/// <summary>What was unlocked.</summary>
public sealed record UnlockLine(int Removed);

/// <summary>What a repair did or would do.</summary>
/// <param name="UnreadableSnapshots">IDs, from a repair of snapshots; null from an older node.</param>
public sealed record RepairLine(bool Applied, IReadOnlyList<string> Found, IReadOnlyList<SnapshotChange> Snapshots,
    bool DataLost = false, IReadOnlyList<string>? UnreadableSnapshots = null);

/// <summary>What a copy did.</summary>
public sealed record CopyLine(string Source, string Copy, bool WasThere, long Blobs, long AddedBytes);

/// <summary>Whether a vault can seed another.</summary>
public sealed record SeedLine(bool Complete, IReadOnlyList<string> Snapshots, IReadOnlyList<string> Bases, IReadOnlyList<string> Missing);
