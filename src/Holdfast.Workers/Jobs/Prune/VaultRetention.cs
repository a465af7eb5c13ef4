using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Model.Retention;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Applies the protection model to a vault's snapshots, for prune jobs and their previews alike. Pure.
/// </summary>
internal sealed class VaultRetention
{
    private readonly IReadOnlyList<Snapshot> _all;
    private readonly WorkerAssignment _context;
    private readonly DateTimeOffset _now;
    private readonly TimeZoneInfo _zone;
    private readonly Dictionary<string, Snapshot> _byId;
    private readonly LogChains _chains;

    /// <param name="all">All snapshots of the vault, the oldest first.</param>
    public VaultRetention(IReadOnlyList<Snapshot> all, WorkerAssignment context, DateTimeOffset now, TimeZoneInfo zone)
    {
        (_all, _context, _now, _zone) = (all, context, now, zone);
        _byId = all.ToDictionary(snapshot => snapshot.Id);
        _chains = new(all);
        Own = new() { Owner = ClusterSelection.ForRemoval(context, all) };
        var own = all.Where(Own.Matches).ToList();
        var branch = new SnapshotSelector(now) { Forks = context.Forks.ToHistory() }.WithForksIn(own);
        Points = own.ConvertAll(one => _chains.Describe(one) with { IsAbandoned = branch.IsAbandoned(one) });
    }

    /// <summary>Gets the filter for the cluster's own snapshots outside the trash.</summary>
    public SnapshotFilter Own { get; }

    public IReadOnlyList<RestorePoint> Points { get; }

    /// <summary>Gets the cluster's own snapshots of databases, the oldest first.</summary>
    public IEnumerable<DatabaseSnapshot> Databases => _chains.Databases.Where(entry => Own.Matches(entry.Snapshot));

    public IReadOnlyList<RetentionClaim> Claims => _context.Claims ?? [];

    public Snapshot this[RestorePoint point] => _byId[point.Id];

    public RetentionPlanner PlannerFor(IReadOnlyList<RetentionClaim> claims) =>
        new(Points, claims, _chains, _now, _zone);

    /// <summary>Returns the IDs of what is gone once the prune jobs of these claims have settled.</summary>
    public IReadOnlySet<string> FindExpired(IReadOnlyList<RetentionClaim> claims)
    {
        var expired = PlannerFor(claims).FindExpired();
        if (!Points.Any(point => point.Type == PointType.Log && expired.Contains(point.Id)))
            return expired;

        // Without its log, a base backup no longer leads into a recovery window, so the next run may remove it.
        var rest = new VaultRetention([.. _all.Where(one => !expired.Contains(one.Id))], _context, _now, _zone);
        return expired.Union(rest.FindExpired(claims)).ToHashSet();
    }

    /// <summary>Decides what a run of the context's prune job forgets.</summary>
    /// <exception cref="HoldfastException"><c>forget.removes-all</c>, or a code for a key that is invalid.</exception>
    public ForgetPlan Plan(PruneJob job)
    {
        var delay = PruneSettings.DelayOf(job);
        var dueUntil =
            job.EmptyTrash ? DateTimeOffset.MaxValue
            : _context.KeepsTrash ? DateTimeOffset.MinValue
            : _context.Run == JobRun.IdOf(_context.Due)
                ? UndoPeriod.DueAt(_now, delay, _context.FindZone() ?? TimeZoneInfo.Utc)
            : _now;
        var trash = _all.Where(snapshot => Own.Owner?.IsOfOtherCluster(snapshot) != true);
        return PlanByRules(job, delay) with { Purge = ForgetPlanner.Due(trash, dueUntil) };
    }

    /// <summary>Decides what the expiry of an unmanaged history forgets. It spares what is held or in use.</summary>
    /// <exception cref="HoldfastException"><c>history.not-found</c>, <c>history.needed</c>.</exception>
    public ForgetPlan PlanExpiry(string id, DateTimeOffset until, TimeSpan delay)
    {
        var history = PlannerFor(Claims).FindUnmanaged().FirstOrDefault(history => history.Id == id)
            ?? throw HistoryErrors.NotFound(id);
        var newest = history.Points[0];
        var bases = _all.Where(SnapshotFilter.All.Matches).Select(_chains.Describe);
        if (
            newest.Type == PointType.Log
            && bases.Any(one => one.Host == newest.Host && one.Type == PointType.BaseBackup)
        )
            throw HistoryErrors.Needed(id, newest.Host);

        var chosen = history.Points.Where(point => point.Time <= until && !KeepPlanner.HoldsOn(point).Any());
        return ForgetPlanner.ByName([], [.. chosen.Select(point => this[point])], _now, delay);
    }

    private ForgetPlan PlanByRules(PruneJob job, TimeSpan delay)
    {
        var own = Claims.FirstOrDefault(claim => claim.PruneJob == _context.Job);
        var rules = KeepText.Read(job.Keep) with { Zone = _zone, Interval = own?.Interval };
        if (own?.Policy is not null)
            return ForgetPlanner.Of([.. PlannerFor(Claims).Plan(own).Select(ToGroup)], [], null, rules, _now, delay);

        var filter = Own with { Hosts = job.Host is { } host ? [host] : [] };
        var policies = new PolicyClaims(Claims, _context.Cluster, _context.Predecessors, _context.Forks);
        var guard = job.IgnorePolicies ? null : PolicyGuard.For(policies, _all, _now, _zone);
        return DatabaseForget.ByRules(_all, filter, PruneSettings.GroupingOf(job), rules, _now, delay, guard);
    }

    private ForgetGroup ToGroup(PointGroup group) =>
        new(
            new(group.Newest.Host, group.Newest.Paths, [], []) { Data = group.Data },
            [.. group.Decisions.Select(decision => KeepDecision.Of(this[decision.Point], decision))]
        );
}
