using System.Collections.Immutable;
using Holdfast.Agent.Access;
using Holdfast.Agent.Features;
using Holdfast.Agent.LogQueries;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Status;

/// <summary>The read-only operations on roles.</summary>
internal sealed class RoleQueries(ClusterOperations operations, StatusReport report, FailureOutput failures)
{
    public void Map(NodeRoutes routes)
    {
        routes.Map(RoleApi.List, http => failures.AddAsync(Roles(), http));
        routes.Map(RoleApi.Get, http => DetailAsync(http.Role(), Caller.Of(http), http.RequestAborted));
        routes.Map(RoleApi.Explain, http => ExplainAsync(http.Role(), http.RequestAborted));
        routes.Map(RoleApi.ListStandbys, http => Standbys(http.Role()));
        routes.Map(FeedApi.ListDeclarations, http => Declarations(Caller.Of(http)));
        routes.Map(FeedApi.ListSuccessors, _ => Successors());
    }

    private IReadOnlyList<RoleSummary> Roles()
    {
        var (view, seen) = operations.Situation();
        return report.Roles(view, seen);
    }

    private async Task<RoleDetail> DetailAsync(RoleName role, Caller caller, CancellationToken cancellationToken)
    {
        var (view, seen) = operations.Situation();
        var summary = await failures.AddAsync(report.Role(view, seen, role), cancellationToken);
        var placement = view.Placements.TryGetValue(role, out var placed) ? placed.Value : null;
        var measured =
            view.Statuses.TryGetValue(role, out var status)
            && status.Value.Epoch == placement?.Epoch
            && status.Value.Takeovers is [var last, ..]
            && last.To == placement.Owner
                ? last.Whole
                : null;
        return new RoleDetail(
            summary,
            caller.Show(view.Roles[role].Value),
            placement?.History ?? [],
            measured?.TotalSeconds,
            view.Roles[role].Value.Deleting
        );
    }

    private async Task<RoleExplain> ExplainAsync(RoleName role, CancellationToken cancellationToken)
    {
        var (view, seen) = operations.Situation();
        var summary = await failures.AddAsync(report.Role(view, seen, role), cancellationToken);
        var explained = Planner.Explain(view, seen, role);
        ImmutableArray<string> evidence =
        [
            .. (explained.WhyHere?.Evidence ?? [])
                .Concat(explained.Waiting?.Evidence ?? [])
                .Concat(explained.Next?.Evidence ?? [])
                .Distinct(),
        ];
        var why = string.Join(
            ' ',
            new[]
            {
                explained.Summary,
                explained.WhyHere?.Sentence,
                explained.Waiting?.Sentence,
                explained.Next?.Sentence,
            }
                .OfType<string>()
                .Distinct()
        );
        return new RoleExplain(summary, why, evidence, explained.Candidates, explained.WouldChange, explained.History);
    }

    private IReadOnlyList<Standby> Standbys(RoleName role)
    {
        var (view, seen) = operations.Situation();
        _ = report.Role(view, seen, role);
        return StandbysOf(view, seen, role, () => WhatIf.NextOwner(view, seen, role));
    }

    private IReadOnlyList<RoleDeclaration> Declarations(Caller caller) =>
        [
            .. from role in operations.Situation().View.Roles.Values
            where role.Value.Sync is null
            select new RoleDeclaration(role.Value.Name.Value, caller.Show(role.Value)),
        ];

    private IReadOnlyList<RoleSuccessor> Successors()
    {
        var (view, seen) = operations.Situation();
        var nextOwnerOf = WhatIf.NextOwners(view, seen);
        return
        [
            .. from role in view.Roles.Values
            where role.Value is { Sync: null, Mode: not RoleMode.Everywhere }
            let name = role.Value.Name
            let next = nextOwnerOf(name)
            where next is not null
            from standby in StandbysOf(view, seen, name, () => next)
            where standby.WouldWin
            select new RoleSuccessor(name.Value, standby),
        ];
    }

    private static IReadOnlyList<Standby> StandbysOf(
        ClusterView view,
        Observations seen,
        RoleName role,
        Func<NodeName?> findNext
    )
    {
        if (view.Roles[role].Value.Mode == RoleMode.Everywhere)
            return []; // It runs on the others already.
        var owner =
            view.Placements.TryGetValue(role, out var placement) && !placement.Value.IsFree
                ? placement.Value.Owner
                : null;
        var next = findNext();
        return
        [
            .. Planner
                .Candidates(view, seen, role)
                .Where(candidate => candidate.Node != owner)
                .Select(candidate => (candidate, told: TakeoverForecast.OfLoss(view, role, candidate.Node).Expected))
                .Select(c => new Standby(
                    c.candidate.Node.Value,
                    owner?.Value,
                    c.candidate.Node == next,
                    c.candidate.Eligible ? c.told?.TotalMilliseconds : null,
                    c.candidate.Reason
                )),
        ];
    }
}
