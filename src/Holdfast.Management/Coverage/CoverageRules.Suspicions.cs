using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Points;

namespace Holdfast.Management.Coverage;

// The suspect changes that nobody has accepted.
internal sealed partial class CoverageRules
{
    /// <summary>An acceptance reaches a copy by itself, so only the vaults of the item's backup jobs count.</summary>
    private static IEnumerable<(Source Source, SeriesSnapshot Newest, Suspicion Suspicion)> OpenSuspicions(
        List<Source> sources,
        List<VaultJobFacts> jobs
    ) =>
        from job in sources.Exists(source => source.Series.Content.Facts.Suspicion is not null) ? jobs : []
        let newest = sources
            .Where(source =>
                source.Series.Content.Host == job.Options.SnapshotHost()
                && VaultState.Normalize(source.Vault.Location) == job.Vault
            )
            .SelectMany(source => source.Series.Snapshots, (source, snapshot) => (source, snapshot))
            .Where(one => !one.snapshot.IsInTrash)
            .OrderByDescending(one => (one.snapshot.Time, one.source.Series.Content.Facts.Suspicion is null))
            .FirstOrDefault()
        let suspicion = newest.source?.Series.Content.Facts.Suspicion
        where suspicion is not null
        select (newest.source, newest.snapshot, suspicion);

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
}
