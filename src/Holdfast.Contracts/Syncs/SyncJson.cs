using System.Text.Json.Serialization;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Syncs;

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(CamelCaseEnum<JobState>), typeof(CamelCaseEnum<RunStatus>)]
)]
[JsonSerializable(typeof(SyncList))]
[JsonSerializable(typeof(SyncDetail))]
[JsonSerializable(typeof(SyncDecisionRequest))]
[JsonSerializable(typeof(SyncUnlockRequest))]
[JsonSerializable(typeof(SyncUndoRequest))]
[JsonSerializable(typeof(SyncTestResult))]
[JsonSerializable(typeof(SyncPreview))]
[JsonSerializable(typeof(SyncConflictList))]
[JsonSerializable(typeof(SyncLockList))]
[JsonSerializable(typeof(SyncVersionList))]
[JsonSerializable(typeof(SyncUndoResult))]
public sealed partial class SyncJson : JsonSerializerContext;
