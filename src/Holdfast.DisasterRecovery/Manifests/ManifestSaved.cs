namespace Holdfast.DisasterRecovery.Manifests;

internal sealed record ManifestSaved(string Snapshot);
