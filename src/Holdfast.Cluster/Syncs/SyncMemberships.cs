using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Syncs;

/// <summary>Gives each endpoint that joins a sync a new membership, and carries the others over (ADR 171).</summary>
public static class SyncMemberships
{
    /// <summary>Returns the declared role with the membership of each endpoint.</summary>
    /// <param name="stored">The role of that name in the store, if there is one.</param>
    /// <param name="declared">The role from a file or a backup. Its own memberships are not trusted.</param>
    /// <param name="format">The cluster's record format.</param>
    public static RoleSpec Assign(RoleSpec? stored, RoleSpec declared, int format)
    {
        if (declared.Sync is not { } sync || format < SyncEndpointSpec.MembershipFormat)
            return declared;
        var endpoints = sync.Endpoints.Select(endpoint =>
            Find(stored, endpoint) is { } known
                ? endpoint with
                {
                    Membership = known.Membership,
                    Moves = PlaceOf(known) == PlaceOf(endpoint) ? known.Moves : (known.Moves ?? 0) + 1,
                }
                : endpoint with
                {
                    Membership = Guid.NewGuid().ToString("N"),
                }
        );
        return declared with { Sync = sync with { Endpoints = [.. endpoints] } };
    }

    /// <summary>Warns of endpoints that join or move while the cluster's format cannot record it.</summary>
    public static IEnumerable<string> Warnings(RoleSpec? stored, RoleSpec declared, int format)
    {
        if (declared.Sync is not { Mode: SyncMode.MultiWay } sync || format >= SyncEndpointSpec.MembershipFormat)
            yield break;
        var joining = sync
            .Endpoints.Where(one => Find(stored, one) is not { } known || PlaceOf(known) != PlaceOf(one))
            .Select(one => one.Name)
            .ToList();
        if (joining.Count > 0)
        {
            yield return $"Sync {declared.Name} uses any history that an earlier sync of this name left at "
                + $"{string.Join(", ", joining)}, so files that were deleted there since are deleted everywhere. "
                + "To get a first run instead, run 'holdfast cluster upgrade --finish' before you add endpoints.";
        }
    }

    /// <summary>
    /// Whether a change moves an endpoint and adds another. The new one has no history, so it would pass on whatever
    /// is at the moved one, around the brake.
    /// </summary>
    public static bool ExposesMove(RoleSpec? stored, RoleSpec declared, string endpoint) =>
        declared.Sync is { Mode: SyncMode.MultiWay, Endpoints: var all }
        && all.Any(one => Find(stored, one) is null)
        && all.Any(one => one.Name == endpoint && Find(stored, one) is { } known && PlaceOf(known) != PlaceOf(one));

    private static SyncEndpointSpec? Find(RoleSpec? stored, SyncEndpointSpec endpoint) =>
        stored is { Deleting: false, Sync: { } sync }
            ? sync.Endpoints.FirstOrDefault(known => known.Name == endpoint.Name)
            : null;

    private static (string Path, string? Node, string? Role) PlaceOf(SyncEndpointSpec endpoint) =>
        (endpoint.Path, endpoint.Node?.Value, endpoint.Role?.Value);
}
