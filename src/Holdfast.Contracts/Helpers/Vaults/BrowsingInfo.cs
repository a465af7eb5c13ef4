using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>A node, as <c>--json</c> shows it: one a line.</summary>
public sealed record NodeLine(string Path, string Type, long Size, uint Mode, uint Uid, uint Gid, DateTimeOffset ModifiedAt, string? LinkTarget, string? Snapshot, string? Consistency = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Problem = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? SnapshotTime = null);

/// <summary>A path that differs, as <c>--json</c> shows it: one a line.</summary>
public sealed record DifferenceLine(string Kind, string Path);
