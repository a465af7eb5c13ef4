using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Keys;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RecoveryKeyStatus))]
[JsonSerializable(typeof(SetRecoveryKeyRequest))]
[JsonSerializable(typeof(ConsoleCertificateStatus))]
[JsonSerializable(typeof(SetConsoleCertificateRequest))]
public sealed partial class KeysJson : JsonSerializerContext;
