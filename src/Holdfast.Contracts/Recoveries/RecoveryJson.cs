using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Recoveries;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RecoveryCommand))]
[JsonSerializable(typeof(RecoveryReply))]
[JsonSerializable(typeof(RecoveryList))]
[JsonSerializable(typeof(RecoveryInfo))]
[JsonSerializable(typeof(RecoveryBackup))]
[JsonSerializable(typeof(DiscardRecoveryRequest))]
[JsonSerializable(typeof(SendKeysRequest))]
[JsonSerializable(typeof(BackupDiskRequest))]
[JsonSerializable(typeof(MirrorDiskRequest))]
[JsonSerializable(typeof(FinishMirrorRequest))]
[JsonSerializable(typeof(StartRecoveryRequest))]
[JsonSerializable(typeof(RecoveryStarted))]
[JsonSerializable(typeof(ExportRequest))]
[JsonSerializable(typeof(ExportStarted))]
[JsonSerializable(typeof(SnapshotKindInfo))]
public sealed partial class RecoveryJson : JsonSerializerContext;
