using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>Keeps a failed role's alert open over its retries, until the role has stayed online.</summary>
internal sealed class RecoveringRoles
{
    public static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(30);

    private Dictionary<(string Role, string Epoch), TimeSpan> _onlineSince = [];

    /// <summary>Returns a signal for each open alert whose role is not stable yet.</summary>
    /// <param name="now">A monotonic time.</param>
    public List<AlertSignal> Observe(ClusterStatus cluster, IEnumerable<Alert> alerts, TimeSpan now)
    {
        var open = alerts
            .Where(alert => alert is { Source: ClusterSignals.Source, Signal.Trigger: AlertTrigger.RoleFailed })
            .Where(alert => alert is { Holds: true, Status: AlertStatus.Open or AlertStatus.Acknowledged })
            .ToLookup(alert => alert.Signal.Subject, alert => alert.Signal);
        var earlier = _onlineSince;
        _onlineSince = [];
        List<AlertSignal> signals = [];
        foreach (var role in cluster.Roles.Where(role => role.Desired == DesiredState.Online && !cluster.Stopped))
        {
            if (open[$"role:{role.Name}"].FirstOrDefault() is not { } signal)
                continue;
            if (role is { State: "online", Settling: false })
            {
                var start = (role.Name, role.Epoch);
                _onlineSince[start] = earlier.GetValueOrDefault(start, now);
                if (now - _onlineSince[start] >= StableAfter)
                    continue;
            }

            signals.Add(signal with { Sentence = $"Role {role.Name} was down, and is not stable yet." });
        }

        return signals;
    }
}
