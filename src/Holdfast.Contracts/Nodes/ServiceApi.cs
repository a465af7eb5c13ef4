using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations that prepare an installed systemd service for a role.</summary>
public static class ServiceApi
{
    private static readonly ApiGroup Group = new(ApiArea.Cluster, ApiServers.All);

    public static Contract<ServiceRequest, ServiceInspection> Inspect =>
        new(Group, "POST /services/inspect", Inspects, [], "Checks that a role can run a systemd service.")
        {
            IsAudited = false,
        };

    public static Contract<ServiceRequest, Done> Disable =>
        new(
            Group,
            "POST /services/disable",
            Configures,
            [DeclarationChange],
            "Stops and disables a systemd service, so that a role can run it."
        );
}
