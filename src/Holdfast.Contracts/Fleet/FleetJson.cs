using System.Text.Json.Serialization;
using Holdfast.Cluster.Json;

namespace Holdfast.Contracts.Fleet;

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(PropertyValueConverter)]
)]
[JsonSerializable(typeof(FleetStatus))]
[JsonSerializable(typeof(FleetMachineDetail))]
[JsonSerializable(typeof(FleetLog))]
[JsonSerializable(typeof(FleetEnrollmentRequest))]
[JsonSerializable(typeof(FleetEnrollment))]
[JsonSerializable(typeof(FleetTokenList))]
[JsonSerializable(typeof(FleetCancelRequest))]
[JsonSerializable(typeof(FleetActivityList))]
[JsonSerializable(typeof(FleetMachineSettings))]
[JsonSerializable(typeof(FleetSnapshotList))]
[JsonSerializable(typeof(FleetFileList))]
[JsonSerializable(typeof(FleetRestoreRequest))]
[JsonSerializable(typeof(FleetRestoreCommands))]
[JsonSerializable(typeof(FleetJobList))]
[JsonSerializable(typeof(FleetClusterData))]
[JsonSerializable(typeof(FleetLoginNames))]
[JsonSerializable(typeof(FleetSecretRotation))]
public sealed partial class FleetJson : JsonSerializerContext;
