using System.Collections.Immutable;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Keeps a role that is created again from promoting an outdated copy of its deleted predecessor.</summary>
internal static class DatabaseReuse
{
    /// <summary>What to keep when a role is deleted; null unless it is a database that had a primary.</summary>
    public static DeletedDatabase? Remember(ClusterView view, RoleName name) =>
        view.Roles.GetValueOrDefault(name).Value is { } role
        && PostgresSettings.Find(role) is { } settings
        && view.ReplicationOf(name)?.Primary.Node is { } primary
            ? new(
                primary,
                role.PossibleOwners.Union([primary]).ToImmutableSortedDictionary(node => node.Value, settings.DataOn)
            )
            : null;

    /// <summary>Returns a warning if a new role reuses the directories, and null if it does not.</summary>
    /// <exception cref="HoldfastException">It reuses some, but not the last primary's.</exception>
    public static string? Check(DeletedDatabase deleted, RoleSpec role)
    {
        var settings = PostgresSettings.Find(role)!;
        var reused = role
            .PossibleOwners.Where(node => deleted.Directories.GetValueOrDefault(node.Value) == settings.DataOn(node))
            .ToList();
        if (reused.Count == 0 || settings.Replication.IsRestored)
            return null;
        if (reused.Contains(deleted.Primary))
            return $"Database {role.Name} reuses any data that the deleted role of that name left on {string.Join(", ", reused)}.";

        SpecProblem problem = new(
            $"roles.{role.Name}.resources.{settings.Replication.Resource}.{PostgresKeys.Data}",
            $"would reuse standbys of the deleted role {role.Name}, whose latest commits are in "
                + $"{deleted.Directories[deleted.Primary.Value]} on node {deleted.Primary}. "
                + "Include that node and directory, or choose another directory for a new database."
        );
        throw DeclarationErrors.Of([problem]);
    }
}
