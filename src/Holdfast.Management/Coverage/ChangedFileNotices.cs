using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Names the files that kept changing while an item's newest restore point was read. Pure.</summary>
internal static class ChangedFileNotices
{
    public static IEnumerable<string> Of(IEnumerable<CoverageItem> items, IEnumerable<SnapshotSeries> all)
    {
        var names = items
            .Where(item => item.Copies.Count > 0)
            .ToLookup(item => item.Copies[0].Snapshot, item => item.Id);
        return from series in all
            let changed = series.Content.Facts.ChangedFiles
            where changed is not null
            from snapshot in series.Snapshots
            where names.Contains(snapshot.Id)
            select ChangedFilesText.Notice(
                ControlCharacters.EscapeLine(string.Join(" and ", names[snapshot.Id])),
                changed
            );
    }
}
