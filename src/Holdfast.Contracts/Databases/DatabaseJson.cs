using System.Text.Json.Serialization;
using Holdfast.Cluster.Replication;

namespace Holdfast.Contracts.Databases;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [
        typeof(CamelCaseEnum<DatabaseHealth>),
        typeof(CamelCaseEnum<DatabaseMemberState>),
        typeof(CamelCaseEnum<ReplicationMode>),
        typeof(CamelCaseEnum<StandbyLossPolicy>),
        typeof(CamelCaseEnum<PromotionKind>),
    ]
)]
[JsonSerializable(typeof(ReplicatedDatabaseList))]
[JsonSerializable(typeof(DatabaseCreateRequest))]
[JsonSerializable(typeof(DatabaseUpdateRequest))]
[JsonSerializable(typeof(DatabaseCredentials))]
[JsonSerializable(typeof(PromotionPreview))]
public sealed partial class DatabaseJson : JsonSerializerContext;
