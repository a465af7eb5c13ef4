using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>What may change in a replicated database, and what a change does.</summary>
internal static class DatabaseChanges
{
    public static IEnumerable<SpecProblem> Validate(RoleSpec? before, RoleSpec after, ClusterView view)
    {
        var root = $"roles.{after.Name}";
        var (old, next) = (before is null ? null : PostgresSettings.Find(before), PostgresSettings.Find(after));
        foreach (var node in next is null ? [] : after.PossibleOwners)
        {
            if (view.Nodes.GetValueOrDefault(node).Value is { Kind: NodeKind.Witness })
                yield return new($"{root}.possible-owners", $"names {node}, a witness, which cannot run a database.");
        }

        var first = view.ReplicationOf(after.Name)?.Primary.Node ?? next?.Adopt?.Node;
        if (
            first is { } needed
            && next?.Replication.WhyNeverPromoted(needed) is not null
            && old?.Replication.WhyNeverPromoted(needed) is null
        )
        {
            var key = next.Replication.Delayed.Contains(needed) ? PostgresKeys.ApplyDelay : PostgresKeys.NeverPromote;
            yield return new(
                $"{root}.resources.{next.Replication.Resource}.{key}",
                $"names {needed}, which is or becomes the primary. Move the role first: holdfast role move {after.Name}"
            );
        }

        if (before is null)
            yield break;
        foreach (var problem in ValidateIdentity(before, after))
            yield return problem;
        if (old is null || next is null || old.Replication.Resource != next.Replication.Resource)
            yield break;

        foreach (var (name, running) in ResumeRules.AreSupported(view) ? [] : LoweredLimits(old, next, view))
        {
            yield return new(
                $"{root}.resources.{next.Replication.Resource}.{PostgresKeys.Parameters}.{name}",
                $"cannot be lowered below {running}, which the primary runs with, until all nodes are upgraded. "
                    + "Run 'holdfast cluster upgrade --finish' first."
            );
        }

        if (RestoreSource.ReplacesSource(old.Restore) && next.Restore.IsEmpty && view.ReplicationOf(after.Name) is null)
        {
            yield return new(
                $"{root}.resources.{next.Replication.Resource}.{PostgresKeys.Restore}",
                "cannot be removed before the database is restored, because an empty one would take its place. "
                    + "Keep the key, or delete the role."
            );
        }

        if (old is { Adopt: not null, PgHba: [] } && next is { Adopt: null, PgHba: [PostgresSettings.DefaultPgHba] })
        {
            yield return new(
                $"{root}.resources.{next.Replication.Resource}.{PostgresKeys.PgHba}",
                "would admit every address once 'adopt' is removed; set it, or keep the adopted rules with []."
            );
        }

        if (view.ReplicationOf(after.Name)?.Primary.Node is { } primary && Removed(before, after).Contains(primary))
        {
            yield return new(
                $"{root}.possible-owners",
                before.PossibleOwners.Intersect(after.PossibleOwners).Select(node => node.Value).FirstOrDefault()
                    is { } staying
                    ? $"omits {primary}, the primary. Move the role first: "
                        + $"holdfast role move {after.Name} --to {staying}"
                    : $"omits {primary}, the primary, and every other member. First add the new members, "
                        + "then move the role to one of them, and then remove the old ones."
            );
        }
    }

    /// <summary>Refuses a change that would make the role mean another database than the one that runs.</summary>
    public static IEnumerable<SpecProblem> ValidateIdentity(RoleSpec before, RoleSpec after)
    {
        var (root, old, next) = ($"roles.{after.Name}", PostgresSettings.Find(before), PostgresSettings.Find(after));
        if (old?.Replication.Resource != next?.Replication.Resource)
        {
            return
            [
                new(
                    $"{root}.resources",
                    "a postgresql resource cannot be added to, renamed in or removed from an existing role. "
                        + "Delete the role, which keeps its data, and create it again."
                ),
            ];
        }

        return old is null || next is null
            ? []
            : from change in FixedKeysChanged(old, next, before.PossibleOwners.Intersect(after.PossibleOwners))
            select new SpecProblem(
                $"{root}.resources.{next.Replication.Resource}.{change.Key}",
                $"cannot change after the database is created; it is {change.Value}."
            );
    }

    /// <summary>The effects that the changed keys alone do not show.</summary>
    public static IEnumerable<string> Warnings(RoleSpec? before, RoleSpec after, ClusterView view)
    {
        if (PostgresSettings.Find(after) is not { } next)
            yield break;

        var name = $"Database {after.Name}";
        foreach (var parameter in next.Parameters.Keys)
        {
            if (
                LimitFloors.Least(parameter) is > 0 and var least
                && PostgresParameters.Number(next.Parameters, parameter) < least
            )
                yield return $"{name}: {parameter} cannot be below {least}. The database is degraded until you raise it.";
        }

        if (before is null || PostgresSettings.Find(before) is not { } old)
            yield break;

        var reset = PostgresParameters.LoweredLimits(old.Parameters, next.Parameters).Except(next.Parameters.Keys);
        var parameters = PostgresParameters.NeedingRestart(old.Parameters, next.Parameters).Except(reset).ToList();
        if (parameters.Count > 0)
        {
            yield return $"{name}: changing {string.Join(", ", parameters)} needs a rolling restart. "
                + "The members restart one at a time, which disconnects their clients.";
        }

        var belowPrimary = LoweredLimits(old, next, view).Select(limit => limit.Key);
        foreach (var parameter in PostgresParameters.LoweredLimits(old.Parameters, next.Parameters).Union(belowPrimary))
        {
            yield return next.Parameters.ContainsKey(parameter)
                ? $"{name}: to lower {parameter}, the primary restarts in place before the standbys."
                : $"{name}: {parameter} keeps its present value. To change it, set the value.";
        }

        if (old.Bin != next.Bin)
            yield return $"{name}: the new 'bin' applies after 'holdfast database restart {after.Name}'.";
        if (old.Replication.Mode != next.Replication.Mode && next.Replication.Mode == ReplicationMode.Asynchronous)
            yield return $"{name}: with asynchronous replication, a failover can lose acknowledged commits.";
        foreach (var node in Removed(before, after))
            yield return $"{name}: the server on {node} stops. Its data stays in {old.DataOn(node)}.";
    }

    /// <summary>What remains of a database after its role is deleted, as sentences to append; empty for other roles.</summary>
    public static string DescribeKeptData(RoleSpec role, ClusterView view)
    {
        if (PostgresSettings.Find(role) is not { } settings)
            return "";

        var places = role
            .PossibleOwners.GroupBy(settings.DataOn)
            .Select(nodes => $"{nodes.Key} on {string.Join(", ", nodes)}");
        var readers = view
            .Roles.Values.Select(other => other.Value)
            .Where(other => other.StandbyOf == role.Name && !other.Deleting);
        return $" Its data stays in {string.Join(" and in ", places)}. Any diverged WAL stays beside it, in a directory ending in .holdfast."
            + (view.ReplicationOf(role.Name) is { } record ? $" The last primary was {record.Primary.Node}." : "")
            + string.Concat(readers.Select(reader => $" Role {reader.Name} depends on it; delete that too."))
            + string.Concat(DatabaseJobs.Of(view, role.Name).Select(job => $" Job {job} fails until you delete it."));
    }

    /// <summary>A higher value that has not reached the primary, such as one that does not start, can be taken back.</summary>
    private static IEnumerable<KeyValuePair<string, int>> LoweredLimits(
        PostgresSettings old,
        PostgresSettings next,
        ClusterView view
    ) =>
        view.ReplicationOf(old.Role) is { } record && view.ReportOf(old.Role, record.Primary.Node)?.Limits is { } limits
            ? limits.Where(limit =>
                PostgresParameters.Number(next.Parameters, limit.Key) is { } wanted
                && wanted != PostgresParameters.Number(old.Parameters, limit.Key)
                && wanted < limit.Value
            )
            : [];

    private static IEnumerable<NodeName> Removed(RoleSpec before, RoleSpec after) =>
        before.PossibleOwners.Except(after.PossibleOwners);

    private static IEnumerable<(string Key, string Value)> FixedKeysChanged(
        PostgresSettings old,
        PostgresSettings next,
        IEnumerable<NodeName> staying
    )
    {
        if (old.Port != next.Port)
            yield return (PostgresKeys.Port, $"{old.Port}");
        if (old.User != next.User)
            yield return (PostgresKeys.User, old.User);
        if (old.Data != next.Data)
            yield return (PostgresKeys.Data, old.Data);
        else if (old.Adopt is { } adopt && staying.Contains(adopt.Node) && next.DataOn(adopt.Node) != adopt.Data)
            yield return (PostgresKeys.AdoptData, $"{adopt.Data} on node {adopt.Node}");
        else if (next.Adopt is not null && next.Adopt.Node != old.Adopt?.Node)
            yield return (PostgresKeys.Adopt, old.Adopt?.Node.Value ?? "not set");
    }
}
