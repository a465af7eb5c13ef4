using System.Text.Json.Serialization;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Api;

/// <summary>The stored list of vaults as JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(IReadOnlyList<PolicyVault>))]
[JsonSerializable(typeof(Vaults.VaultsRecord))]
internal sealed partial class MachineJson : JsonSerializerContext;
