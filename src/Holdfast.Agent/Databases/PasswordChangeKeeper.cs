using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Databases;

/// <summary>Removes the note of a pending password change once this node's primary has applied it.</summary>
internal sealed class PasswordChangeKeeper(NodeName self, ClusterFeed feed, IClusterStore store)
{
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = feed.Current;
            foreach (var (role, revision) in state?.View.PasswordChanges.Where(one => IsApplied(state.View, one)) ?? [])
            {
                var key = RegistryKeys.PasswordChanges + role;
                await store.CommitAsync(new([new(key, revision)], [new(key, null)]), cancellationToken);
            }

            await feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    private bool IsApplied(ClusterView view, KeyValuePair<RoleName, long> change) =>
        view.ReplicationOf(change.Key)?.Primary.Node == self
        && view.PrimaryReportOf(change.Key)?.SecretsRevision >= change.Value;
}
