using System.Text.Json.Serialization;

namespace Holdfast.Blocks.State;

/// <summary>The content of <c>recovery.json</c>: what a state directory belongs to.</summary>
/// <param name="Id">Names the recovery's pin in the vault and its control socket.</param>
/// <param name="Vault">The vault's location without credentials; null if no snapshot is used.</param>
/// <param name="Name">The name that it was created with. Only the resource of that name may discard the state.</param>
public sealed record RecoveryRecord(
    int Version,
    string Id,
    string Name,
    string Kind,
    DateTimeOffset Created,
    string? Vault,
    IReadOnlyList<RecordedSnapshot> Snapshots
)
{
    public const int NewestVersion = 1;
}

/// <summary>A snapshot that a recovery is based on. A change of tags changes only its <paramref name="Id"/>.</summary>
/// <param name="Tags">Its tags when it was chosen.</param>
/// <param name="Disk">The path of the VM's disk that is used, if the snapshot holds files.</param>
public sealed record RecordedSnapshot(
    string Id,
    string LastingId,
    string Tree,
    IReadOnlyList<string>? Tags = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Disk = null
);

internal sealed record RecordVersion(int Version);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(RecoveryRecord))]
[JsonSerializable(typeof(RecordVersion))]
internal sealed partial class RecoveryRecordJson : JsonSerializerContext;
