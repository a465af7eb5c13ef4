using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>Decides what the policies expire in one vault. It upholds invariants 2, 3 and 5 of the README.</summary>
public sealed class RetentionPlanner
{
    private readonly IReadOnlyList<RestorePoint> _points;
    private readonly IReadOnlyList<RetentionClaim> _claims;
    private readonly ILogChains _logs;
    private readonly DateTimeOffset _now;
    private readonly TimeZoneInfo _zone;
    private readonly ILookup<string, RestorePoint> _byHost;
    private readonly ILookup<string?, RetentionClaim> _claimsByHost;
    private readonly ILookup<RetentionClaim, RestorePoint> _adopted;
    private readonly ILookup<string, RetentionClaim> _adopters;
    private readonly Dictionary<RetentionClaim, HashSet<string>> _kept = [];

    /// <param name="points">The cluster's snapshots in the vault, without the trash.</param>
    /// <param name="claims">Every claim on those snapshots.</param>
    public RetentionPlanner(
        IReadOnlyList<RestorePoint> points,
        IReadOnlyList<RetentionClaim> claims,
        ILogChains logs,
        DateTimeOffset now,
        TimeZoneInfo zone
    )
    {
        var failed = claims.SelectMany(claim => claim.FailedTests, (claim, time) => (claim.Host, time)).ToHashSet();
        _points =
        [
            .. points.Select(point =>
                failed.Contains((point.Host, point.Time.ToUnixTimeSeconds())) ? point with { IsDamaged = true } : point
            ),
        ];
        (_claims, _logs, _now, _zone) = (claims, logs, now, zone);
        _byHost = _points.ToLookup(point => point.Host);
        _claimsByHost = claims.ToLookup(claim => claim.Host);
        var adoptions = FindAdoptions().ToList();
        _adopted = adoptions.ToLookup(one => one.Claim, one => one.Point);
        _adopters = adoptions.ToLookup(one => one.Point.Id, one => one.Claim);
    }

    /// <summary>Returns the decisions of one policy's prune job, on its own points and on their logs.</summary>
    public IReadOnlyList<PointGroup> Plan(RetentionClaim claim)
    {
        var groups = DecideOwn(claim);
        return [.. groups, .. DecideLogs(claim, ExpiredIn(groups))];
    }

    /// <summary>Returns the IDs of everything that is gone once each active prune job has run.</summary>
    public IReadOnlySet<string> FindExpired()
    {
        var active = _claims.Where(claim => claim.IsActive).ToList();
        var expired = ExpiredIn(active.SelectMany(DecideOwn).Where(group => !group.MatchesNothing));
        return ExpiredIn(active.SelectMany(claim => DecideLogs(claim, expired))).Union(expired).ToHashSet();
    }

    /// <summary>
    /// Names a policy whose rules keep a point, for rules that are no policy's; null if none does.
    /// </summary>
    public string? WhyKeptByPolicy(RestorePoint point) =>
        WhyKept(point, CountersOf(point).Where(claim => claim.Keep.Count > 0));

    /// <summary>Whether a retention rule applies to a point. A policy without rules has the rule to keep all.</summary>
    public bool IsManaged(RestorePoint point) =>
        !point.IsSafetyCopy
        && (
            CountersOf(point).Any()
            || _claimsByHost[point.Host]
                .Concat(_claimsByHost[null])
                .Any(claim =>
                    claim is { Policy: null, IsPaused: false } || (claim.IsDatabase && point.Type == PointType.Log)
                )
        );

    public IEnumerable<History> FindUnmanaged() => History.Group(_points.Where(point => !IsManaged(point)));

    /// <summary>The points that a claim applies its rules to.</summary>
    public IEnumerable<RestorePoint> PointsOf(RetentionClaim claim) => MadeBy(claim).Concat(_adopted[claim]);

    private static HashSet<string> ExpiredIn(IEnumerable<PointGroup> groups) => IdsIn(groups, keep: false);

    private static HashSet<string> IdsIn(IEnumerable<PointGroup> groups, bool keep) =>
        [.. groups.SelectMany(group => group.Decisions).Where(one => one.Keep == keep).Select(one => one.Point.Id)];

    private IEnumerable<(RetentionClaim Claim, RestorePoint Point)> FindAdoptions()
    {
        var adopters = _claims.Where(claim => claim.Adopted.Count > 0).ToList();
        return from history in adopters.Count == 0 ? [] : History.Group(_points)
            from claim in adopters
            where claim.Adopted.ContainsKey(history.Id)
            from point in history.Points
            where point.Time <= claim.Adopted[history.Id] && !claim.Covers(point)
            where point.Type == (claim.IsDatabase ? PointType.BaseBackup : PointType.Snapshot)
            select (claim, point);
    }

    private IEnumerable<RestorePoint> MadeBy(RetentionClaim claim) => _byHost[claim.Host ?? ""].Where(claim.Covers);

    private IEnumerable<RetentionClaim> CountersOf(RestorePoint point) =>
        _claimsByHost[point.Host].Where(claim => claim.Covers(point)).Concat(_adopters[point.Id]);

    private string? WhyKept(RestorePoint point, IEnumerable<RetentionClaim> claims) =>
        claims.FirstOrDefault(claim => claim.IsPaused || KeptBy(claim).Contains(point.Id)) is { } keeper
            ? $"kept by policy {keeper.PolicyName ?? keeper.Policy}"
            : null;

    // Rules that match nothing are a mistake, and agree to no expiry.
    private HashSet<string> KeptBy(RetentionClaim claim)
    {
        if (_kept.TryGetValue(claim, out var known))
            return known;
        var groups = Apply(claim.ReadRules(_zone), GroupsOf(claim));
        return _kept[claim] = IdsIn(groups.Select(KeepIfMistaken), keep: true);

        static PointGroup KeepIfMistaken(PointGroup group) =>
            group.MatchesNothing ? group.AlsoKeep(_ => "no rule matches") : group;
    }

    private List<PointGroup> DecideOwn(RetentionClaim claim) =>
        [
            .. Apply(claim.ReadRules(_zone), GroupsOf(claim))
                .Select(group => group.AlsoKeep(one => WhyKept(one, CountersOf(one).Where(other => other != claim)))),
        ];

    private IEnumerable<List<RestorePoint>> GroupsOf(RetentionClaim claim) =>
        PathGroups.Of(MadeBy(claim), [.. _adopted[claim]], _now);

    private IEnumerable<PointGroup> Apply(KeepRules rules, IEnumerable<List<RestorePoint>> groups) =>
        groups.SelectMany(DataChains.Split).Select(chain => Apply(rules, chain.Data, chain.Points));

    private PointGroup Apply(KeepRules rules, string? data, IReadOnlyList<RestorePoint> points)
    {
        Dictionary<string, string> reasons = [];
        KeepDependencies(points);

        // A node of an earlier release may still make backups for another policy. They displace none of this one's.
        if (points.Where(point => !point.HasUnknownOwner).ToList() is [_, ..] own && own.Count < points.Count)
        {
            foreach (var kept in KeepPlanner.Decide(own, rules, _now).Where(decision => decision.Keep))
                reasons.TryAdd(kept.Point.Id, $"{kept.Reasons[0]} (among the policy's own)");
            KeepDependencies(own);
        }

        var past = points.Where(point => point.Time <= _now).ToList();
        foreach (var path in past.SelectMany(point => point.Paths).Except(past.FirstOrDefault()?.Paths ?? []))
        {
            var having = past.FindAll(point => point.Paths.Contains(path));
            var complete = having.Find(point => !point.LacksData) ?? having[0];
            reasons.TryAdd(complete.Id, $"last snapshot of {path}");
            reasons.TryAdd((having.Find(point => point.IsSound) ?? complete).Id, $"last undamaged snapshot of {path}");
        }

        return new PointGroup(data, KeepPlanner.Decide(points, rules, _now)).AlsoKeep(point =>
            reasons.GetValueOrDefault(point.Id) ?? (_logs.TimelineBases.Contains(point.Id) ? LogReasons.Timeline : null)
        );

        void KeepDependencies(IReadOnlyList<RestorePoint> group)
        {
            foreach (var id in group[0].Type == PointType.BaseBackup ? _logs.FindWindowBases(group, rules, _now) : [])
                reasons.TryAdd(id, LogReasons.Window(rules));
        }
    }

    private IEnumerable<PointGroup> DecideLogs(RetentionClaim claim, HashSet<string> expired)
    {
        var ofDatabase = claim.IsDatabase ? _byHost[claim.Host ?? ""].ToList() : [];
        var logs = ofDatabase.FindAll(point => point.Type == PointType.Log);
        if (logs.Count == 0)
            return [];

        var covering = _claimsByHost[claim.Host].Where(other => other.IsDatabase).ToList();
        var bases = ofDatabase.FindAll(point => point.Type == PointType.BaseBackup && !expired.Contains(point.Id));
        var standalone = bases.Select(point => point.Id).Except(FindContinuous(covering, bases)).ToHashSet();
        var whyNeeded = _logs.PlanLogs(expired, standalone);
        var rules = new KeepRules { Tags = [.. covering.SelectMany(other => other.ReadRules(_zone).Tags)] };
        return PathGroups
            .Exactly(logs)
            .Select(same => new PointGroup(null, [.. same.Select(log => LogReasons.Decide(log, rules, whyNeeded))]));
    }

    /// <summary>
    /// The base backups that keep all later log. A monthly one must not, or the log would fill the vault.
    /// </summary>
    private IEnumerable<string> FindContinuous(List<RetentionClaim> covering, List<RestorePoint> bases)
    {
        var archiving = covering.FindAll(claim => claim.HasLogs);
        return (archiving.Count > 0 ? archiving : covering).SelectMany(claim =>
        {
            var rules = claim.IsPaused ? new() : claim.ReadRules(_zone);
            if (!claim.HasLogs || claim.KeepsAllLog || rules.Within.IsZero)
                return IdsIn(Apply(rules, GroupsOf(claim).Concat(PathGroups.Exactly(bases))), keep: true);

            // Any base backup leads into the window, whoever made it. One with former paths has no window of its own.
            var window = new KeepRules
            {
                Within = rules.Within,
                Tags = rules.Tags,
                Zone = _zone,
                Interval = rules.Interval,
            };
            return IdsIn(Apply(window, AsOneGroup(PointsOf(claim)).Concat(AsOneGroup(bases))), keep: true);
        });

        static IEnumerable<List<RestorePoint>> AsOneGroup(IEnumerable<RestorePoint> points) =>
            PathGroups.Exactly(points.Select(point => point with { Paths = [] }));
    }
}
