using System.Collections.Immutable;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Health;

/// <summary>Turns rounds of pings, one per second, into a node's results. It does no I/O.</summary>
internal sealed class ReachabilityTracker(NodeName node)
{
    /// <summary>How many pings in a row change the verdict on a target.</summary>
    private const int RoundsToChange = 3;

    /// <summary>Nodes notice a failed or repaired target at different times, so a lead must last this many rounds.</summary>
    private const int RoundsToOutrank = 5;

    private Dictionary<PingTarget, TargetState> _targets = [];
    private Dictionary<RoleName, int> _roundsBehind = [];

    /// <summary>Takes one round's answers, and returns the results of the roles whose targets all have a verdict.</summary>
    public ImmutableArray<RoleReachability> Record(
        ClusterView view,
        IEnumerable<RoleSpec> roles,
        IReadOnlyDictionary<PingTarget, bool> answers
    )
    {
        _targets = answers.ToDictionary(
            pair => pair.Key,
            pair => _targets.GetValueOrDefault(pair.Key).After(pair.Value)
        );
        Dictionary<RoleName, int> roundsBehind = [];
        var results = ImmutableArray.CreateBuilder<RoleReachability>();
        foreach (var role in roles)
        {
            var targets = PingTarget.Of(role).ToList();
            if (targets.Exists(target => _targets[target].IsReached is null))
                continue;
            var unreached = targets.Where(target => _targets[target].IsReached == false).ToList();
            var isBehind = view.Reachability.Keys.Any(other =>
                other != node && view.PingResultOf(other, role.Name)?.Unreached.Length < unreached.Count
            );
            var rounds = roundsBehind[role.Name] = isBehind ? _roundsBehind.GetValueOrDefault(role.Name) + 1 : 0;
            results.Add(new(role.Name, [.. unreached.Select(target => target.Name)], rounds > RoundsToOutrank));
        }

        _roundsBehind = roundsBehind;
        return results.ToImmutable();
    }

    private readonly record struct TargetState(bool? IsReached, int RoundsAgainst)
    {
        public TargetState After(bool answered) =>
            answered == (IsReached ?? true) || RoundsAgainst + 1 >= RoundsToChange
                ? new(answered, 0)
                : this with
                {
                    RoundsAgainst = RoundsAgainst + 1,
                };
    }
}
