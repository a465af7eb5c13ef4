using System.Text.Json.Serialization;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(SnapshotLine[]))]
[JsonSerializable(typeof(SnapshotGroupLine[]))]
[JsonSerializable(typeof(SnapshotChange))]
[JsonSerializable(typeof(SnapshotChange[]))]
[JsonSerializable(typeof(ForgetLine))]
[JsonSerializable(typeof(PruneLine))]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(HealReport))]
[JsonSerializable(typeof(UnlockLine))]
[JsonSerializable(typeof(RepairLine))]
[JsonSerializable(typeof(CopyLine))]
[JsonSerializable(typeof(SeedLine))]
[JsonSerializable(typeof(SnapshotSummary))]
[JsonSerializable(typeof(PruneStatistics))]
internal sealed partial class KeepingJson : JsonSerializerContext;
