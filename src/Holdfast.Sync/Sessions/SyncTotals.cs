namespace Holdfast.Sync.Sessions;

/// <summary>Counts of actions on files, directories and symlinks, over all endpoints.</summary>
public sealed record SyncTotals
{
    public long Created { get; init; }

    public long Updated { get; init; }

    public long MetadataChanged { get; init; }

    public long Renamed { get; init; }

    public long Deleted { get; init; }

    public long Conflicts { get; init; }

    public long Skipped { get; init; }

    /// <summary>Gets the total length of the created, updated, renamed and conflicting files.</summary>
    public long FileBytes { get; init; }

    /// <summary>Gets the number of actions that change something.</summary>
    public long Changes => Created + Updated + MetadataChanged + Renamed + Deleted + Conflicts;

    internal SyncTotals Add(SyncAction action) =>
        action.Kind switch
        {
            SyncActionKind.Create => this with { Created = Created + 1, FileBytes = FileBytes + action.Size },
            SyncActionKind.Update => this with { Updated = Updated + 1, FileBytes = FileBytes + action.Size },
            SyncActionKind.Rename => this with { Renamed = Renamed + 1, FileBytes = FileBytes + action.Size },
            SyncActionKind.Conflict => this with { Conflicts = Conflicts + 1, FileBytes = FileBytes + action.Size },
            SyncActionKind.Metadata => this with { MetadataChanged = MetadataChanged + 1 },
            SyncActionKind.Delete => this with { Deleted = Deleted + 1 },
            _ => this with { Skipped = Skipped + 1 },
        };
}
