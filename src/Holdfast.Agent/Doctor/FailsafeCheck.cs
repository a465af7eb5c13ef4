using Holdfast.Agent.Failsafe;
using Holdfast.Cluster.Leases;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether this node's roles can survive an outage of the cluster store or the network.</summary>
internal sealed class FailsafeCheck(FailsafePathMonitor? paths, ILeash leash) : ICheck
{
    private const string Name = "failsafe";

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        if (paths is null || context.Node is not { Identity.Client: false, Feed.Current.View: var view })
            return [];
        if (!FailsafeRules.AppliesTo(view, context.Node.Name))
        {
            return
            [
                context.Warning(
                    Name,
                    "Failsafe mode and suspension are off until the upgrade is finished.",
                    "Upgrade all nodes, then run 'holdfast cluster upgrade --finish'."
                ),
            ];
        }

        var findings = paths
            .Warnings.Select(warning =>
                context.Warning(Name, warning, "Allow UDP between all nodes on the node API's port.")
            )
            .ToList();
        if (!(await leash.GetStateAsync(cancellationToken)).CanFreeze)
        {
            findings.Add(
                context.Warning(
                    Name,
                    "The leash cannot freeze processes, so it kills roles when the lease runs out.",
                    "Give the service a writable cgroup v2 hierarchy. The leash logs the cause as 'no-freezer'."
                )
            );
        }

        return findings.Count > 0 ? findings : [context.Ok(Name, "Failsafe mode and suspension are on.")];
    }
}
