using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Holdfast.Cluster.Planning;

/// <summary>Roles by start tier, then by falling priority, and equals as they were added. There are few ranks for many roles, so only the ranks are sorted.</summary>
internal sealed class ServingOrder
{
    private readonly Dictionary<(int StartTier, int Priority), List<RoleState>> _ranks = [];

    public void Add(RoleState role) => (CollectionsMarshal.GetValueRefOrAddDefault(_ranks, (role.Spec.StartTier, role.Spec.Priority), out _) ??= []).Add(role);

    public ImmutableArray<RoleState> ToImmutable() => [.. _ranks.OrderBy(rank => rank.Key.StartTier).ThenByDescending(rank => rank.Key.Priority).SelectMany(rank => rank.Value)];
}
