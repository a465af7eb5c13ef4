using System.Text.Json.Serialization;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Agent.Recoveries;

/// <summary>The recoveries that run on one node.</summary>
/// <param name="Backups">The latest backup of each, by the ID in its status.</param>
internal sealed record NodeRecoveries(RecoverySurvey Survey, IReadOnlyDictionary<string, RecoveryBackup> Backups);

/// <summary>A command for the control socket of the recovery <paramref name="Id"/>.</summary>
internal sealed record NodeCommand(string Id, RecoveryCommand Command);

internal sealed record NodeBackup(string Id, int Disk, bool ContinueChain = false);

/// <summary>Asks which processes outside <paramref name="ExemptUnits"/> use the mounts of a recovery.</summary>
internal sealed record NodeUsage(IReadOnlyList<string> Directories, IReadOnlyList<string> ExemptUnits);

/// <summary>The arguments of <c>holdfast recovery discard</c>.</summary>
/// <param name="Target">The ID of a running recovery, or a state directory.</param>
/// <param name="Name">The recovery that the directory must belong to.</param>
/// <param name="MountPoint">A directory to remove if it is empty.</param>
internal sealed record NodeDiscard(
    string Target,
    DiscardRecoveryRequest Options,
    string? Name = null,
    string? Vault = null,
    string? PasswordFile = null,
    string? CertificateAuthority = null,
    string? MountPoint = null
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(NodeRecoveries))]
[JsonSerializable(typeof(NodeCommand))]
[JsonSerializable(typeof(NodeBackup))]
[JsonSerializable(typeof(NodeUsage))]
[JsonSerializable(typeof(DirectoryUser[]))]
[JsonSerializable(typeof(NodeDiscard))]
internal sealed partial class RecoveryPeerJson : JsonSerializerContext;
