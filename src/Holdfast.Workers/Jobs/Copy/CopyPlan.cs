using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Model.Presence;
using Holdfast.Model.Retention;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>What one run of a policy's copy job does (ADR 165). Pure.</summary>
/// <param name="Wanted">The source's snapshots to copy.</param>
/// <param name="Present">The item's snapshots that the target has.</param>
/// <param name="AfterGaps">The source's snapshots whose predecessors expired before they were copied.</param>
internal sealed record CopyPlan(List<Snapshot> Wanted, List<Snapshot> Present, List<Snapshot> AfterGaps)
{
    /// <summary>Chooses what the target's retention would keep, so that nothing is fetched only to expire.</summary>
    /// <param name="source">All snapshots of the source, the oldest first.</param>
    /// <param name="target">The same of the target.</param>
    /// <param name="withheld">What the target had, and must not get again.</param>
    public static CopyPlan Of(
        CopyJob job,
        WorkerAssignment context,
        IReadOnlyList<Snapshot> source,
        IReadOnlyList<Snapshot> target,
        DateTimeOffset now,
        TimeZoneInfo zone,
        PointSelection? withheld = null
    )
    {
        // A paused prune job would otherwise bring back what it has removed.
        var claims = (context.Claims ?? [])
            .Select(claim => IsOwn(claim) ? claim with { IsPaused = false } : claim)
            .ToList();
        var own = claims.Find(IsOwn)
            ?? throw new HoldfastException(
                ErrorKind.Unavailable,
                "copy.no-retention",
                $"Job {context.Job} cannot tell what its vault keeps.",
                "See 'holdfast policy status'."
            );

        var (offered, present) = (OfItem(source), OfItem(target));
        var copied = target.Select(snapshot => snapshot.LastingId).ToHashSet();
        var missing = offered.FindAll(snapshot => !copied.Contains(snapshot.LastingId));
        if (missing.Count == 0)
            return new([], present, []);
        var both = new VaultRetention([.. target.Concat(missing).OrderBy(one => one.Time)], context, now, zone);
        var expired = both.FindExpired(claims);

        // Only now, so that no older snapshot is fetched in the place of one that is withheld.
        var barred = (withheld?.Ids ?? []).ToHashSet();
        missing.RemoveAll(snapshot => barred.Contains(ExpectedPoint.IdOf(snapshot.LastingId)));

        var live = source.Where(snapshot => snapshot.DeleteAfter() is null);
        copied.UnionWith(live.SelectMany(snapshot => (string[])[snapshot.Id, snapshot.LastingId]));
        var newest = present.Max(snapshot => (DateTimeOffset?)snapshot.Time);
        var later = missing.FindAll(one => one.Time > newest);
        var afterGaps = later.FindAll(one => one.Parent is { } parent && !copied.Contains($"{parent}"));

        // A full base backup names no parent.
        if (afterGaps.Count == 0 && context.NewBaseBackups is { } bases && !copied.IsSupersetOf(bases))
            afterGaps.AddRange(later.Where(one => bases.Contains(one.LastingId)).TakeLast(1));
        return new(missing.FindAll(snapshot => !expired.Contains(snapshot.Id)), present, afterGaps);

        bool IsOwn(RetentionClaim claim) =>
            claim.Policy == PolicyJobKeys.PolicyIdOf(context.Properties)
            && claim.Host == job.Host
            && (claim.PruneJob is null || claim.PruneJob == context.Job + PolicyJobKeys.PruneSuffix);

        List<Snapshot> OfItem(IReadOnlyList<Snapshot> all)
        {
            var vault = new VaultRetention(all, context, now, zone);
            var counted = vault.PlannerFor(claims).PointsOf(own).Select(point => point.Id).ToHashSet();
            return
            [
                .. from point in vault.Points
                where
                    counted.Contains(point.Id) || (own.HasLogs && point.Type == PointType.Log && point.Host == job.Host)
                select vault[point],
            ];
        }
    }

    /// <summary>Returns the target's snapshots that have vanished from the source.</summary>
    public List<Snapshot> ToCopyBack(PointSelection vanished, IEnumerable<Snapshot> source)
    {
        var (ids, present) = (vanished.Ids.ToHashSet(), source.Select(snapshot => snapshot.LastingId).ToHashSet());
        return Present.FindAll(snapshot =>
            !present.Contains(snapshot.LastingId)
            && (ids.Contains(ExpectedPoint.IdOf(snapshot.LastingId)) || IsLostLog(snapshot))
        );

        // The target may have merged the last of the lost log with later log.
        bool IsLostLog(Snapshot snapshot) =>
            snapshot.Time > vanished.LogFrom
            && DatabaseFacts.Of(snapshot) is { Type: DatabaseBackupType.Log } facts
            && (MergedLogs.SinceOf(new(snapshot, facts)) ?? snapshot.Time) <= vanished.LogUntil;
    }

    /// <summary>Returns the value of <see cref="CopyJob.LastLogFigure"/> once the plan is carried out.</summary>
    /// <param name="target">All of its snapshots, because a comparison begins at anyone's newest base backup.</param>
    public long LastLog(CopyJob job, IEnumerable<Snapshot> target)
    {
        var named = target.Where(one => one.Hostname == job.Host).Concat(Wanted).OrderBy(one => one.Time);
        return LogHead.Of(DatabaseCatalog.Of(named)) is { IsReached: true } head
            ? head.LastLog!.Snapshot.Time.ToUnixTimeMilliseconds()
            : 0;
    }

    /// <summary>Returns the time of the newest data that the target has once the plan is carried out.</summary>
    /// <param name="logSaved">Up to when the source had every commit. An idle database saves no log snapshots.</param>
    public DateTimeOffset? SecuredUntil(DateTimeOffset? logSaved)
    {
        var all = Present
            .Concat(Wanted)
            .Where(one => !SnapshotSelector.LacksData(one))
            .OrderBy(one => one.Time)
            .ToList();
        if (DatabaseCatalog.Of(all) is not [_, ..] databases)
            return all.Max(snapshot => (DateTimeOffset?)snapshot.Time);
        if (LogHead.Of(databases) is not { } head)
            return null;
        var isCurrent = head.IsReached || (head.Gap is null && !databases[^1].Equals(head.LastLog));
        return isCurrent && logSaved > head.RestorableUntil ? logSaved : head.RestorableUntil;
    }
}
