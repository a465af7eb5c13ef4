namespace Holdfast.Sync.Model;

/// <summary>Which changes travel. Under a one-way rule, the first endpoint is the source of all the others.</summary>
public enum SyncRule
{
    /// <summary>One-way: creates and overwrites, but never deletes.</summary>
    Copy = 0,

    /// <summary>One-way: also deletes what the source does not have.</summary>
    Mirror = 1,

    /// <summary>Like <see cref="Copy"/>, but skips a file whose mtime is later at the destination.</summary>
    NewerOnly = 2,

    /// <summary>Changes travel between all endpoints, two or more. A conflict keeps both versions.</summary>
    MultiWay = 3,
}
