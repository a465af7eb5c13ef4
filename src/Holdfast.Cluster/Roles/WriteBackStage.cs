using System.Text.Json.Serialization;

namespace Holdfast.Cluster.Roles;

/// <summary>How far the write-back of one disk has come.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<WriteBackStage>))]
public enum WriteBackStage
{
    [JsonStringEnumMemberName("pending")]
    Pending,

    /// <summary>An owner has checked the snapshot and the disk, and saved the safety copy if one is wanted.</summary>
    [JsonStringEnumMemberName("prepared")]
    Prepared,

    [JsonStringEnumMemberName("written")]
    Written,
}
