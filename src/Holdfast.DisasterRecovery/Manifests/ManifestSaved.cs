namespace Holdfast.DisasterRecovery.Manifests;

/// <param name="RecoveryKey">The fingerprint of the key that it is sealed to; null for none.</param>
internal sealed record ManifestSaved(string Snapshot, string? RecoveryKey);
