using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Tells the administrator what a new role does with the data of its deleted predecessor.</summary>
internal static class DatabaseReuse
{
    private const string IfErased = "If that data was removed, the database starts empty.";

    /// <summary>Returns a warning if a deleted role of that name had data and no backup is restored.</summary>
    /// <exception cref="HoldfastException">It reuses outdated copies, which an older build would promote.</exception>
    public static string? Check(ClusterView view, RoleSpec role)
    {
        if (view.DeletedDatabaseOf(role.Name) is not { } deleted || role.Replication!.IsRestored)
            return null;

        var reused = role.PossibleOwners.Select(role.DirectoryOn).Intersect(deleted.AllDirectories()).ToList();
        var (name, nodes) = ($"Database {role.Name}", string.Join(", ", reused.Select(member => member.Node)));
        if (deleted.IsContinuedBy(role))
            return $"{name} reuses any data that the deleted role of that name left on {nodes}. {IfErased}";

        var latest = $"The deleted role of that name left its latest commits in {deleted.DescribeLatest()}.";
        if (reused.Count == 0)
        {
            return role.Replication.Adopt is null
                ? $"{name} starts empty, unless its directories hold older copies. {latest}"
                : $"{name} starts with the adopted data. {latest}";
        }

        if (RetirementRules.AreSupported(view))
        {
            return $"{name} reuses the copies on {nodes}, which may be outdated. {latest} "
                + "Unless one of these copies is known to have them, the role waits for a forced promotion. "
                + IfErased;
        }

        SpecProblem problem = new(
            $"roles.{role.Name}.resources.{role.Replication.Resource}.{PostgresKeys.Data}",
            $"would reuse standbys of the deleted role {role.Name}, whose latest commits are in "
                + $"{deleted.DescribeLatest()}. "
                + "Include that node and directory, or choose another directory for a new database."
        );
        throw DeclarationErrors.Of([problem]);
    }
}
