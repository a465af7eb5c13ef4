using System.Text;
using System.Text.Json;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Store.Registry;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>Manifest version 2: everything but the layout is sealed to a recovery key (ADR 123).</summary>
/// <param name="RecoveryKey">The key's fingerprint.</param>
/// <param name="Secrets">The <see cref="ManifestSecrets"/>.</param>
/// <param name="Certificate">Null for a single-node cluster.</param>
internal sealed record SealedManifest(
    DateTimeOffset Created,
    ClusterLayout Layout,
    string RecoveryKey,
    SealedEnvelope Secrets,
    SealedCertificate? Certificate
) : StoredManifest(Created, Layout)
{
    public const int CurrentVersion = 2;

    public int Version { get; init; } = CurrentVersion;

    public static SealedManifest Seal(
        DateTimeOffset created,
        ClusterLayout layout,
        ManifestSecrets secrets,
        SealedCertificate? certificate,
        RecoveryKey key
    )
    {
        var plain = JsonSerializer.SerializeToUtf8Bytes(secrets, DisasterDocumentJson.Default.ManifestSecrets);
        return new(created, layout, key.Fingerprint, key.Seal(plain, NameOf(layout)), certificate);
    }

    public override ClusterManifest Open(RecoveryKeyRing keys)
    {
        var subject = $"The cluster manifest of {Phrases.Instant(Created)}";
        try
        {
            var plain = keys.Open(RecoveryKey, Secrets, NameOf(Layout), subject);
            var secrets = JsonSerializer.Deserialize(plain, DisasterDocumentJson.Default.ManifestSecrets)
                ?? throw new JsonException("It is empty.");
            var certificate = Certificate is { Envelope: var envelope }
                ? Encoding.UTF8.GetString(keys.Open(RecoveryKey, envelope, SealedCertificate.Name, subject))
                : null;
            return new(Created, Layout, secrets.Keys, secrets.Configuration, certificate);
        }
        catch (JsonException error)
        {
            throw RecoveryKeyRing.Damaged(subject, error);
        }
    }

    private static string NameOf(ClusterLayout layout) => $"manifest/{layout.Id}";
}

/// <param name="Configuration">Sealed too, because it holds environment values, password hashes and audit records.</param>
internal sealed record ManifestSecrets(ClusterKeys Keys, byte[] Configuration);
