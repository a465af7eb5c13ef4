using Holdfast.Cluster.Leases;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Whether this node's roles can survive an outage of the cluster store or the network.</summary>
internal sealed class FailsafeCheck : ICheck
{
    private const string Name = "failsafe";

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Finding>> LookAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var runtime = context.Runtime;
        if (runtime is not { Identity.Client: false, FailsafePaths: { } paths, Feed.Current.View: var view })
            return [];
        if (!FailsafeRules.AppliesTo(view, runtime.Node))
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
        if (!(await runtime.Leash.GetStateAsync(cancellationToken)).CanFreeze)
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
