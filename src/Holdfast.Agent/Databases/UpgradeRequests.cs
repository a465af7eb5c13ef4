using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.Databases;
using static Holdfast.Agent.Databases.MemberRequests;

namespace Holdfast.Agent.Databases;

/// <summary>Judges a request for a major upgrade or its rollback, and returns the record that carries it (ADR 107).</summary>
internal static class UpgradeRequests
{
    /// <param name="majors">The version that each member finds in the requested directory.</param>
    public static ReplicationRecord Begin(
        ClusterView view,
        Observations seen,
        RoleName name,
        DatabaseUpgradeRequest request,
        IReadOnlyDictionary<NodeName, int?> majors
    )
    {
        var role = Find(view, name);
        RequireFormat(view, name, "database upgrade");
        Planner.RequireNoMaintenance(view, name, seen.Wall);
        RewindRequests.RequireNone(view, name);
        var status = $"See 'holdfast database status {name}'.";
        if (view.ReplicationOf(name) is { Upgrade: { } running } && running.IsRunning())
            throw Refuse("upgrade-running", $"Database {name} is already being upgraded or checked.", status);
        if (view.ReplicationOf(name) is not { } record || view.PrimaryReportOf(name) is not { Version: { } version })
            throw Refuse("no-primary", $"Database {name} has no running primary to upgrade.", status);

        var (from, to) = (ServerSample.MajorOf(version), majors.GetValueOrDefault(record.Primary.Node));
        foreach (var node in role.PossibleOwners)
        {
            if (!Planner.IsUp(view, seen, node) || view.CopyOn(name, node) is null)
                throw Refuse("member-down", $"Member {node} of database {name} is not running.", status);
            if (majors.GetValueOrDefault(node) is not { } found)
                throw Refuse(
                    "programs-missing",
                    $"Node {node} has no PostgreSQL server in {request.Bin}.",
                    "Install the new version on every member."
                );
            if (to is not null && found != to)
                throw Refuse(
                    "programs-missing",
                    $"{request.Bin} is PostgreSQL {found} on {node}, but {to} on the primary.",
                    "Install the same version on every member."
                );
        }

        if (to <= from)
            throw Refuse(
                "not-newer",
                $"{request.Bin} is PostgreSQL {to}, and {name} runs {from}.",
                $"After a minor update, run: holdfast database restart {name}"
            );
        var id = Guid.NewGuid().ToString("N");
        return record with
        {
            Upgrade = new(id, MajorUpgradePhase.Checking, from, to!.Value, request.Bin, request.DryRun),
        };
    }

    public static ReplicationRecord RollBack(ClusterView view, RoleName name)
    {
        var role = Find(view, name);
        if (view.RollbackVersion(name) is null)
            throw Refuse(
                "no-way-back",
                $"Database {name} has no kept copy from before an upgrade.",
                "Restore a backup instead."
            );
        if (
            role.Desired != DesiredState.Offline
            || view.Placements.Any(one => one.Key.Role == name && !one.Value.Value.IsFree)
        )
            throw Refuse(
                "not-stopped",
                $"Database {name} is not stopped.",
                $"Stop it first: holdfast role stop {name} --wait"
            );

        var record = view.ReplicationOf(name)!;
        return MajorUpgradeRules.RollBack(record, PostgresSettings.Find(role)!.Bin);
    }

    public static void RequireFormat(ClusterView view, RoleName name, string command) =>
        RecordFormat.RequireKey(
            command,
            ReplicationSpec.OperationsFormat,
            view.Settings?.Format ?? RecordFormat.First,
            $"Database {name}"
        );
}
