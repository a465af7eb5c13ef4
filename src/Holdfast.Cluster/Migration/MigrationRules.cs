using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Migration;

/// <summary>
/// The decisions of the source and the target of a live migration (ADR 87). Each change returns the next placement, to
/// be committed at the revision of the given one, or null if the attempt is not at the stage for it.
/// </summary>
public static class MigrationRules
{
    public const string FailureRule = "migration-failed";

    public static LiveMigration? Attempt(this Placement placement, long id) =>
        placement.Migration is { } migration && migration.Id == id ? migration : null;

    public static Placement? Listen(Placement placement, long id, int port) =>
        placement.Attempt(id) is { Stage: MigrationStage.Requested } migration
            ? placement with
            {
                Migration = migration with { Stage = MigrationStage.Listening, Port = port },
            }
            : null;

    public static Placement? Receive(Placement placement, long id) =>
        placement.Attempt(id) is { Stage: MigrationStage.Listening } migration
            ? placement with
            {
                Migration = migration with { Stage = MigrationStage.Received },
            }
            : null;

    /// <summary>The point of no return. The source's guest must have been paused since its memory was sent.</summary>
    public static Placement? HandOver(Placement placement, long id, DateTimeOffset wall)
    {
        if (placement.Attempt(id) is not { Stage: MigrationStage.Received } migration)
            return null;

        var releasing = placement.Releasing(migration.Kind, migration.Target) with
        {
            Migration = migration with { Stage = MigrationStage.HandedOver },
        };
        var sentence = $"{migration.Target} has received the guest of {placement.Role} from {placement.Owner}.";
        return releasing.Remembering(Because.Of("migration-handover", sentence), wall);
    }

    /// <param name="error">The cause, as the end of a sentence.</param>
    public static Placement? Fail(Placement placement, long id, string error, DateTimeOffset wall)
    {
        if (placement.Attempt(id)?.IsPending() != true)
            return null;

        var (failed, because) = Failure(placement, error);
        return failed.Remembering(because, wall);
    }

    /// <summary>Whether the source may resume a guest that the attempt has paused: no handover can follow.</summary>
    public static bool MayResume(Placement placement, Epoch epoch, long id) =>
        Holds(placement, epoch) && placement.Attempt(id) is null or { Stage: MigrationStage.Failed };

    /// <summary>
    /// Whether the owner may boot the guest afresh. During a migration it may not, because the target could then resume
    /// a copy whose disks have changed.
    /// </summary>
    public static bool MayBoot(Placement placement, Epoch epoch) =>
        Holds(placement, epoch)
        && placement.Phase == PlacementPhase.Assigned
        && placement.Migration?.IsPending() != true;

    /// <summary>Whether the owner of a placement has handed its guest over, so that it must not shut it down.</summary>
    public static bool IsHandedOver(Placement placement) =>
        placement is { Phase: not PlacementPhase.Assigned, Migration.Stage: MigrationStage.HandedOver };

    /// <param name="id">The attempt that made the copy.</param>
    public static CopyFate FateOfCopy(ClusterView view, RoleName role, long id, NodeName node, long incarnation)
    {
        if (
            view.Placements.GetValueOrDefault(role).Value is not { } placement
            || placement.Attempt(id) is not { Stage: not MigrationStage.Failed } migration
            || (migration.Target, migration.TargetIncarnation) != (node, incarnation)
        )
            return CopyFate.Discard;
        if (migration.IsPending())
            return CopyFate.Keep;
        if (placement.Phase == PlacementPhase.Assigned)
            return CopyFate.Resume;

        // The disks of a stopped role may be changed by hand before it starts again.
        var isWanted = view.Roles.GetValueOrDefault(role).Value is { Desired: DesiredState.Online, Deleting: false };
        return isWanted && !ClusterStop.Covers(view, role) ? CopyFate.Keep : CopyFate.Discard;
    }

    internal static (Placement Next, Because Because) Failure(Placement placement, string error)
    {
        var failed = placement.Migration! with { Stage = MigrationStage.Failed, Error = error.TrimEnd('.') };
        var sentence =
            $"The live migration of {placement.Role} to {failed.Target} failed: {failed.Error}. "
            + $"It stays on {placement.Owner}.";
        return (placement with { Migration = failed }, Because.Of(FailureRule, sentence));
    }

    private static bool Holds(Placement placement, Epoch epoch) => !placement.IsFree && placement.Epoch == epoch;
}
