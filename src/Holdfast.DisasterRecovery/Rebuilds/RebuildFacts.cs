using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Everything that <see cref="RebuildPlanner"/> decides on.</summary>
/// <param name="Former">The lost cluster.</param>
/// <param name="Configuration">Its configuration.</param>
/// <param name="Roles">The roles and jobs as they will be restored.</param>
/// <param name="ClusterId">The ID of the new cluster.</param>
internal sealed record RebuildFacts(
    Snapshot Manifest,
    ClusterLayout Former,
    ClusterView Configuration,
    RebuildMapping Mapping,
    IReadOnlyList<RoleSpec> Roles,
    string ClusterId
)
{
    public IReadOnlyCollection<string> Skipped { get; init; } = [];

    public IReadOnlyList<RoleFacts> Disks { get; init; } = [];

    public IReadOnlyList<NewDisk> NewDisks { get; init; } = [];

    public IReadOnlyList<DatabaseSource> Databases { get; init; } = [];

    public IReadOnlyList<RebuildItem> Items { get; init; } = [];

    /// <summary>Gets the lost cluster's policies.</summary>
    public IReadOnlyList<Policy> Policies { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Gets what the new nodes lack, such as programs and accounts.</summary>
    public IReadOnlyList<RestoreProblem> Problems { get; init; } = [];

    public IReadOnlyList<string> Blockers { get; init; } = [];

    /// <summary>Gets the data that is in the way on the new nodes, and is moved aside.</summary>
    public IReadOnlyList<RebuildItem> InTheWay { get; init; } = [];

    /// <summary>Gets the roles that the new cluster already has.</summary>
    public IReadOnlyList<string> PresentRoles { get; init; } = [];

    /// <summary>Gets the former vaults that the new nodes do not find.</summary>
    public IReadOnlyCollection<string> LostVaults { get; init; } = [];

    /// <summary>Gets the time whose data is restored.</summary>
    public DateTimeOffset Point { get; init; }

    /// <summary>Gets the lost cluster's eligible snapshots.</summary>
    public IReadOnlyList<Snapshot> Snapshots { get; init; } = [];
}
