using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Coverage;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CoverageReport))]
[JsonSerializable(typeof(ItemDetail))]
[JsonSerializable(typeof(AcceptGapRequest))]
[JsonSerializable(typeof(WithdrawAcceptanceRequest))]
[JsonSerializable(typeof(ProtectItemRequest))]
[JsonSerializable(typeof(ProtectItemResult))]
public sealed partial class CoverageJson : JsonSerializerContext;
