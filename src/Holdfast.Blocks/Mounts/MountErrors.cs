using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;

namespace Holdfast.Blocks.Mounts;

/// <summary>Gives the failures of mounts their error codes.</summary>
public static class MountErrors
{
    public static HoldfastException From(FuseMountException error) =>
        new(ErrorKind.Unavailable, "mount.failed", error.Message, error.Hint, error);

    public static HoldfastException InUse(FuseMountException busy) =>
        new(ErrorKind.Conflict, "recovery.in-use", $"The recovery keeps running. {busy.Message}", busy.Hint, busy);

    /// <summary>Reports why a request failed with EIO. The codes are those of <see cref="PinnedBlobSource"/>.</summary>
    internal static void Report(ProblemLog problems, Exception error) =>
        problems.Report(
            error switch
            {
                HoldfastException { Kind: ErrorKind.Conflict or ErrorKind.NotFound } known => new HoldfastException(
                    known.Kind,
                    "recovery.data-damaged",
                    known.Message,
                    known.Hint
                ),
                HoldfastException known => new HoldfastException(
                    known.Kind,
                    "recovery.vault-unavailable",
                    known.Message,
                    known.Hint
                ),
                _ => new HoldfastException(
                    ErrorKind.Unavailable,
                    "mount.request-failed",
                    $"A request to the mount failed: {error.Message}"
                ),
            }
        );
}
