using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Migration;

/// <summary>One attempt to move a running guest. It is part of the placement, so one revision orders both.</summary>
/// <param name="Id">The revision of the placement that the attempt was planned from.</param>
/// <param name="Kind">Why the role moves. The placement takes it over at the handover.</param>
public sealed record LiveMigration(long Id, NodeName Target, long TargetIncarnation, ChangeKind Kind)
{
    public MigrationStage Stage { get; init; }

    /// <summary>Gets the TCP port on which the target's qemu listens.</summary>
    public int? Port { get; init; }

    /// <summary>Gets why it failed, as the end of a sentence.</summary>
    public string? Error { get; init; }

    /// <summary>Whether the attempt can still end either way.</summary>
    public bool IsPending() => Stage is not (MigrationStage.HandedOver or MigrationStage.Failed);
}
