using System.Text.Json.Serialization;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Api;

/// <summary>The output of vault commands, and the stored list of vaults, as JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(IReadOnlyList<PolicyVault>))]
[JsonSerializable(typeof(ChangedSnapshot[]))]
[JsonSerializable(typeof(ForgottenSnapshots))]
[JsonSerializable(typeof(ChangedKey))]
[JsonSerializable(typeof(MadeVault))]
[JsonSerializable(typeof(Unlocked))]
[JsonSerializable(typeof(Vaults.VaultsRecord))]
internal sealed partial class MachineJson : JsonSerializerContext;
