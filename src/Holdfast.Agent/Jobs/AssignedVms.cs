using System.Collections.Immutable;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.VirtualMachines;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>The VM roles that a node's backup and verification workers are told of.</summary>
internal static class AssignedVms
{
    public static string SocketOf(JobFiles files) => files.SyncSocket("/vm-backup"); // No sync can have this name.

    /// <summary>None on a client machine, where the same paths are other files.</summary>
    public static IEnumerable<(RoleName Role, ResourceSpec Guest)> GuestsOf(ClusterView view, NodeName node) =>
        view.Nodes.GetValueOrDefault(node).Value is not { Kind: NodeKind.Member }
            ? []
            : from role in view.Roles.Values
            from resource in role.Value.Resources
            where resource.Type == VirtualMachineRoles.ResourceType
            select (role.Value.Name, resource);

    public static ImmutableArray<AssignedVm> For(JobOptions? job, ClusterView? view, NodeName node, JobFiles files) =>
        job is not (BackupJob or ProofJob) || view is null
            ? []
            :
            [
                .. GuestsOf(view, node)
                    .Select(found => new AssignedVm(
                        found.Role.Value,
                        found.Guest.Phrases("disks"),
                        found.Guest.Text("uefi-variables"),
                        SocketOf(files)
                    )),
            ];
}
