using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Doctor;

/// <summary>Reports whether a replicated database accepts writes and would survive the loss of its primary.</summary>
internal static class DatabaseFinding
{
    private const string Check = "databases";

    /// <summary>The finding; null for a database that is stopped or whose state is unknown.</summary>
    public static Finding? Of(NodeName self, ReplicatedDatabase database)
    {
        if (database.Health is DatabaseHealth.Stopped or DatabaseHealth.Unknown)
            return null;
        if (database.Health == DatabaseHealth.Healthy)
            return new(
                self.Value,
                Check,
                FindingLevel.Ok,
                $"Database {database.Name} accepts writes and can fail over."
            );

        return new(
            self.Value,
            Check,
            database is { AcceptsWrites: true, CanFailOver: true } ? FindingLevel.Warning : FindingLevel.Problem,
            $"Database {database.Name}: {string.Join(' ', database.Problems)}",
            $"See 'holdfast database status {database.Name}'."
        );
    }
}
