using System.Collections.Frozen;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;

namespace Holdfast.Workers.Jobs;

/// <summary>Counts what retention would remove. The caller of the helper adds the vault's name. Pure.</summary>
internal static class RetentionReports
{
    public static PruneJob JobOf(WorkerAssignment context) =>
        PruneJob.Kind.Read(new JobOptionsReader(context.Job, context.Properties));

    /// <summary>Reports one run of a prune job.</summary>
    public static RetentionReport OfRun(VaultRetention vault, ForgetPlan plan, PruneJob job)
    {
        var judged = plan.Groups.SelectMany(group => group.Decisions).ToDictionary(one => one.Snapshot.Id);
        var points = vault.Points.Where(point => judged.ContainsKey(point.Id)).ToLookup(point => judged[point.Id].Keep);
        return Report(points[false], points[true], alreadyDue: 0, unmanaged: [], PruneSettings.DelayOf(job));
    }

    /// <summary>Compares what all prune jobs remove with a change of policies, and without it.</summary>
    public static RetentionReport OfChange(VaultRetention vault, RetentionQuery query)
    {
        var changed = vault.Claims.Where(claim => query.Policies?.Contains(claim.Policy) == true).ToList();
        var claims = (query.Claims ?? []).Select(WithFailedTests).ToList();
        var before = vault.PlannerFor(vault.Claims);
        List<RetentionClaim> next = [.. vault.Claims.Except(changed), .. claims];
        var after = vault.PlannerFor(next);
        var (due, expired) =
            changed.Count + claims.Count > 0
                ? (vault.FindExpired(vault.Claims), vault.FindExpired(next))
                : (FrozenSet<string>.Empty, FrozenSet<string>.Empty);

        var expiring = vault.Points.Where(point => expired.Contains(point.Id) && !due.Contains(point.Id)).ToList();
        var own = claims.SelectMany(after.PointsOf).DistinctBy(point => point.Id).ToList();
        return Report(
            expiring,
            kept: own.Where(point => !expired.Contains(point.Id)),
            alreadyDue: own.Count(point => expired.Contains(point.Id) && due.Contains(point.Id)),
            [.. after.FindUnmanaged().Select(one => Describe(vault, one, one.Points.Any(before.IsManaged)))],
            ShortestDelay(after, next, expiring) ?? claims.Min(claim => claim.Delay)
        );

        RetentionClaim WithFailedTests(RetentionClaim claim) =>
            claim with
            {
                FailedTests = changed.Find(old => old.PruneJob == claim.PruneJob)?.FailedTests ?? [],
            };
    }

    /// <summary>Compares what all prune jobs remove with the acceptance of a suspect change, and without it.</summary>
    public static RetentionReport OfAcceptance(VaultRetention before, VaultRetention after, string host)
    {
        var (due, expired) = (before.FindExpired(before.Claims), after.FindExpired(after.Claims));
        var expiring = after.Points.Where(point => expired.Contains(point.Id) && !due.Contains(point.Id)).ToList();
        return Report(
            expiring,
            kept: after.Points.Where(point => point.Host == host && !expired.Contains(point.Id)),
            alreadyDue: 0,
            unmanaged: [],
            ShortestDelay(after.PlannerFor(after.Claims), after.Claims, expiring)
        );
    }

    private static TimeSpan? ShortestDelay(
        RetentionPlanner planner,
        IEnumerable<RetentionClaim> claims,
        List<RestorePoint> expiring
    )
    {
        var hosts = expiring.Select(point => point.Host).ToHashSet();
        return claims
            .Where(claim => claim.IsActive && planner.PointsOf(claim).Any(point => hosts.Contains(point.Host)))
            .Min(claim => claim.Delay);
    }

    private static RetentionReport Report(
        IEnumerable<RestorePoint> expiring,
        IEnumerable<RestorePoint> kept,
        int alreadyDue,
        IReadOnlyList<UnmanagedHistory> unmanaged,
        TimeSpan? delay
    )
    {
        var points = expiring.Where(point => point.Type != PointType.Log).OrderByDescending(one => one.Time).ToList();
        return new(
            Vault: "",
            points.Count,
            alreadyDue,
            expiring.Count(point => point.Type == PointType.Log),
            kept.Where(point => point.Type != PointType.Log).Min(point => (DateTimeOffset?)point.Time),
            [.. points.Take(RetentionReport.MaxListed).Select(one => new ExpiringSnapshot(one.Id, one.Time, one.Host))],
            unmanaged
        )
        {
            UndoSeconds = delay?.TotalSeconds,
        };
    }

    private static UnmanagedHistory Describe(VaultRetention vault, History history, bool wasManaged)
    {
        var (points, newest) = (history.Points, history.Points[0]);
        var kind = newest switch
        {
            { IsSafetyCopy: true } => UnmanagedHistory.SafetyCopy,
            { Type: PointType.Log } => UnmanagedHistory.Log,
            { Type: PointType.BaseBackup } => UnmanagedHistory.Database,
            _ => UnmanagedHistory.Files,
        };
        var bytes = points.Sum(point => vault[point].Summary?.DataAddedPacked ?? vault[point].Facts.DeltaBytes ?? 0);
        return new(history.Id, "", kind, newest.Host, newest.Paths, points.Count, points[^1].Time, newest.Time, bytes)
        {
            Node = vault[newest].Facts.Node,
            Item = newest
                .Tags.FirstOrDefault(tag => tag.StartsWith(PolicyJobKeys.ItemTag, StringComparison.Ordinal))
                ?[PolicyJobKeys.ItemTag.Length..],
            Owner = newest.Owner,
            FromJob = newest.IsFromJob,
            Held = points.Count(point => KeepPlanner.HoldsOn(point).Any()),
            WasManaged = wasManaged,
        };
    }
}
