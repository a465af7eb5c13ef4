using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Devices;

/// <summary>Decides which claims keep other resources off a device (ADR 102).</summary>
public static class DeviceClaimRules
{
    /// <summary>Returns the claims of roles that have an owner, or are between two owners.</summary>
    public static IEnumerable<DeviceClaim> ActiveClaims(this ClusterView view) =>
        from stored in view.DeviceClaims.Values
        let claim = stored.Value
        where
            view.Placements.GetValueOrDefault(claim.Role).Value switch
            {
                { IsFree: false } => true,
                { Phase: PlacementPhase.Released } => view.DeclarationOf(claim) is not null
                    && view.Roles[claim.Role.Role].Value is { Desired: DesiredState.Online, Deleting: false },
                _ => false,
            }
        select claim;

    /// <summary>Whether a role, or its instance, has an owner that may be using its devices.</summary>
    public static bool MayUseDevices(this ClusterView view, string role) =>
        RoleName.IsValid(role) && view.Placements.GetValueOrDefault(new RoleName(role)).Value is { IsFree: false };

    /// <summary>Returns the resource that made a claim; null if it is gone or names another device now.</summary>
    public static ResourceSpec? DeclarationOf(this ClusterView view, DeviceClaim claim) =>
        view
            .Roles.GetValueOrDefault(claim.Role.Role)
            .Value?.Resources.FirstOrDefault(resource =>
                resource.Name == claim.Resource && resource.Properties.GetValueOrDefault("device")?.Text == claim.Device
            );

    /// <summary>Describes the first conflict of a claim, as a sentence without its full stop; null if it has none.</summary>
    /// <param name="claim">The claim.</param>
    /// <param name="others">The claims to respect. One of the same resource is ignored.</param>
    /// <param name="declarationOf">Finds the resource that made a claim.</param>
    public static string? FindConflict(
        DeviceClaim claim,
        IEnumerable<DeviceClaim> others,
        Func<DeviceClaim, ResourceSpec?> declarationOf
    )
    {
        foreach (var other in others.Where(other => other.Unit() != claim.Unit()))
        {
            var isReserved = other.Role != claim.Role && (Reserves(claim) || Reserves(other));
            if (claim.Id.ConflictWith(other.Id, isReserved) is { } conflict)
                return $"{claim.Device} {conflict} {other.Device}, which {other.Unit()} uses";
        }

        return null;

        bool Reserves(DeviceClaim one) =>
            declarationOf(one)?.Properties.GetValueOrDefault("fence")?.Text == "reservation";
    }
}
