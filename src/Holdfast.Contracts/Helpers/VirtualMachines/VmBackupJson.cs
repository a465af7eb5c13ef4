using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Helpers.VirtualMachines;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(VmBackupRequest))]
[JsonSerializable(typeof(VmBackupReply))]
internal sealed partial class VmBackupJson : JsonSerializerContext;
