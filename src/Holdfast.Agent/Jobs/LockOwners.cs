using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Jobs;

/// <summary>Decides whether the owner of a vault lock can no longer delete, so that its lock may be removed.</summary>
internal static class LockOwners
{
    /// <param name="party">What the lock says of its owner.</param>
    /// <param name="cluster">The ID of this cluster.</param>
    /// <returns>The owner in words if it has ended; otherwise null.</returns>
    public static async Task<string?> FindEndedAsync(
        string party,
        string? cluster,
        JobRegistry registry,
        TimeProvider time,
        CancellationToken token
    )
    {
        if (AttemptName.TryParse(party, out var run))
        {
            var isOver = run.Cluster == cluster && await registry.IsOverAsync(run, token);
            return isOver ? $"run {run.Run} of job {run.Job}" : null;
        }

        var lease = LeaseName.Parse(party);
        if (lease is null || lease.Cluster != cluster || !await registry.IsOverAsync(lease, token))
            return null;
        await Task.Delay(LeaseName.GrantWait, time, token);
        return $"a command on node {lease.Node}";
    }
}
