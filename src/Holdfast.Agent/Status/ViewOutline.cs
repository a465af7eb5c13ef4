using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Status;

/// <summary>Reduces a view to <see cref="StatusScope.Outline"/>, and keeps the result while the roles stay.</summary>
internal sealed class ViewOutline
{
    private volatile Reduction? _last;

    public ClusterView Of(ClusterView view)
    {
        if (_last is not { } last || last.Source.Roles != view.Roles || last.Source.Placements != view.Placements)
        {
            var omitted = view.Roles.Where(role => IsOmitted(role.Value.Value)).Select(role => role.Key).ToList();
            _last = last = new(view, view.Roles.RemoveRange(omitted), view.Placements.RemoveRange(omitted));
        }

        return view with
        {
            Roles = last.Roles,
            Placements = last.Placements,
        };
    }

    // Maintenance ends, and a shared volume freezes its users, by time alone.
    private static bool IsOmitted(RoleSpec role) =>
        role is { Sync: null, Maintenance: null, Mode: not RoleMode.Everywhere }
        && role.IsJobOnly()
        && !role.SharedVolumes.Any();

    private sealed record Reduction(
        ClusterView Source,
        ImmutableSortedDictionary<RoleName, Versioned<RoleSpec>> Roles,
        ImmutableSortedDictionary<RoleName, Versioned<Placement>> Placements
    );
}
