using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>The backup jobs that name a replicated role. Pure.</summary>
internal static class DatabaseJobs
{
    private static readonly string[] KeysOfRole = ["data", "spool", "engine", "socket", "superuser"];

    /// <summary>The names of the jobs that back up a role.</summary>
    public static IEnumerable<RoleName> Of(ClusterView view, RoleName role) =>
        from job in view.Roles.Values.Select(versioned => versioned.Value)
        where !job.Deleting && job.Resources.Any(resource => SourceOf(resource) == role)
        select job.Name;

    /// <summary>The jobs that store a role's WAL, by name. A paused or stopped job counts: it needs the WAL later.</summary>
    public static IEnumerable<(RoleName Name, DatabaseJob Job, ResourceSpec Resource)> WalJobsOf(
        ClusterView view,
        RoleName role
    ) =>
        from job in view.Roles.Values.Select(versioned => versioned.Value)
        where !job.Deleting
        from resource in job.Resources
        where SourceOf(resource) == role.Role && resource.Text("type") == "log"
        orderby job.Name.Value
        select (job.Name, (DatabaseJob)JobKinds.OptionsOf(job.Name.Value, resource)!, resource);

    /// <summary>Colocates a job with the role that it names, unless it has a placement.</summary>
    public static RoleSpec Place(RoleSpec job) =>
        job is { Affinity.IsEmpty: true, PreferredOwners.IsEmpty: true, Resources: [var resource] }
        && SourceOf(resource) is { } source
            ? job with
            {
                Affinity = [new Affinity(source)],
            }
            : job;

    /// <summary>Checks a job against the roles that will exist.</summary>
    public static IEnumerable<SpecProblem> Validate(RoleSpec job, IReadOnlyDictionary<RoleName, RoleSpec> roles)
    {
        foreach (var resource in job.Resources.Where(IsDatabaseJob))
        {
            if (resource.Text(DatabaseJob.RoleKey) is not { } name)
                continue;
            if (
                SourceOf(resource) is not { } source
                || roles.GetValueOrDefault(source) is not { Replication: not null }
            )
                yield return Problem(DatabaseJob.RoleKey, $"is '{name}', which is not a replicated PostgreSQL role.");
            else if (!job.Affinity.Any(other => other.Required && other.Role == source))
                yield return Problem(DatabaseJob.RoleKey, $"needs the job to run with {name}; remove its placement.");

            foreach (var key in KeysOfRole.Where(resource.Properties.ContainsKey))
                yield return Problem(key, "cannot be combined with role, which determines it.");

            SpecProblem Problem(string key, string message) =>
                new(ResourceProperties.PathOf(job, resource, key), message);
        }
    }

    /// <summary>A job's properties for its worker, with what its role determines on this node.</summary>
    public static ImmutableSortedDictionary<string, PropertyValue> PropertiesOn(
        ClusterView view,
        ResourceSpec resource,
        NodeName node
    )
    {
        if (
            SourceOf(resource) is not { } source
            || !view.Roles.TryGetValue(source, out var role)
            || PostgresSettings.Find(role.Value) is not { } settings
        )
            return resource.Properties;

        var properties = resource
            .Properties.SetItem("data", PropertyValue.Of(settings.DataOn(node)))
            .SetItem("superuser", PropertyValue.Of(settings.User));
        return settings.Bin is null || properties.ContainsKey("programs")
            ? properties
            : properties.Add("programs", PropertyValue.Of(settings.Bin));
    }

    private static bool IsDatabaseJob(ResourceSpec resource) =>
        resource.Type == JobRoles.ResourceType && resource.Text("run") == DatabaseJob.Kind.Name;

    private static RoleName? SourceOf(ResourceSpec resource) =>
        IsDatabaseJob(resource) && resource.Text(DatabaseJob.RoleKey) is { } name && EntityName.IsValid(name)
            ? new RoleName(name)
            : null;
}
