using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Points;

namespace Holdfast.Management.Coverage;

// The suspect changes and dropouts that nobody has accepted.
internal sealed partial class CoverageRules
{
    /// <summary>An acceptance reaches a copy by itself, so only the vaults of the item's backup jobs count.</summary>
    private static IEnumerable<(Source Source, SeriesSnapshot Newest, Suspicion Suspicion)> OpenSuspicions(
        List<Source> sources,
        List<VaultJobFacts> jobs
    ) =>
        from job in sources.Exists(source => source.Series.Content.Facts.Suspicion is not null) ? jobs : []
        let newest = HistoryOf(job, sources)
            .OrderByDescending(one => (one.Snapshot.Time, one.Source.Series.Content.Facts.Suspicion is null))
            .FirstOrDefault()
        let suspicion = newest.Source?.Series.Content.Facts.Suspicion
        where suspicion is not null
        select (newest.Source, newest.Snapshot, suspicion);

    private static bool IsAt(SeriesSnapshot snapshot, DateTimeOffset time) =>
        (snapshot.Time - time).Duration() < TimeSpan.FromMilliseconds(1);

    private static IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> SuspectChanges(
        List<Source> sources,
        List<VaultJobFacts> jobs
    ) =>
        from open in OpenSuspicions(sources, jobs)
        let vault = open.Source.Vault
        let suspicion = open.Suspicion
        let good = sources
            .Where(source =>
                source.Series.Content.Host == open.Source.Series.Content.Host
                && VaultState.Normalize(source.Vault.Location) == VaultState.Normalize(vault.Location)
            )
            .SelectMany(source => source.Series.Snapshots)
            .Where(one => !one.IsInTrash && IsAt(one, suspicion.Since))
            .Select(one => one.Id[..8])
            .FirstOrDefault()
        let fate = good is null
            ? "This vault does not have that snapshot."
            : $"Retention keeps that snapshot{(good == suspicion.LastGood ? "" : $", which is {good} there,")} "
                + "until you accept the change."
        select (
            CoverageGap.SuspectChange,
            ControlCharacters.EscapeLine(
                $"In vault {vault.Name}, {suspicion}. {fate} " + "Check the files first, and restore them if necessary."
            ),
            ClosingCommands.AcceptChange(vault, open.Newest.Id)
        );

    private static IEnumerable<(string Kind, string Reason, ClosingCommands.Remedy Remedy)> Dropouts(
        List<Source> sources,
        List<VaultJobFacts> jobs
    ) =>
        from job in sources.Exists(source => source.Series.Content.Facts.Dropouts is not null) ? jobs : []
        let history = HistoryOf(job, sources)
            .OrderByDescending(one => one.Snapshot.Time)
            .ThenBy(one => one.Source.Series.Content.Facts.Dropouts?.Count)
            .ToList()
        from newest in history.Take(1)
        let dropouts = newest.Source.Series.Content.Facts.Dropouts
        where dropouts is not null
        let last = history.Find(one => IsAt(one.Snapshot, dropouts[0].Since)).Snapshot ?? newest.Snapshot
        select (
            CoverageGap.DataDropped,
            ControlCharacters.EscapeLine(
                $"In vault {newest.Source.Vault.Name}, {Dropout.Describe(dropouts)}. Retention keeps that snapshot "
                    + "until the data is saved again, or you exclude the path or accept the change."
            ),
            ClosingCommands.AcceptChange(newest.Source.Vault, last.Id)
        );

    private static IEnumerable<(Source Source, SeriesSnapshot Snapshot)> HistoryOf(
        VaultJobFacts job,
        List<Source> sources
    ) =>
        from source in sources
        where source.Series.Content.Host == job.Options.SnapshotHost()
        where VaultState.Normalize(source.Vault.Location) == job.Vault
        from snapshot in source.Series.Snapshots
        where !snapshot.IsInTrash
        select (source, snapshot);
}
