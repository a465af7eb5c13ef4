using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>Chooses the log snapshots that are merged, and describes the result. Pure.</summary>
internal static class LogMergePlanner
{
    // Fixed periods, so that a vault and its copy merge alike. A month has 240.
    private static readonly TimeSpan Period = TimeSpan.FromHours(3);

    // A run's next attempt may still look for its snapshot.
    private static readonly TimeSpan MinimumAge = TimeSpan.FromHours(1);

    /// <param name="snapshots">All snapshots with their pins, oldest first.</param>
    public static List<List<DatabaseSnapshot>> Plan(IEnumerable<Snapshot> snapshots, DateTimeOffset now) =>
        [
            .. DatabaseCatalog
                .Of(snapshots)
                .Where(entry => now - entry.Snapshot.Time >= MinimumAge)
                .GroupBy(entry => (entry.Facts.Engine, entry.Facts.Name))
                .SelectMany(entries => entries.First().LogRules?.Split(entries, GroupOf) ?? [])
                .Where(run => run.Count > 1),
        ];

    /// <summary>The merged snapshot. It has the time of its last part, when all of its log had arrived.</summary>
    public static Snapshot Describe(List<DatabaseSnapshot> parts, DateTimeOffset since, BlobId root, Tree files)
    {
        var (snapshot, database) = parts[0].LogRules!.Combine(parts);
        database = database with { Details = [.. database.Details, new(MergedPart.SinceFact, FactTime.Format(since))] };
        var summaries = parts.Select(part => part.Snapshot.Summary).OfType<SnapshotSummary>().ToList();
        var summary = new SnapshotSummary
        {
            BackupStart = snapshot.Began,
            BackupEnd = snapshot.Summary?.BackupEnd ?? snapshot.Time,
            FilesNew = files.Nodes.Count,
            DataBlobs = summaries.Sum(part => part.DataBlobs),
            DataAdded = summaries.Sum(part => part.DataAdded),
            DataAddedPacked = summaries.Sum(part => part.DataAddedPacked),
            TotalFilesProcessed = files.Nodes.Count,
            TotalBytesProcessed = files.Nodes.Sum(node => (long)node.Size),
        };
        var facts = snapshot.Facts with
        {
            DeltaBytes = summary.DataAdded,
            UsedBytes = summary.TotalBytesProcessed,
            Unknown = database.Format(),
        };
        return snapshot with { Id = "", Original = null, Tree = root, Summary = summary, Facts = facts };
    }

    /// <summary>The tags that a part has in common with its merged snapshot.</summary>
    public static IEnumerable<string> SharedTagsOf(Snapshot part) =>
        part.Tags.Where(tag => !tag.StartsWith(ReservedTags.Run, StringComparison.Ordinal));

    /// <summary>Everything by which a filter or a keep rule could tell two parts apart.</summary>
    private static string GroupOf(DatabaseSnapshot entry)
    {
        var snapshot = entry.Snapshot;
        var hasUnknownFacts = snapshot.Facts.Unknown.Count != entry.Facts.Format().Count;
        if (snapshot.IsHeld() || snapshot.Pin is not null || snapshot.HasTag(ReservedTags.Repaired) || hasUnknownFacts)
            return snapshot.Id;
        var facts = snapshot.Facts with { DeltaBytes = null, UsedBytes = null, Unknown = [] };
        return $"{snapshot.Time.UtcTicks / Period.Ticks} {snapshot.Hostname}\n"
            + string.Join('\n', SharedTagsOf(snapshot).Concat(facts.Format()));
    }
}
