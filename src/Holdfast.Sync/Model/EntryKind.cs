namespace Holdfast.Sync.Model;

/// <summary>What an endpoint has at a path. The numbers are stored and transmitted.</summary>
public enum EntryKind
{
    /// <summary>Nothing: a tombstone, or a path that never existed (empty version, sequence 0).</summary>
    Deleted = 0,

    File = 1,

    Directory = 2,

    Symlink = 3,

    /// <summary>
    /// Deliberately not synced, whether or not it exists: it or an ancestor matches a filter. Sockets, FIFOs and
    /// devices are excluded too; they have a <see cref="SyncEntry.Problem"/>, which is reported once.
    /// </summary>
    Excluded = 4,

    /// <summary>It or an ancestor is unreadable or unmounted. The session reports a failure and retries.</summary>
    Unknown = 5,
}
