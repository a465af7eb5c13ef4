using System.Text.Json;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Events;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.OpenCluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Fencing;

/// <summary>
/// Corrects records of older builds: roles whose OCF resources were not fenced, and fence secrets in clear. It keeps
/// running, because an older node or a restored backup can bring such records back.
/// </summary>
internal sealed class FencingMigration(
    NodeName self,
    ClusterFeed feed,
    ClusterOperations operations,
    NodeSettingsOperations settings,
    EventJournal journal,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await MigrateAsync(cancellationToken);
            await time.PauseAsync(Interval, cancellationToken);
        }
    }

    internal async Task MigrateAsync(CancellationToken cancellationToken)
    {
        if (feed is not { Current.View: var view, Trouble: null, Outgrown: null })
            return;

        foreach (var role in view.Roles.Values.Select(role => role.Value).Where(LacksFencing))
        {
            await operations.UpdateRoleAsync(role.Name, SpecCompiler.WithFencing, cancellationToken);
            journal.Add(
                "role.fencing-enabled",
                $"Role {role.Name} now fails over only after a lost owner is fenced: one of its OCF resources uses "
                    + "shared storage or sets 'fence'. Set 'fence: power' on it to fence automatically.",
                role.Name.Value
            );
        }

        if (!SealedFenceOptions.NeedsSealing(view.SettingsOf(self).Power, operations.Format))
            return;

        var unchanged = JsonSerializer.SerializeToElement(settings.Show(self).Settings, ApiJson.Default.NodeSettings);
        await settings.PutAsync(self, unchanged, cancellationToken);
        journal.Add(
            "power.secrets-sealed",
            $"The secret options of the fence device of node {self} are now encrypted. Older logs and cluster "
                + "backups contain them in clear; change them on the device."
        );
    }

    private static bool LacksFencing(RoleSpec role) =>
        role.Resources.Any(resource =>
            OcfFencing.IsRequired(resource)
            && (!role.NeedsConfirmedEnd || (DiskResourceType.FencedByPower(resource) && !role.FencedByPower))
        );
}
