using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Databases;

/// <summary>How far a vault's log leads from a database's newest base backup. Pure.</summary>
/// <param name="LastLog">The newest log snapshot under the database's name.</param>
/// <param name="Gap">Why the base backup does not lead to the end of its log; null if it does.</param>
public sealed record LogHead(DatabaseSnapshot Base, DatabaseSnapshot? LastLog, string? Gap)
{
    /// <summary>Gets whether that log is of the same data as the base backup, and can all be replayed.</summary>
    public bool IsReached => Gap is null && LastLog?.Facts.Id == Base.Facts.Id;

    public DateTimeOffset BaseEnd => EndOf(Base);

    /// <summary>Gets a time that a recovery is sure to reach.</summary>
    public DateTimeOffset RestorableUntil =>
        IsReached && (LastLog!.DataTime ?? LastLog.Snapshot.Time) is var end && end > BaseEnd ? end : BaseEnd;

    /// <param name="named">The snapshots under one name, the oldest first.</param>
    /// <returns>Null without a complete base backup.</returns>
    public static LogHead? Of(IEnumerable<DatabaseSnapshot> named)
    {
        var usable = named.Where(entry => !SnapshotSelector.LacksData(entry.Snapshot)).ToList();
        if (usable.FindLast(entry => entry.IsBase) is not { } newest)
            return null;
        var chain = usable.FindAll(one => (one.Facts.Engine, one.Facts.Id) == (newest.Facts.Engine, newest.Facts.Id));
        return new(newest, usable.FindLast(entry => !entry.IsBase), newest.LogRules?.FindOpenGap(chain));
    }

    private static DateTimeOffset EndOf(DatabaseSnapshot backup) =>
        backup.DataTime is { } stop && stop > backup.Snapshot.Time ? stop : backup.Snapshot.Time;
}
