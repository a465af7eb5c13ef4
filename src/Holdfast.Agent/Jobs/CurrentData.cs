using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>The IDs that backups record and are selected by, from the cluster's data records. Pure.</summary>
internal static class CurrentData
{
    /// <summary>A disk with several accepted file systems is known by the original, so they share one chain.</summary>
    public static string? UuidOf(ClusterView view, RoleName role, ResourceName disk) =>
        view.FindResource(role, disk) is { } resource
        && view.ExpectedData(role, resource) is { Kind: DataKind.FileSystem, Ids: [.., var uuid] }
            ? uuid.ToLowerInvariant()
            : null;

    /// <summary>Returns <see cref="WorkerAssignment.DataIds"/>.</summary>
    public static Dictionary<string, string> IdsOf(ClusterView view)
    {
        Dictionary<string, string> ids = [];
        foreach (var (record, _) in view.Data.Values)
        {
            if (UuidOf(view, record.Role, record.Resource) is { } uuid)
                ids[record.Unit()] = uuid;
        }

        foreach (var role in view.Replicated())
        {
            if (view.ExpectedDatabase(role.Name) is not { Ids: [var systemId] })
                continue;
            foreach (var name in DatabaseJobs.Of(view, role.Name))
            {
                var jobs = view.Roles[name].Value.Resources.Select(job => JobKinds.OptionsOf(name.Value, job));
                foreach (var job in jobs.OfType<DatabaseJob>())
                    ids[job.Name] = systemId;
            }
        }

        return ids;
    }
}
