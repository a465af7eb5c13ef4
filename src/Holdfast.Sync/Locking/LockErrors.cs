namespace Holdfast.Sync.Locking;

public static class LockErrors
{
    public static HoldfastException NotEnabled() =>
        new(
            ErrorKind.Conflict,
            "sync.locking-not-enabled",
            "File locking is not running at this endpoint.",
            "See the endpoint's log for the cause."
        );

    public static HoldfastException Unavailable(string root, string cause) =>
        new(
            ErrorKind.Unavailable,
            "sync.locking-unavailable",
            $"Files in {root} cannot be locked: {cause}.",
            "Locking needs root, a local file system and a kernel with fanotify permission events. Or turn it off."
        );

    internal static HoldfastException Interrupted(string endpoint) =>
        new(
            ErrorKind.Unavailable,
            "sync.locking-interrupted",
            $"The lock connection to endpoint '{endpoint}' has ended.",
            "The session reconnects by itself."
        );
}
