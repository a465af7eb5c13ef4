namespace Holdfast.Sync.Model;

/// <summary>The errors that sessions, endpoints and transports share.</summary>
public static class SyncErrors
{
    public const string StaleEpochCode = "sync.stale-epoch";
    public const string OverlapCode = "sync.overlapping-roots";

    public static HoldfastException InvalidPath(string path) =>
        new(
            ErrorKind.Invalid,
            "sync.invalid-path",
            $"'{path}' is not a valid path in a synced folder.",
            "Use a relative path of at most 4095 bytes without '.', '..' or '.holdfast' components."
        );

    public static HoldfastException InvalidData(string cause) =>
        new(
            ErrorKind.Invalid,
            "sync.invalid-data",
            $"The sync data is invalid: {cause}.",
            "Check that every endpoint runs a compatible version of Holdfast."
        );

    /// <summary>Ends a session for good: another one has taken over.</summary>
    public static HoldfastException StaleEpoch(string root, long epoch, long current) =>
        new(
            ErrorKind.Conflict,
            "sync.stale-epoch",
            $"{root} refused a session with epoch {epoch}, because one with epoch {current} has taken over.",
            "Check which node runs the sync now."
        );

    /// <summary>Ends a session for good.</summary>
    public static HoldfastException Overlap(string first, string second) =>
        new(
            ErrorKind.Invalid,
            "sync.overlapping-roots",
            $"{first} and {second} are the same directory, or one contains the other.",
            "Choose directories that do not overlap."
        );

    /// <summary>The root is missing, was unmounted, or is no longer the directory that was opened.</summary>
    public static HoldfastException RootUnavailable(string root, string cause) =>
        new(
            ErrorKind.Unavailable,
            "sync.root-unavailable",
            $"{root} is unavailable: {cause}.",
            "Check the path, and that its file system is mounted."
        );
}
