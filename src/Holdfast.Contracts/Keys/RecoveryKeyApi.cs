using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Keys;

/// <summary>The operations on the recovery key. None of them receives or returns its private half.</summary>
public static class RecoveryKeyApi
{
    /// <summary>The record format from which every node seals its backups.</summary>
    public const int SinceFormat = 3;

    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<RecoveryKeyStatus> Get =>
        new(Group, "/recovery-key", "Returns the public recovery key, and the fingerprints of former keys.");

    // The body is hidden in case a client sends the private key by mistake. The path tells the audit log which key it is.
    public static Contract<SetRecoveryKeyRequest, Done> Set =>
        new(
            Group,
            "PUT /recovery-key/{fingerprint}",
            Configures,
            [RecoveryKeyChange],
            "Sets the public key to which new manifests and machine backups seal the cluster's secrets."
        )
        {
            Areas = [ApiArea.Cluster, ApiArea.Vaults],
            HidesBody = true,
        };

    public static Contract<Done> Remove =>
        new(
            Group,
            "DELETE /recovery-key/{fingerprint}",
            Configures,
            [RecoveryKeyChange],
            "Removes the recovery key. New manifests and machine backups need only the vault's password."
        )
        {
            Areas = [ApiArea.Cluster, ApiArea.Vaults],
        };
}

/// <param name="Fingerprint">The first 32 hex digits of the SHA-256 of the public key in DER; null if none is set.</param>
/// <param name="PublicKey">As PEM.</param>
/// <param name="Former">The keys that older snapshots may need, newest first.</param>
public sealed record RecoveryKeyStatus(
    string? Fingerprint,
    string? PublicKey,
    DateTimeOffset? Since,
    IReadOnlyList<FormerRecoveryKey> Former
);

public sealed record FormerRecoveryKey(string Fingerprint, DateTimeOffset Since, DateTimeOffset Until);

/// <param name="PublicKey">A P-256 public key as PEM.</param>
/// <param name="Saved">Confirms that the private key is stored outside the cluster. It must be true.</param>
/// <param name="Replaces">The fingerprint of the current key, if there is one.</param>
public sealed record SetRecoveryKeyRequest(string PublicKey, bool Saved = false, string? Replaces = null);
