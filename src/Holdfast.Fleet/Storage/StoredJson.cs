using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Recovery;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet.Storage;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(RecoveryRecord))]
[JsonSerializable(typeof(ServerRecord))]
[JsonSerializable(typeof(MachineRecord))]
[JsonSerializable(typeof(ImmutableList<MultiUseToken>))]
[JsonSerializable(typeof(ImmutableList<Arrival>))]
[JsonSerializable(typeof(ImmutableList<FleetRun>))]
[JsonSerializable(typeof(Dictionary<string, MachineContact>))]
[JsonSerializable(typeof(ImmutableDictionary<string, JobSource>), TypeInfoPropertyName = "JobSources")]
[JsonSerializable(typeof(Dictionary<string, Dictionary<string, DateTimeOffset>>), TypeInfoPropertyName = "ExpiryTimes")]
[JsonSerializable(typeof(WrappedKey))]
internal sealed partial class StoredJson : JsonSerializerContext;
