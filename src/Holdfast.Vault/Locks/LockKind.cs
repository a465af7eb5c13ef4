namespace Holdfast.Vault.Locks;

/// <summary>What a lock is for. restic and earlier releases see only whether it is exclusive.</summary>
internal enum LockKind
{
    /// <summary>Reads or adds data.</summary>
    Shared,

    /// <summary>Excludes everybody for an unknown time.</summary>
    Exclusive,

    /// <summary>Shared, and held for the whole of a prune. It excludes repairs and other prunes.</summary>
    Prune,

    /// <summary>Exclusive for seconds, so others wait for it. It changes snapshots, or commits a prune.</summary>
    Brief,

    /// <summary>Asks new jobs to wait, so that its owner gets a brief lock. Safety does not depend on it.</summary>
    Waiting,
}
