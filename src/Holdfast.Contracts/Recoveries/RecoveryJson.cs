using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Recoveries;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RecoveryCommand))]
[JsonSerializable(typeof(RecoveryReply))]
public sealed partial class RecoveryJson : JsonSerializerContext;
