using System.Globalization;
using Holdfast.Contracts.Formatting;
using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Syncs;

/// <summary>The lines of <c>--stats</c>, with the labels that scripts look for in rsync's output.</summary>
internal static class RsyncStatistics
{
    public static bool IsTransfer(SyncAction action) =>
        action.EntryKind == EntryKind.File
        && action.Kind is SyncActionKind.Create or SyncActionKind.Update or SyncActionKind.Rename;

    /// <param name="files">The number of regular files that were created, overwritten or renamed.</param>
    public static List<string> Format(SyncTotals totals, long files, long sentBytes, bool isHumanReadable)
    {
        // To rsync, a rename is a new file and a deletion.
        return
        [
            $"Number of created files: {Number(totals.Created + totals.Renamed)}",
            $"Number of deleted files: {Number(totals.Deleted + totals.Renamed)}",
            $"Number of regular files transferred: {Number(files)}",
            $"Total transferred file size: {Size(totals.FileBytes, " bytes")}",
            $"Total bytes sent: {Size(sentBytes, "")}",
        ];

        string Size(long bytes, string unit) => isHumanReadable ? SizeText.Format(bytes) : Number(bytes) + unit;

        static string Number(long number) => number.ToString("N0", CultureInfo.InvariantCulture);
    }
}
