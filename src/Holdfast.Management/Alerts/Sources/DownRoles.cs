using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Reports a role that stays down without having failed, as when it cannot be stopped for a move.</summary>
internal sealed class DownRoles
{
    /// <summary>With the 10 s of the default rule, the alert opens after a minute.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(50);

    private Dictionary<string, TimeSpan> _downSince = [];

    /// <summary>Gets whether a role was down at the last look.</summary>
    public bool IsWaiting => _downSince.Count > 0;

    /// <param name="now">A monotonic time.</param>
    public List<AlertSignal> Observe(ClusterStatus cluster, TimeSpan now)
    {
        List<RoleSummary> down = cluster.Stopped ? [] : [.. cluster.Roles.Where(IsDown)];
        _downSince = down.ToDictionary(role => role.Name, role => _downSince.GetValueOrDefault(role.Name, now));
        return
        [
            .. from role in down
            where now - _downSince[role.Name] >= Patience
            select new AlertSignal
            {
                Trigger = AlertTrigger.RoleFailed,
                Subject = $"role:{role.Name}",
                Related = role.Owner is { } owner ? [$"node:{owner}"] : [],
                Sentence = $"Role {role.Name} has been down for a minute, and is still {role.State}.",
                Because = role.Reason,
                Hint =
                    $"Run 'holdfast role explain {role.Name}'."
                    + (
                        role is { Phase: PlacementPhase.Releasing, Instances: null, Members: null }
                            ? $" To take a stuck move back, run 'holdfast role move {role.Name} --to {role.Owner}'."
                            : ""
                    ),
            },
        ];
    }

    // A paused guest, a recovery and a job have alerts of their own.
    private static bool IsDown(RoleSummary role) =>
        role
            is { Desired: DesiredState.Online, WriteBack: null, State: not ("online" or Impairments.Paused) }
                and not { Resources: [{ Type: JobRoles.ResourceType }] };
}
