namespace Holdfast.Sync.Reconciling;

/// <summary>Why the brake holds a plan.</summary>
public enum HoldReason
{
    MassDeletion,

    MassOverwrite,

    /// <summary>The endpoint that the deletions come from has no files left.</summary>
    EmptySource,

    /// <summary>An endpoint is not the tree that was synced before. Its disk may be unmounted.</summary>
    ReplacedRoot,

    /// <summary>Files return to earlier versions, as after a restore at one endpoint.</summary>
    Rollback,

    /// <summary>Owners or a top folder would change, because the sync now goes by other rules.</summary>
    AccessChange,
}
