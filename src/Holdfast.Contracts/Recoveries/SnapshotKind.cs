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

public sealed record SnapshotKindInfo(SnapshotKind Kind)
{
    /// <summary>Gets whether the files are a machine backup, which can also be started as a VM and exported.</summary>
    public bool? Machine { get; init; }
}
