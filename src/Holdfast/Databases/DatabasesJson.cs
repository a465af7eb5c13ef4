using System.Text.Json.Serialization;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Databases;

namespace Holdfast.Cli.Databases;

/// <summary>How the commands for databases print JSON.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(DatabaseBackupInfo))]
[JsonSerializable(typeof(DatabaseBackupInfo[]))]
[JsonSerializable(typeof(DatabaseRestoreInfo))]
[JsonSerializable(typeof(DatabaseDumpInfo))]
[JsonSerializable(typeof(DatabaseProof))]
internal sealed partial class DatabasesJson : JsonSerializerContext;
