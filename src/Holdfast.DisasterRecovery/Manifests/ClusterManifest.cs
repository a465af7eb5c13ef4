using Holdfast.Cluster.Planning;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Store.Backup;

namespace Holdfast.DisasterRecovery.Manifests;

/// <summary>Everything about a cluster that a recovery needs. It contains secrets, and is stored as it is (version 1) only without a recovery key.</summary>
/// <param name="Configuration">The file that <c>holdfast cluster backup</c> writes.</param>
/// <param name="ClientCertificate">A PEM certificate and key with admin access; null for a single-node cluster.</param>
internal sealed record ClusterManifest(
    DateTimeOffset Created,
    ClusterLayout Layout,
    ClusterKeys Keys,
    byte[] Configuration,
    string? ClientCertificate
) : StoredManifest(Created, Layout)
{
    public const int CurrentVersion = 1;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>The roles, nodes and settings as they were. It has no leases, placements or statuses.</summary>
    public ClusterView ReadConfiguration() => BackupFile.Read(Configuration).ToView();

    public override ClusterManifest Open(RecoveryKeyRing keys) => this;
}
