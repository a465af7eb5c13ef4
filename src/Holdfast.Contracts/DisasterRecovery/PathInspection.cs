using System.Text.Json.Serialization;

namespace Holdfast.Contracts.DisasterRecovery;

public sealed record InspectPathsRequest(IReadOnlyList<string> Paths);

public sealed record PathInspection(IReadOnlyList<PathFacts> Paths);

/// <summary>What a node has at a path.</summary>
public sealed record PathFacts(string Path, PathKind Kind)
{
    public long Bytes { get; init; }

    /// <summary>Gets its size without holes.</summary>
    public long AllocatedBytes { get; init; }

    public DateTimeOffset Modified { get; init; }

    /// <summary>Gets the mount point of its file system, also if it is missing.</summary>
    public string? MountPoint { get; init; }

    /// <summary>Gets the free space of that file system; null if it reports none.</summary>
    public long? FreeBytes { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<PathKind>))]
public enum PathKind
{
    [JsonStringEnumMemberName("missing")]
    Missing,

    [JsonStringEnumMemberName("file")]
    File,

    [JsonStringEnumMemberName("directory")]
    Directory,

    /// <summary>A symbolic link, a device or the like.</summary>
    [JsonStringEnumMemberName("other")]
    Other,
}
