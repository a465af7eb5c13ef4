using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Recoveries;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Management.Declarations;

/// <summary>The roles, jobs, syncs, calendars and policies that administrators declared, each sorted by name.</summary>
/// <param name="Temporary">The roles that only serve a recovery. They are neither exported nor pruned.</param>
internal sealed record ClusterDeclarations(
    IReadOnlyList<(RoleSpec Spec, string Text)> Roles,
    IReadOnlyList<RoleSpec> Temporary,
    IReadOnlyList<CalendarInfo> Calendars,
    IReadOnlyList<Policy> Policies
)
{
    public static async Task<ClusterDeclarations> ReadAsync(ConfigurationContext context, IDeclarationSchema schema)
    {
        var (roles, temporary) = (new List<(RoleSpec, string)>(), new List<RoleSpec>());
        var syncs = (await context.Api.CallAsync(SyncApi.List)).Syncs.Select(sync => sync.Name);
        var names = (await context.Api.CallAsync(RoleApi.List)).Select(role => role.Name).Union(syncs);
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            if (await FindAsync(name, context) is not { Deleting: false } detail)
                continue;
            var read = schema.Read(detail.Declaration, $"role {name}", null);
            if (read.Roles is not [var role])
                throw Configuration.DeclarationErrors.Of(read.Problems);
            if (role.Resources.Any(resource => RecoveryResources.KindOf(resource.Type) is not null))
                temporary.Add(role);
            else if (!IsDerived(role))
                roles.Add((role, detail.Declaration));
        }

        var calendars = await context.Api.CallAsync(JobApi.ListCalendars);
        return new(
            roles,
            temporary,
            [.. calendars.OrderBy(calendar => calendar.Name, StringComparer.Ordinal)],
            [.. (await context.Api.CallAsync(PolicyApi.List)).Select(policy => policy with { Revision = null })]
        );
    }

    // The job of a policy, or a one-time job such as a restore.
    private static bool IsDerived(RoleSpec role) =>
        PolicyJobKeys.JobOf(role)?.Properties is { } job
        && (job.ContainsKey(PolicyJobKeys.Policy) || job.ContainsKey("remove-after"));

    private static async Task<RoleDetail?> FindAsync(string name, ConfigurationContext context)
    {
        try
        {
            return await context.Api.CallAsync(RoleApi.Get.At(name));
        }
        catch (HoldfastException gone) when (gone.Kind == ErrorKind.NotFound)
        {
            return null;
        }
    }
}
