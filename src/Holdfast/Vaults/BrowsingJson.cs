using System.Text.Json.Serialization;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Browsing;

namespace Holdfast.Cli.Vaults;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(NodeLine))]
[JsonSerializable(typeof(DifferenceLine))]
[JsonSerializable(typeof(VaultStatistics))]
internal sealed partial class BrowsingJson : JsonSerializerContext;
