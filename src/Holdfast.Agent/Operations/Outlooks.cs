using Holdfast.Cluster;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Operations;

/// <summary>Puts what the planner would do into the API's words. Nothing here decides anything.</summary>
internal static class Outlooks
{
    /// <summary>What would become of the roles if these nodes were lost.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>, <c>what-if.nothing</c>.</exception>
    public static WhatIfAnswer Lost(ClusterView view, Observations seen, IReadOnlyList<string> names)
    {
        if (names.Count == 0) throw new HoldfastException(ErrorKind.Invalid, "what-if.nothing", "No nodes were specified.", "List the nodes that fail: holdfast what-if --down b,c");
        var outcome = WhatIf.NodesLost(view, seen, [.. names.Select(name => new NodeName(name)).Distinct()]);
        var moved = outcome.Moved.Where(role => outcome.Placements[role] is { IsFree: false, Owner: not null }).ToHashSet();
        return new WhatIfAnswer(
            names, StoreWord(outcome.Quorum), outcome.Quorum.ToString(),
            [
                .. view.Roles.Values.Select(role => role.Value).Where(IsWanted)
                    .Select(role => WithLostCopies(Describe(view, outcome, role, moved), view, names)),
            ]);
    }

    /// <summary>Whether a node can be restarted.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>.</exception>
    public static RebootAnswer Reboot(ClusterView view, Observations seen, NodeName node)
    {
        var outlook = WhatIf.Reboot(view, seen, node);
        List<string> reasons = [];
        if (!outlook.Quorum.Holds) reasons.Add(outlook.Quorum.ToString());
        else if (outlook.Quorum.IsBarely) reasons.Add($"While {node} is down, the cluster loses quorum if one more voter fails.");
        if (!outlook.Quorum.Holds && outlook.Moves.Length > 0)
            reasons.Add($"A drain would move the roles of {node} as listed, but they would stop when it reboots.");
        reasons.AddRange(outlook.Stay.Values.Select(because => because.Sentence));
        var failures = outlook.Moves.SelectMany(move => KnownFailures(view, move.Role, move.To)).ToList();
        reasons.AddRange(failures);
        reasons.AddRange(
            from move in outlook.Moves
            from difference in ServiceDifferences.Between(view, move.Role, node, move.To)
            select $"Role {move.Role} may not work on {move.To}. {difference.Message} {difference.Hint}");
        if (outlook.Yes) reasons.AddRange(DatabaseNotes(view, outlook));
        reasons.AddRange(
            from disk in view.AllDisks()
            where disk.On(node) is not null
            select disk.PeerOf(node) is { State: ReplicaState.Current } peer && view.IsThere(peer.Node)
                ? $"Replicated disk {disk.Name} is not redundant until {node} is back and has resynchronized."
                : $"Replicated disk {disk.Name} has no current copy on another node that is up.");
        if (view.SyncsWith(endpoint => endpoint.Node == node) is { Count: > 0 } syncs) reasons.Add($"These syncs have an endpoint on {node} and catch up when it is back: {string.Join(", ", syncs)}.");
        if (outlook.HasNone.Count > 0) reasons.Add($"These roles cannot fail over even now: {string.Join(", ", outlook.HasNone)}.");
        return new RebootAnswer(
            node.Value, outlook.Yes && failures.Count == 0, reasons,
            [
                .. outlook.Moves.Where(move => !view.IsSync(move.Role)).Select(move => (move, told: TakeoverForecast.OfMove(view, move.Role, move.To)))
                    .Select(m => new RoleOutlook(m.move.Role.Value, node.Value, m.move.To.Value, "moves", m.told.Expected?.TotalMilliseconds, m.told.Basis)),
                .. outlook.Stay.Select(stay => new RoleOutlook(stay.Key.Value, node.Value, null, "waits", null, stay.Value.Sentence)),
            ],
            [.. outlook.LosesRedundancy.Select(role => role.Value)]);
    }

    /// <summary>Every single failure, and every double one where there are not too many of them.</summary>
    /// <param name="pairs">Whether two at once are asked about.</param>
    public static IReadOnlyList<FailureOutlook> Failures(ClusterView view, Observations seen, bool pairs) =>
    [
        .. WhatIf.Failures(view, seen, pairs && view.Nodes.Count <= FailureOutlook.MostNodesForPairs).Select(failure => new FailureOutlook(
            [.. failure.Lost.Select(node => node.Value)], StoreWord(failure.Outcome.Quorum),
            [.. failure.Outcome.Moved.Where(role => !failure.Outcome.Waiting.ContainsKey(role) && !view.IsSync(role)).Select(role => role.Value)],
            [.. failure.Outcome.Waiting.Keys.Where(role => !view.IsSync(role)).Select(role => role.Value)],
            [.. WhatIf.NeedWord(view, seen, failure.Lost, failure.Outcome).Select(role => role.Value)])
        {
            WritesBlocked = [.. WriteRisks.CausedBy(view, failure.Lost, failure.Outcome).Select(role => role.Value)],
            Differing =
            [
                .. from role in failure.Outcome.Moved
                let owner = view.Placements.GetValueOrDefault(role).Value?.Owner
                let next = failure.Outcome.Placements[role].Owner
                where ServiceDifferences.Between(view, role, owner, next).Any()
                select role.Value,
            ],
        }),
    ];

    /// <summary>The planner still tries such a node, because it may have been repaired since.</summary>
    private static IEnumerable<string> KnownFailures(ClusterView view, RoleName role, NodeName node) =>
        from one in DataProblems.Of(view, role)
        where one.Problem.Node == node.Value
        select $"Role {role} did not find its data when it last started on {node}. "
            + $"{one.Problem.Message} {one.Problem.Hint}";

    private static IEnumerable<string> DatabaseNotes(ClusterView view, RebootOutlook outlook) =>
        from role in view.Replicated()
        where view.CopyOn(role.Name, outlook.Node) is not null
        select outlook.Moves.Where(move => move.Role == role.Name).ToList() is [var switchover]
            ? $"Database {role.Name} switches over to {switchover.To}, so its clients must reconnect."
            : $"The standby of database {role.Name} on {outlook.Node} stops, and catches up when the node is back.";

    private static RoleOutlook Describe(ClusterView view, WhatIfOutcome outcome, RoleSpec role, HashSet<RoleName> moved)
    {
        var from = view.Placements.TryGetValue(role.Name, out var placement) && !placement.Value.IsFree ? placement.Value.Owner : null;
        if (outcome.Waiting.TryGetValue(role.Name, out var because)) return new(role.Name.Value, from?.Value, null, "waits", null, because.Sentence);
        if (outcome.WritesBlocked.Contains(role.Name))
            return new(role.Name.Value, from?.Value, outcome.Placements[role.Name].Owner?.Value, "blocks", null, "No standby is left, so writes block until one has caught up (on-standby-loss: block).");
        if (!moved.Contains(role.Name)) return new(role.Name.Value, from?.Value, from?.Value, "stays", null, "Its owner is not affected.");
        var to = outcome.Placements[role.Name].Owner!.Value;
        var told = TakeoverForecast.OfLoss(view, role.Name, to).After(LowerTiers(view, moved, role));
        var reason = KnownFailures(view, role.Name, to)
            .Concat(ServiceDifferences.Between(view, role.Name, from, to).Select(one => $"{one.Message} {one.Hint}"))
            .Aggregate(told.Basis + Loss(view, role, to), (text, note) => $"{text.TrimEnd('.')}. {note}");
        return new(role.Name.Value, from?.Value, to.Value, "moves", told.Expected?.TotalMilliseconds, reason);
    }

    private static RoleOutlook WithLostCopies(RoleOutlook outlook, ClusterView view, IReadOnlyList<string> lost)
    {
        var notes = string.Concat(
            from disk in view.Roles[new(outlook.Role)].Value.Resources.Select(DiskRecords.NameIn).OfType<string>()
            where outlook.To is not null && lost.Any(node => view.FindDisk(disk)?.On(new NodeName(node)) is not null)
            select $" Replicated disk {disk} would not be redundant.");
        return notes.Length == 0 ? outlook : outlook with { Reason = $"{outlook.Reason.TrimEnd('.')}.{notes}" };
    }

    private static string Loss(ClusterView view, RoleSpec role, NodeName to) =>
        role.Replication is { Mode: ReplicationMode.Asynchronous } && view.CopyOn(role.Name, to) is { } copy ? $"; loses {PromotionRules.Loss(view, role.Name, copy).Description}" : "";

    /// <summary>Roles of lower start tiers that move too come online before.</summary>
    private static TimeSpan LowerTiers(ClusterView view, HashSet<RoleName> moved, RoleSpec role) =>
        moved.Where(other => view.Roles.TryGetValue(other, out var spec) && spec.Value.StartTier < role.StartTier).GroupBy(other => view.Roles[other].Value.StartTier)
            .Select(tier => tier.Max(other => view.Statuses.TryGetValue(other, out var status) && status.Value.Takeovers is [var last, ..] ? last.Start : TimeSpan.Zero))
            .Aggregate(TimeSpan.Zero, (sum, tier) => sum + tier);

    private static bool IsWanted(RoleSpec role) => role is { Desired: DesiredState.Online, Deleting: false, Sync: null };

    private static string StoreWord(StoreQuorum quorum) => quorum.Holds ? "ok" : "no-quorum";
}
