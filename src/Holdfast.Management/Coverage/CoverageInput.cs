using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Everything that <see cref="CoverageRules"/> decides on.</summary>
internal sealed record CoverageInput(
    ClusterTopology Topology,
    IReadOnlyList<VaultJobFacts> Jobs,
    IReadOnlyList<VaultState> Vaults,
    IReadOnlyList<SnapshotSeries> Series,
    DateTimeOffset Now
)
{
    /// <summary>Gets whether jobs can run as root.</summary>
    public bool IsPrivileged { get; init; } = true;

    public IReadOnlyList<Policy> Policies { get; init; } = [];

    /// <summary>Gets the items of those policies.</summary>
    public IReadOnlyList<(Policy Policy, Policies.ProtectedThing Item)> PolicyItems { get; init; } = [];

    public CalendarBook Calendars { get; init; } = CalendarBook.Empty;

    public IReadOnlyList<Acceptance> Acceptances { get; init; } = [];

    /// <summary>Gets the clusters that this one was restored from, by ID, each with the time of the restore.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Predecessors { get; init; } =
        new Dictionary<string, DateTimeOffset>();
}
