using System.Text.Json.Serialization;

namespace Holdfast.Contracts.DisasterRecovery;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(RecoveryPlan))]
[JsonSerializable(typeof(IReadOnlyList<ScenarioInfo>))]
[JsonSerializable(typeof(ClusterLayout))]
[JsonSerializable(typeof(ClusterKeys))]
[JsonSerializable(typeof(RestoreQuorumRequest))]
[JsonSerializable(typeof(ProbeRequest))]
[JsonSerializable(typeof(ProbeResult))]
[JsonSerializable(typeof(InspectDiskRequest))]
[JsonSerializable(typeof(InspectPathsRequest))]
[JsonSerializable(typeof(PathInspection))]
[JsonSerializable(typeof(FindSnapshotRequest))]
[JsonSerializable(typeof(PlannedRecovery))]
[JsonSerializable(typeof(DisasterRecoveryStarted))]
[JsonSerializable(typeof(IReadOnlyList<UnfinishedRecovery>))]
[JsonSerializable(typeof(UnfinishedRecoveryList))]
[JsonSerializable(typeof(CancelDisasterRecoveryRequest))]
public sealed partial class DisasterRecoveryJson : JsonSerializerContext;
