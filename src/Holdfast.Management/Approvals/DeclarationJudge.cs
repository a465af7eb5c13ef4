using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;
using YamlDotNet.RepresentationModel;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Management.Approvals;

/// <summary>Judges the requests that declare, run or delete roles, jobs, syncs and policies.</summary>
internal sealed class DeclarationJudge(
    AgentLink agent,
    PolicyDesk policies,
    Vaults.VaultDesk vaults,
    IDeclarationSchema schema
)
{
    private const int MostNamed = 5;

    public static string Describe(DestructiveAct act, IReadOnlyList<string> names) =>
        names.Count == 0
            ? act.Sentence
            : $"{act.Sentence}: {string.Join(", ", names.Take(MostNamed))}"
                + (names.Count > MostNamed ? $" and {names.Count - MostNamed} more" : "");

    /// <summary>Goes by the type alone: the other keys are valid only together with the role.</summary>
    public static Impact OfAddedResource(string role, string yaml)
    {
        var type =
            new YamlReading("resource").Load(yaml)
                is [{ RootNode: YamlMappingNode { Children: [{ Value: YamlMappingNode keys }] } }]
            && keys.Children.TryGetValue("type", out var name)
                ? RoleEffects.OfResourceType(name.ToString())
                : null;
        return new(
            RoleApi.AddResource.Effects,
            $"Add a resource to role {role}",
            type is null ? RoleApi.AddResource.Acts : [DeclarationChange, .. type.Acts]
        );
    }

    public async Task<Impact> OfApplyAsync(string yaml, CancellationToken cancellationToken)
    {
        var plan = await policies.WouldApplyAsync(yaml, caller: null, cancellationToken);
        IEnumerable<(string Name, string Action)> changes =
        [
            .. plan.Changes.Select(change => (change.Role, change.Action)),
            .. (plan.Calendars ?? []).Select(change => (change.Calendar, change.Action)),
            .. (plan.Policies ?? []).Select(change => (change.Policy, change.Action)),
        ];
        List<Impact> parts = [new(Configures, "")];
        if (changes.Where(change => change.Action is not ("create" or "unchanged")).ToList() is [_, ..] changed)
        {
            var what = Describe(DeclarationChange, [.. changed.Select(change => change.Name)]);
            parts.Add(new(Configures, what, DeclarationChange));
        }

        parts.AddRange(PolicyDesk.PoliciesIn(yaml).Select(OfRetention));

        // A policy's own jobs are judged as the policy.
        if (PolicyDocuments.Of(yaml).Others is { Length: > 0 } others)
        {
            parts.AddRange(
                from role in schema.Read(others, "declaration", null).Roles
                select RoleEffects.OfDeclaring(role, plan.Changes.First(change => change.Role == role.Name.Value))
            );
        }

        return Impact.Combine(parts);
    }

    public Impact OfPolicy(Policy policy)
    {
        var batch = new PolicyBatch([PolicyIdentities.Resolve(policy, policies.All)], [], "");
        batch.RequireUnchanged(policies.All);
        return batch.Changes(policies.All) is [{ Action: "update" }]
            ? Impact.Combine([OfRetention(policy), new(Configures, $"Change policy {policy.Name}", DeclarationChange)])
            : OfRetention(policy);
    }

    /// <summary>The jobs of policies follow their vault, so a new location redirects every backup.</summary>
    /// <param name="needsApproval">Whether the request would be stored, where no secret may be.</param>
    public Impact OfVault(string name, VaultPut put, Func<Impact, bool> needsApproval)
    {
        var present = vaults.All.FirstOrDefault(vault => vault.Name == name);
        var (location, login) = VaultPlace.Split(put.Location ?? "");
        if (!policies.All.Any(policy => policy.AllVaults.Contains(name)) || present?.Location == location)
            return new(Configures, $"Save vault {name}");

        var impact = new Impact(Configures, $"Move vault {name} and its backups to {location}", VaultApi.Put.Acts);
        return (put.VaultPassword ?? (object?)put.Login ?? login) is null || !needsApproval(impact)
            ? impact
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "vault.invalid",
                $"location: moving vault {name} needs approval, so it cannot come with a password or login.",
                "Change the location first, and set the password or login afterwards. Nothing was changed."
            );
    }

    public async Task<Impact> OfRunAsync(string job, CancellationToken cancellationToken)
    {
        var detail = await agent.CallAsync(JobApi.Get.At(job), cancellationToken);
        return schema.Read(detail.Declaration, job, null).Roles is [var role]
            ? RoleEffects.OfRunning(role, hasRun: detail.Job.Last is not null)
            : new(Executes, $"Run job {job}", RoleEffects.JobActs);
    }

    public async Task<Impact> OfDeletionAsync(string role, CancellationToken cancellationToken) =>
        await policies.RolesAsync([role], cancellationToken) is [{ Sync: not null }]
            ? new(Deletes, Describe(SyncDelete, [role]), SyncDelete, RoleDelete)
            : new(Deletes, Describe(RoleDelete, [role]), RoleDelete);

    // A new policy prunes whatever a deleted one of the same name has left.
    private Impact OfRetention(Policy policy) =>
        PolicyIdentities.FindStored(policy, policies.All) switch
        {
            null when RetentionChange.RulesOf(policy).Any() => new(
                Deletes,
                $"Policy {policy.Name} will forget snapshots, keeping "
                    + string.Join(", ", RetentionChange.RulesOf(policy).Select(rule => $"{rule.Key} {rule.Value}")),
                RetentionLower,
                SnapshotForget,
                VaultPrune
            ),
            { } present when RetentionChange.Lowers(present, policy) => new(
                Deletes,
                $"Reduce the retention of policy {policy.Name}",
                RetentionLower
            ),
            _ => new(Configures, $"Save policy {policy.Name}"),
        };
}
