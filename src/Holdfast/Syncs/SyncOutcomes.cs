using Holdfast.Contracts.Formatting;
using Holdfast.Sync.Sessions;

namespace Holdfast.Cli.Syncs;

/// <summary>The errors with which sync commands end after they have listed the problems of single paths.</summary>
internal static class SyncOutcomes
{
    /// <summary>How to refuse a rollback outside a cluster, where no plan can be rejected.</summary>
    public static string KeepNewerFiles(SyncHold hold) =>
        $"To keep the newer files, copy them back: run 'holdfast sync run' from {hold.Destination} to {hold.Source} "
        + "without --two-way or --delete.";

    public static void RequireSynced(long failed, bool dryRun)
    {
        if (failed == 0)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "sync.incomplete",
            $"{Phrases.Count((int)failed, "path", "paths")} {(dryRun ? "would" : "could")} not be synced.",
            "Fix the problems listed above and run the sync again."
                + (dryRun ? " Nothing was changed." : " Everything else is synced.")
        );
    }

    /// <param name="hasHidden">Whether a problem hid kept versions that the selection may include.</param>
    public static void RequireRestored(long failed, bool hasHidden)
    {
        if (failed == 0 && !hasHidden)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "sync.undo-incomplete",
            failed > 0
                ? $"{Phrases.Count((int)failed, "file", "files")} could not be restored."
                : "Some kept versions are gone or cannot be read, so files may be missing above.",
            "See the problems listed above. Once one is fixed, restore its files by name."
        );
    }
}
