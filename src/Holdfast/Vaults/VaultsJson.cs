using System.Text.Json.Serialization;
using Holdfast.Contracts.Helpers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary>How the commands for vaults print JSON; lines of a list or stream are one object each.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CreatedVault))]
[JsonSerializable(typeof(VaultKeyLine[]))]
[JsonSerializable(typeof(VaultKeyChange))]
internal sealed partial class VaultsJson : JsonSerializerContext;
