using System.Net;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Agent.Declarations;

/// <summary>Checks replicated databases against other roles: ports, data directories and <c>standby-of</c>.</summary>
internal static class DatabaseRelations
{
    /// <param name="isComplete">Whether <paramref name="all"/> is the whole cluster, not just one file.</param>
    public static IEnumerable<SpecProblem> Validate(RoleSpec role, IReadOnlyCollection<RoleSpec> all, bool isComplete)
    {
        if (role.StandbyOf is { } name && WhyNoStandby(role, name, all, isComplete) is { } reason)
            yield return new($"roles.{role.Name}.standby-of", reason);
        foreach (var problem in SharedAddresses(role, all))
            yield return problem;
        if (!PortsOf(role).Any() && role.Resources.All(resource => RoleDisks.FolderOf(resource) is null))
            yield break;

        foreach (
            var other in all.Where(other =>
                other.Name != role.Name && (role.Replication ?? other.Replication) is not null
            )
        )
        {
            var shared = role.Replication is null ? SharedNodes(other, role) : SharedNodes(role, other);
            if (shared.Count == 0)
                continue;

            foreach (
                var (path, port) in PortsOf(role).IntersectBy(PortsOf(other).Select(used => used.Port), own => own.Port)
            )
                yield return new(path, $"role {other.Name} also uses port {port} on node {shared[0]}; choose another.");
            if (
                (role.Replication is null ? DataOverlap(other, role, shared) : DataOverlap(role, other, shared)) is
                { } overlap
            )
                yield return overlap;
        }
    }

    private static string? WhyNoStandby(
        RoleSpec role,
        RoleName name,
        IReadOnlyCollection<RoleSpec> all,
        bool isComplete
    )
    {
        if (all.FirstOrDefault(other => other.Name == name) is not { } database)
        {
            var databases = all.Where(other => other.Replication is not null).Select(other => other.Name.Value);
            return isComplete ? NearestName.Sentence("replicated database", name.Value, databases) : null;
        }

        return database.Replication is null ? $"names {name}, which has no postgresql resource."
            : SharedNodes(database, role).Count == 0 ? $"names {name}, but no possible owner is one of its members."
            : null;
    }

    private static IEnumerable<SpecProblem> SharedAddresses(RoleSpec role, IReadOnlyCollection<RoleSpec> all) =>
        from own in AddressesOf(role)
        from other in all
        where other.Name != role.Name && !other.Deleting && (ServesDatabase(role) || ServesDatabase(other))
        where AddressesOf(other).Any(used => used.Address.Equals(own.Address))
        select new SpecProblem(own.Path, $"{own.Address} is the address of role {other.Name}; choose another.");

    private static bool ServesDatabase(RoleSpec role) => role.Replication is not null || role.StandbyOf is not null;

    private static IEnumerable<(string Path, IPAddress Address)> AddressesOf(RoleSpec role) =>
        from resource in role.Resources
        where resource.Type == AddressResourceType.TypeName
        select (ResourceProperties.PathOf(role, resource, "address"), AddressResourceType.PrefixOf(resource).Address);

    private static List<NodeName> SharedNodes(RoleSpec database, RoleSpec other) =>
        [.. database.PossibleOwners.Where(node => other.PossibleOwners.IsEmpty || other.PossibleOwners.Contains(node))];

    private static IEnumerable<(string Path, int Port)> PortsOf(RoleSpec role)
    {
        foreach (var resource in role.Resources)
        {
            var settings = resource.Type == PostgresKeys.Type ? PostgresSettings.Of(role, resource) : null;
            if ((settings?.Port ?? resource.Port()) is { } port)
                yield return (ResourceProperties.PathOf(role, resource, PostgresKeys.Port), port);
            if (settings?.HealthPort is { } healthPort)
                yield return (ResourceProperties.PathOf(role, resource, PostgresKeys.HealthPort), healthPort);
        }
    }

    private static SpecProblem? DataOverlap(RoleSpec role, RoleSpec other, List<NodeName> shared)
    {
        if (PostgresSettings.Find(role) is not { } own)
            return null;

        var theirs = PostgresSettings.Find(other);
        var overlaps =
            from node in shared
            from used in other.Resources.Select(RoleDisks.FolderOf).Append(theirs?.DataOn(node)).OfType<string>()
            where RoleDisks.Overlap(own.DataOn(node), used)
            select new SpecProblem(
                $"roles.{role.Name}.resources.{own.Replication.Resource}.{PostgresKeys.Data}",
                $"{own.DataOn(node)} overlaps {used} of role {other.Name} on node {node}; choose another directory."
            );
        return overlaps.FirstOrDefault();
    }
}
