using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Model.Points;
using Holdfast.Model.Presence;
using Holdfast.Model.Retention;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Compares a vault with the points that it should have. It puts those that are gone back in memory, and asks the
/// retention planner whether they would expire (ADR 166). Pure.
/// </summary>
internal sealed class PresenceCheck
{
    private readonly PresenceContext _known;
    private readonly WorkerAssignment _context;
    private readonly List<RetentionClaim> _claims;
    private readonly DateTimeOffset _now;
    private readonly TimeZoneInfo _zone;

    /// <param name="context">Names the cluster.</param>
    public PresenceCheck(PresenceContext known, WorkerAssignment context, DateTimeOffset now, TimeZoneInfo zone)
    {
        (_known, _now, _zone) = (known, now, zone);
        _context = context with
        {
            HasBackupJob = true,
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty,
        };

        // Only the rules count. An append-only server applies them as restic does, while the prune job is stopped.
        _claims =
        [
            .. from claim in known.Claims
            select claim with
            {
                IsPaused = false,
                FailedTests = [],
                Interval = null,
                Delay = null,
            },
        ];
    }

    /// <summary>Returns what a prune job records before it forgets, so that no comparison misses it.</summary>
    public static List<string> ForgottenBy(ForgetPlan plan) =>
        [
            .. plan
                .Forget.Where(snapshot => DatabaseFacts.Of(snapshot) is not { Type: DatabaseBackupType.Log })
                .Take(JobLedger.MaxForgotten)
                .Select(IdOf),
        ];

    /// <param name="before">The result of the last comparison.</param>
    /// <param name="all">All snapshots of the vault, the oldest first.</param>
    public ExpectedPoints Compare(ExpectedPoints? before, string vaultId, IReadOnlyList<Snapshot> all)
    {
        before = before?.VaultId == vaultId ? before : new(vaultId, [], [], []);
        var vault = new VaultRetention(all, _context, _now, _zone);
        var known = before.Points.DistinctBy(point => point.Id).ToDictionary(point => point.Id);
        var present = CountedIn(vault).Select(point => vault[point]).DistinctBy(IdOf).Select(Seen);

        var inTrash = all.ToLookup(snapshot => snapshot.DeleteAfter() is not null, IdOf);
        var live = inTrash[false].ToHashSet();
        HashSet<string> intended = [.. inTrash[true], .. _known.Removed.Select(ExpectedPoint.IdOf)];
        var gone = WhichRulesKeep([.. known.Values.Where(point => !live.Contains(point.Id))], all, before.Claims)
            .Select(point => intended.Contains(point.Id) ? point.Accepted(_now) : point.Vanished(_now))
            .ToList();

        var logs = new LogPresence(vault.Databases, _known.LogsSaved, _now);
        var compared =
            from host in _claims.Where(claim => claim.HasLogs).Select(claim => claim.Host!).Distinct()
            let hasLostBase = gone.Exists(point => point.IsMissing && point.Traits.Host == host)
            select logs.Compare(host, before.Logs.FirstOrDefault(log => log.Host == host), hasLostBase);
        return new(
            vaultId,
            [.. present.Concat(gone).OrderBy(point => point.Time)],
            [.. compared.OfType<ExpectedLog>()],
            _claims
        );

        ExpectedPoint Seen(Snapshot snapshot) =>
            known.GetValueOrDefault(IdOf(snapshot))?.Seen() switch
            {
                null => new(IdOf(snapshot), snapshot.Time, TraitsOf(snapshot)),
                var point when point.Traits.Tags.SequenceEqual(TagsOf(snapshot)) => point,
                var retagged => retagged with { Traits = TraitsOf(snapshot) },
            };
    }

    private static string IdOf(Snapshot snapshot) => ExpectedPoint.IdOf(snapshot.LastingId);

    // Without what differs from run to run, an item's snapshots share their traits.
    private static PointTraits TraitsOf(Snapshot snapshot)
    {
        var facts = snapshot.Facts with
        {
            Type = default,
            DeltaBytes = null,
            UsedBytes = null,
            ChangedFiles = [],
            Coverage = null,
        };
        return new(snapshot.Hostname, snapshot.Paths, [.. TagsOf(snapshot)], [.. facts.Format()]);
    }

    private static IEnumerable<string> TagsOf(Snapshot snapshot) =>
        snapshot.Tags.Select(tag =>
            tag.StartsWith(ReservedTags.Run, StringComparison.Ordinal) ? ReservedTags.Run : tag
        );

    private static Snapshot ToSnapshot(ExpectedPoint point) =>
        new()
        {
            Id = point.Id,
            Time = point.Time,
            Tree = default,
            Hostname = point.Traits.Host,
            Paths = point.Traits.Paths,
            Tags = point.Traits.Tags,
            Facts = SnapshotFacts.Parse(point.Traits.Facts),
        };

    private IEnumerable<RestorePoint> CountedIn(VaultRetention vault) =>
        _claims.SelectMany(vault.PlannerFor(_claims).PointsOf).Where(point => !point.IsSafetyCopy);

    private List<ExpectedPoint> WhichRulesKeep(
        List<ExpectedPoint> gone,
        IReadOnlyList<Snapshot> all,
        IReadOnlyList<RetentionClaim> formerClaims
    )
    {
        if (gone.Count == 0)
            return [];
        var snapshots = all.Where(snapshot => snapshot.DeleteAfter() is null).Concat(gone.Select(ToSnapshot));
        var whole = new VaultRetention([.. snapshots.OrderBy(one => one.Time)], _context, _now, _zone);
        var counted = CountedIn(whole).Select(point => point.Id).ToHashSet();
        var kept = counted.Except(whole.FindExpired(_claims)).ToHashSet();

        // Deleting a policy does not accept its losses.
        var suspects = gone.FindAll(point =>
            counted.Contains(point.Id)
                ? kept.Contains(point.Id)
                : point.IsMissing && _now < point.Since + ExpectedPoints.HoldPeriod
        );

        // Also if it is missing already: a prune may have begun during the last listing.
        var forgotten = _known.Forgotten.ToHashSet();
        suspects.RemoveAll(point => point.State != PresenceState.Accepted && forgotten.Contains(point.Id));
        if (!suspects.Exists(point => point.IsPresent))
            return suspects;

        var explained = whole.FindExpired([.. formerClaims.Select(AssumeWorst)]);
        return suspects.FindAll(point => !point.IsPresent || !explained.Contains(point.Id));
    }

    /// <summary>A deleted prune job has taken its record with it, and its last rules may have been any.</summary>
    private RetentionClaim AssumeWorst(RetentionClaim former) =>
        former.PruneJob is null || _claims.Exists(claim => claim.PruneJob == former.PruneJob)
            ? former
            : former with
            {
                Keep = new Dictionary<string, string> { ["last"] = "1" },
            };
}
