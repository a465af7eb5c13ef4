using System.Text.Json.Serialization;
using Holdfast.Cluster.Replication;

namespace Holdfast.Contracts.Databases;

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [
        typeof(CamelCaseEnum<DatabaseHealth>),
        typeof(CamelCaseEnum<DatabaseMemberState>),
        typeof(CamelCaseEnum<ReplicationMode>),
        typeof(CamelCaseEnum<StandbyLossPolicy>),
        typeof(CamelCaseEnum<PromotionKind>),
        typeof(CamelCaseEnum<MajorUpgradePhase>),
        typeof(CamelCaseEnum<RewindPhase>),
        typeof(CamelCaseEnum<DatabaseRotation>),
    ]
)]
[JsonSerializable(typeof(ReplicatedDatabaseList))]
[JsonSerializable(typeof(DatabaseCreateRequest))]
[JsonSerializable(typeof(DatabaseUpdateRequest))]
[JsonSerializable(typeof(DatabaseCredentials))]
[JsonSerializable(typeof(PromotionPreview))]
[JsonSerializable(typeof(DatabaseRotateRequest))]
[JsonSerializable(typeof(DatabaseUpgradeRequest))]
[JsonSerializable(typeof(DatabaseRewindRequest))]
public sealed partial class DatabaseJson : JsonSerializerContext;
