using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Recoveries;

/// <summary>What a snapshot holds. It decides which recoveries apply.</summary>
[JsonConverter(typeof(CamelCaseEnum<SnapshotKind>))]
public enum SnapshotKind
{
    Files,
    Image,
    Database,
}

public sealed record SnapshotKindInfo(SnapshotKind Kind);
