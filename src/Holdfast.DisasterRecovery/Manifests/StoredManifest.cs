using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>A manifest as the vault's password shows it. Its secrets may need a recovery key.</summary>
internal abstract record StoredManifest(DateTimeOffset Created, ClusterLayout Layout)
{
    /// <exception cref="HoldfastException">Codes <c>recovery-key.*</c>.</exception>
    public abstract ClusterManifest Open(RecoveryKeyRing keys);

    public sealed override string ToString() => $"manifest of {Layout.Name}";
}
