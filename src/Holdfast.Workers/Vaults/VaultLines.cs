using System.Text.Json;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>Converts the results of the vault engine to the records that commands print and helpers return.</summary>
internal static class VaultLines
{
    public static SnapshotLine ToLine(this Snapshot snapshot) =>
        new(
            snapshot.Id,
            snapshot.ShortId,
            snapshot.Time,
            snapshot.Hostname,
            snapshot.Username,
            snapshot.Paths,
            [.. snapshot.Tags.Where(tag => !ReservedTags.IsReserved(tag))],
            snapshot.Tree.ToString(),
            snapshot.Parent?.ToString(),
            snapshot.Original?.ToString(),
            snapshot.ProgramVersion,
            snapshot.Summary is { } summary
                ? JsonSerializer.SerializeToElement(summary, KeepingJson.Default.SnapshotSummary)
                : null,
            snapshot.Facts.Type == SnapshotType.Unknown ? null
                : snapshot.Facts.Type == SnapshotType.Full ? "full"
                : "incremental",
            snapshot.Facts.DeltaBytes,
            snapshot.Facts.UsedBytes,
            snapshot.Facts.Node,
            snapshot.Facts.Volumes,
            snapshot.Facts.SharedVolumes,
            snapshot.IsHeld(),
            snapshot.DeleteAfter(),
            snapshot.Facts.IsIncomplete,
            snapshot.Facts.MissedSources,
            snapshot.Facts.IsMachine ? true : null,
            snapshot.Facts.IsMachine ? snapshot.Facts.LiveVolumes : null
        )
        {
            Consistency = snapshot.Facts.Consistency.ToName(),
            Cluster = snapshot.Facts.Cluster,
            Owner = snapshot.Facts.Owner,
            Source = snapshot.Facts.Source,
            Suspicion = snapshot.Facts.Suspicion,
            Dropouts = snapshot.Facts.Dropouts is [_, ..] dropouts ? dropouts : null,
            RecoveryKey = snapshot.Facts.RecoveryKey,
            SafetyCopy = snapshot.Facts.IsSafetyCopy ? true : null,
            Repaired = snapshot.HasTag(ReservedTags.Repaired) ? true : null,
            DatabaseBackup = DatabaseFacts.Of(snapshot) is { } database ? DatabaseFacts.TypeText(database.Type) : null,
            DatabaseId = DatabaseFacts.Of(snapshot)?.Id,
            ChangedFiles = snapshot.Facts.ChangedFiles is [_, ..] changed ? changed : null,
            PathConsistency = PathConsistencies.Of(snapshot),
            Devices = snapshot.Facts.Devices is [_, ..] devices
                ? devices.DistinctBy(one => one.Volume).ToDictionary()
                : null,
            FileSystems = snapshot.Facts.FileSystems is [_, ..] fileSystems
                ? fileSystems.DistinctBy(one => one.Volume).ToDictionary()
                : null,
            Excludes = snapshot.Excludes.Union(snapshot.Facts.Coverage?.Excludes ?? []).ToList() is { Count: > 0 } all
                ? all
                : null,
            ExcludesIgnoringCase = snapshot.Facts.Coverage?.ExcludesIgnoringCase is [_, ..] patterns ? patterns : null,
            SkippedPaths = snapshot.Facts.Coverage
                is { Skipped: [_, ..] skipped }
                    and ({ Markers.Count: > 0 } or { LargerThan: not null })
                ? skipped
                : null,
        };

    public static NodeLine ToLine(this FoundNode found, Snapshot? snapshot = null) =>
        new(
            ByteText.ToPrintable(found.Path),
            found.Node.Type.ToString().ToLowerInvariant(),
            (long)found.Node.Size,
            NodeMode.ToLinux(found.Node.Mode),
            found.Node.Uid,
            found.Node.Gid,
            found.Node.ModifiedAt.ToDateTimeOffset(),
            found.Node.LinkTarget.Length == 0 ? null : ByteText.ToPrintable(found.Node.LinkTarget),
            snapshot?.Id,
            snapshot?.Facts.Consistency.ToName(),
            found.Node.IsUnreadable ? found.Node.Error : null,
            snapshot?.Time
        );

    public static DifferenceLine ToLine(this Difference difference) =>
        new(difference.Kind.ToString().ToLowerInvariant(), ByteText.ToPrintable(difference.Path));

    public static ForgetLine ToLine(
        this ForgetPlan plan,
        bool dryRun,
        PruneStatistics? pruned,
        IReadOnlyList<string> warnings
    ) =>
        new(
            dryRun,
            [
                .. plan.Groups.Select(group => new ForgetGroupLine(
                    group.Key.ToString(),
                    [
                        .. group
                            .Decisions.Where(decision => decision.Keep)
                            .Select(decision => new KeptLine(decision.Snapshot.ToLine(), decision.Reasons)),
                    ],
                    [
                        .. group
                            .Decisions.Where(decision => !decision.Keep)
                            .Select(decision => decision.Snapshot.ToLine()),
                    ]
                )),
            ],
            [.. plan.Forget.Select(snapshot => snapshot.Id), .. plan.Damaged.Select(file => file.Name)],
            [.. plan.Purge.Select(snapshot => snapshot.Id)],
            plan.DeleteAfter,
            pruned is null ? null : ToJson(pruned),
            warnings
        );

    public static PruneLine ToLine(this PruneStatistics statistics, bool dryRun) =>
        new(dryRun, ToJson(statistics), statistics.Freed, statistics.UnusedAfter, statistics.RetainedBytes);

    public static SeedLine ToLine(this SeedPlan plan) =>
        new(
            plan.Gaps.Count == 0,
            [.. plan.Snapshots.Select(snapshot => snapshot.Id)],
            [.. plan.Bases.Select(snapshot => snapshot.Id)],
            [.. plan.Gaps.Select(gap => gap.ToString())]
        );

    public static RunIssueLine ToLine(this FileIssue issue) =>
        new("error", ByteText.ToPrintable(issue.Path), issue.Kind.ToString(), issue.Message);

    private static JsonElement ToJson(PruneStatistics statistics) =>
        JsonSerializer.SerializeToElement(statistics, KeepingJson.Default.PruneStatistics);
}
