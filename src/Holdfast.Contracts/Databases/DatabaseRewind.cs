using Holdfast.Cluster.Replication;

namespace Holdfast.Contracts.Databases;

/// <summary>The last rewind of a replicated database.</summary>
/// <param name="FormerTimeline">The timeline that has the state from before the rewind.</param>
/// <param name="Message">What it is doing, or its outcome.</param>
public sealed record DatabaseRewind(string Id, RewindPhase Phase, int FormerTimeline, string Message)
{
    /// <inheritdoc cref="RewindRecord.ReachedPoint"/>
    public string? ReachedPoint { get; init; }

    public static DatabaseRewind Of(string name, RewindRecord rewind) =>
        new(
            rewind.Id,
            rewind.Phase,
            rewind.Timeline,
            rewind.Phase switch
            {
                RewindPhase.Requested => "Waiting for the primary.",
                RewindPhase.Restoring => $"Saving the WAL with job {rewind.Job}, then restoring from its vault.",
                RewindPhase.Switching => "Stopping the primary, to continue with the restored copy.",
                RewindPhase.Done => $"Database {name} was rewound{(rewind.ReachedPoint is { } at ? $" to {at}" : "")}, "
                    + "and its primary keeps the former data directory. "
                    + $"To undo it: holdfast database rewind {name} --timeline {rewind.Timeline}",
                _ => $"Database {name} was not rewound. {rewind.Error}",
            }
        )
        {
            ReachedPoint = rewind.ReachedPoint,
        };
}
