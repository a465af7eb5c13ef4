namespace Holdfast.Contracts.Syncs;

/// <param name="Id">The ID of the held change that the user has seen.</param>
public sealed record SyncDecisionRequest(string Id);

/// <param name="Path">The file, as the list of locks shows it.</param>
public sealed record SyncUnlockRequest(string Path);

/// <summary>Restores files to their state at a time. Without one, it restores each file's newest version.</summary>
/// <param name="Path">A file or directory, relative to the endpoint. It or <paramref name="Since"/> is needed.</param>
/// <param name="Since">Undoes what the sync has overwritten or deleted since this time.</param>
public sealed record SyncUndoRequest(
    string Endpoint,
    string? Path = null,
    DateTimeOffset? Since = null,
    bool DryRun = false
);
