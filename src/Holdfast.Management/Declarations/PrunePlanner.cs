using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Policies;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Declarations;

/// <summary>Decides what a prune removes, users before what they use. What is still needed stays. Pure.</summary>
/// <param name="after">All objects, once the files are applied.</param>
/// <param name="historyRoles">The database roles that hold the service's history.</param>
internal sealed class PrunePlanner(
    ObjectSet after,
    ClusterDeclarations cluster,
    IReadOnlyList<VaultRecord> vaults,
    IReadOnlyCollection<string> historyRoles
)
{
    private readonly List<Removal> _removals = [];
    private readonly List<string> _warnings = [];

    /// <param name="declared">The objects in the files.</param>
    /// <param name="others">Their roles, jobs, syncs and calendars; null for none.</param>
    public (IReadOnlyList<Removal> Removals, IReadOnlyList<string> Warnings) Plan(
        IReadOnlyList<DeclaredObject> declared,
        DeclarationResult? others,
        IReadOnlyList<Policy> policies
    )
    {
        var replaced = policies.Select(policy => PolicyIdentities.FindStored(policy, cluster.Policies)?.Name);
        foreach (var name in cluster.Policies.Select(policy => policy.Name).Except(replaced))
            _removals.Add(new(Removal.Policy, name!));

        var roles = PlanRoles([.. others?.Roles ?? []], policies);

        // A deleted job counts as a user until it has stopped.
        var calendars = others?.Calendars.Select(calendar => calendar.Name) ?? [];
        foreach (var calendar in cluster.Calendars.ExceptBy(calendars, one => one.Name))
            Decide(new(Removal.Calendar, calendar.Name), WhyNeeded(calendar, roles, policies));

        foreach (var kind in ObjectKind.All.Where(one => one.HasNames).Reverse())
        {
            var names = declared.Where(one => one.Kind == kind).Select(one => one.Name).ToHashSet();
            var missing = after[kind].Where(one => !names.Contains(one.Key) && !kind.IsBuiltIn(one.Key, one.Value));
            foreach (var (name, value) in missing)
            {
                var reason = kind switch
                {
                    UserKind when UserKind.IsAdmin(value) => WhyAdminNeeded(declared),
                    ChannelKind => WhyChannelNeeded(name, declared, policies),
                    VaultKind => WhyNeeded(vaults.First(vault => vault.Name == name), roles, policies),
                    _ => null,
                };
                Decide(new(kind.Name, name), reason);
                if (kind is VaultKind && reason is null && VaultKind.Parse(value).VaultPassword is not null)
                    _warnings.Add(
                        $"Unregistering vault {name} deletes its sealed password. "
                            + "Its data stays, and can be opened with its recovery sheet."
                    );
                if (kind is AlertRuleKind && AlertRuleKind.FindBuiltIn(name) is not null)
                    _warnings.Add($"Alert rule {name} is built in, so deleting it restores its defaults.");
            }
        }

        if (after.Of<ChannelKind>().Count is > 0 and var all && _removals.Count(one => one.Kind == "Channel") == all)
            _warnings.Add("No channel remains, so alerts are no longer sent.");
        return (_removals, _warnings);
    }

    private static IEnumerable<string> UsedBy(RoleSpec role) =>
        role
            .Affinity.Select(other => other.Role)
            .Concat(role.SharedVolumes)
            .Select(name => name.Value)
            .Concat(role.Sync?.Endpoints.Select(endpoint => endpoint.Role?.Value) ?? [])
            .Append(role.StandbyOf?.Value)
            .OfType<string>();

    private static string? WhyNeeded(CalendarInfo calendar, List<RoleSpec> roles, IReadOnlyList<Policy> policies) =>
        calendar.Jobs is [var job, ..] ? $"job {job} still uses it"
        : roles.Find(role => Configuration.Jobs.JobReading.Find(role)?.Job.Calendars.Contains(calendar.Name) == true)
            is { } user
            ? $"job {user.Name} uses it"
        : policies.FirstOrDefault(policy => policy.Schedule.Rules.Values.Any(rule => Mentions(rule, calendar.Name)))
            is { } policy
            ? $"policy {policy.Name} uses it"
        : null;

    private static string? WhyNeeded(VaultRecord vault, List<RoleSpec> roles, IReadOnlyList<Policy> policies)
    {
        if (policies.FirstOrDefault(one => one.AllVaults.Contains(vault.Name)) is { } policy)
            return $"policy {policy.Name} uses it";
        if (vault.SheetUnsaved)
            return "its recovery sheet has not been saved";

        // Unregistering deletes the server's credentials, which that job needs.
        var user = roles.Find(role =>
            role.Resources.SelectMany(resource => resource.Properties.Values).Any(one => one.Text == vault.Location)
        );
        return user is null ? null : $"{user.Name} uses it";
    }

    private static bool Mentions(PropertyValue value, string text) =>
        value.ToString().Contains(text, StringComparison.Ordinal);

    private static Removal RemovalOf(RoleSpec role) =>
        new(
            role.Sync is not null ? Removal.Sync
                : role.IsJobOnly() ? Removal.Job
                : Removal.Role,
            role.Name.Value
        );

    /// <returns>The roles that remain.</returns>
    private List<RoleSpec> PlanRoles(List<RoleSpec> declared, IReadOnlyList<Policy> policies)
    {
        List<RoleSpec> kept = [.. declared, .. cluster.Temporary];
        var missing = cluster
            .Roles.Select(role => role.Spec)
            .ExceptBy(kept.Select(role => role.Name), role => role.Name)
            .ToList();
        while (missing.Find(role => WhyNeeded(role, kept, policies) is not null) is { } needed)
        {
            Decide(RemovalOf(needed), WhyNeeded(needed, kept, policies));
            missing.Remove(needed);
            kept.Add(needed);
        }

        while (missing.Count > 0)
        {
            var used = missing.SelectMany(UsedBy).ToHashSet();
            var unused = missing.FindAll(role => !used.Contains(role.Name.Value)) is [_, ..] some ? some : missing;
            _warnings.AddRange(
                from role in unused
                where RemovalOf(role).Kind == Removal.Role && role.Desired == DesiredState.Online
                select $"Deleting role {role.Name} stops it."
            );
            _removals.AddRange(unused.Select(RemovalOf).OrderBy(one => one.Kind, StringComparer.Ordinal));
            missing = [.. missing.Except(unused)];
        }

        return kept;
    }

    private string? WhyNeeded(RoleSpec role, List<RoleSpec> kept, IReadOnlyList<Policy> policies)
    {
        var name = role.Name.Value;
        if (role.Name == ManagementRole.Name)
            return "it runs the management service";
        if (historyRoles.Contains(name))
            return "it stores the management history";
        if (
            role.Resources.Any(resource => resource.Type == FleetServerLink.ResourceType)
            && policies.FirstOrDefault(one => one.Fleet is not null) is { } fleet
        )
            return $"policy {fleet.Name} backs up fleet machines";
        if (kept.Find(other => UsedBy(other).Contains(name)) is { } user)
            return $"{user.Name} depends on it";
        var policy = policies.FirstOrDefault(one => one.Things.Any(item => item.With?.Split('/')[0] == name));
        return policy is null ? null : $"policy {policy.Name} follows it";
    }

    private string? WhyAdminNeeded(IReadOnlyList<DeclaredObject> declared)
    {
        var admins = declared.Count(one => one.Kind is UserKind && UserKind.IsAdmin(one.Value));
        return admins == 0 ? "the files declare no administrator"
            : admins == 1 && SettingsKind.Parse(after.Of<SettingsKind>()[""]).SecondPerson.IsOn
                ? "approvals need two administrators"
            : null;
    }

    private static string? WhyChannelNeeded(
        string name,
        IReadOnlyList<DeclaredObject> declared,
        IReadOnlyList<Policy> policies
    )
    {
        if (policies.FirstOrDefault(one => one.AlertChannels.Contains(name)) is { } policy)
            return $"policy {policy.Name} uses it";
        var user = declared.FirstOrDefault(one =>
            one.Kind is ReportKind
                ? ReportKind.Parse(one.Value).Channel == name
                : one.Kind is AlertRuleKind && AlertRuleKind.ChannelsOf(one.Value).Contains(name)
        );
        return user is null ? null : $"{user.Kind.LabelOf(user.Name)} uses it";
    }

    private void Decide(Removal removal, string? whyNeeded)
    {
        if (whyNeeded is null)
            _removals.Add(removal);
        else
            _warnings.Add($"{removal.Kind} {removal.Name} is not in the files, but stays, because {whyNeeded}.");
    }
}
