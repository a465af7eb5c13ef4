using static System.FormattableString;

namespace Holdfast.Sync.Endpoints;

/// <summary>The errors that concern a whole endpoint.</summary>
internal static class EndpointErrors
{
    public static HoldfastException Busy(string root) =>
        new(
            ErrorKind.Conflict,
            "sync.busy",
            $"Another process is running this sync in {root}.",
            "Wait until it has finished, or stop it."
        );

    public static HoldfastException NewerFormat(string what, long format, int supported) =>
        new(
            ErrorKind.Conflict,
            "sync.newer-format",
            Invariant($"{what} has format {format}, but this version of Holdfast reads only format {supported}."),
            "Upgrade Holdfast on this machine."
        );

    public static HoldfastException IndexFailed(string root, string cause, Exception? inner = null) =>
        new(
            ErrorKind.Unavailable,
            "sync.index-failed",
            $"The sync index of {root} cannot be used: {cause}.",
            "Check the disk, and that the sync's account owns the .holdfast directory there. Then retry.",
            inner
        );

    public static HoldfastException NoSpace(string root) =>
        new(
            ErrorKind.Unavailable,
            "sync.no-space",
            $"The file system of {root} has no space left for the sync index.",
            "Free some space and retry. Kept versions are in .holdfast/versions."
        );

    public static HoldfastException ReadOnly(string root) =>
        new(
            ErrorKind.Forbidden,
            "sync.read-only",
            $"This connection to {root} may not change files.",
            "Check the direction of the sync, and that it is not a dry run."
        );

    public static HoldfastException InvalidRetention(int days) =>
        new(
            ErrorKind.Invalid,
            "sync.invalid-retention",
            Invariant($"Versions cannot be kept for {days} days."),
            Invariant($"Use 0 to {EndpointOptions.MaxKeepVersionsDays} days.")
        );
}
