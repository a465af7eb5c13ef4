using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Repository;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Policies;

/// <summary>
/// Changes a policy's jobs without an apply. None of this starts a job that is stopped, or resumes one.
/// </summary>
internal sealed class PolicyJobService(
    AgentLink agent,
    PolicyDesk policies,
    VaultDesk vaults,
    FormatGuard format,
    FleetLink fleet,
    RepositoryDatabase repository
)
{
    // One transaction takes about a thousand.
    private const int JobsAtOnce = 250;

    /// <summary>Compares a policy with its jobs, and changes nothing.</summary>
    public JobReconciliation Compare(Policy policy, IReadOnlyCollection<RoleSpec> roles, int recordFormat) =>
        JobReconciliation.Of(
            policies.CompileFor(policy, policies.Histories, recordFormat),
            roles,
            recordFormat >= PolicyJobKeys.SinceFormat
        );

    /// <summary>Creates, updates and deletes what needs no confirmation. The caller has locked the policies.</summary>
    /// <param name="roles">All roles. It gets the jobs that were written, which other policies may share.</param>
    /// <param name="report">Takes a verb and the jobs that it was done to.</param>
    public async Task ReconcileAsync(
        Policy policy,
        List<RoleSpec> roles,
        int recordFormat,
        Action<string, IEnumerable<string>> report,
        CancellationToken token
    )
    {
        var canUpdate = recordFormat >= PolicyJobKeys.SinceFormat;
        if (canUpdate)
        {
            var continued = JobReconciliation.ContinueRoles(policies.Histories, policies.Compile(policy), roles, true);
            await policies.SaveAsync(continued, audit: null, token);
        }

        var plan = Compare(policy, roles, recordFormat);
        if (canUpdate)
        {
            var waiting = roles.ExceptBy(plan.Updates.Select(role => role.Name), role => role.Name);
            var marked = JobReconciliation
                .MarkMisdirected(policy.Identity, vaults.ForPolicies, policies.Histories, waiting)
                .ToList();
            await WriteAsync(marked, caller: null, token);
            Note("marked", marked);
        }

        await WriteAllAsync(isCheck: false);
        var surplus = PolicyPlan.SurplusLogJobs(policies.Compile(policy), roles);
        await DeleteAsync(surplus, caller: null, token);
        if (!surplus.IsEmpty)
            report("deleted", surplus);

        // A check may run on other nodes. If one of them refuses it, the items must still get their backups.
        await WriteAllAsync(isCheck: true);

        async Task WriteAllAsync(bool isCheck)
        {
            var missing = plan.Missing.RemoveAll(job => IsCheck(job.Role) != isCheck);
            await ApplyAsync(missing.Select(job => canUpdate ? job.DeclareWithDigest() : job.Declaration), null, token);
            Note("created", [.. missing.Select(job => job.Role)]);
            var updates = plan.Updates.RemoveAll(role => IsCheck(role) != isCheck);
            await WriteAsync(updates, caller: null, token);
            Note("updated", updates);
        }

        void Note(string verb, IReadOnlyList<RoleSpec> written)
        {
            if (written.Count == 0)
                return;
            var names = written.Select(role => role.Name).ToHashSet();
            roles.RemoveAll(role => names.Contains(role.Name));
            roles.AddRange(written);
            report(verb, written.Select(role => role.Name.Value));
        }

        static bool IsCheck(RoleSpec role) => PolicyPlan.ThingOf(role) is null;
    }

    /// <summary>Plans the changes that wait for confirmation.</summary>
    public async Task<(PolicyPreview Preview, JobReconciliation Changes)> PlanConfirmationAsync(
        string name,
        CancellationToken token
    )
    {
        var policy = policies.Require(name);
        var roles = await policies.RolesAsync(token);
        var recordFormat = await policies.ReadFormatAsync(token);
        var changes = Compare(policy, roles, recordFormat);
        var present = roles.ToDictionary(role => role.Name);
        var diff =
            from role in changes.HeldUpdates
            from change in SpecDiff.Between(JobDigest.Remove(present[role.Name]), JobDigest.Remove(role))
            select RoleMask.Of(change).ToString();
        var all = PolicyPlan.Preview(policies.CompileFor(policy, policies.Histories, recordFormat), roles);
        var unconfirmed = changes.Unconfirmed.ToHashSet();
        var preview = new PolicyPreview(
            all.Problems,
            [],
            string.Join('\n', diff.Concat(changes.Obsolete.Select(job => $"- roles.{job}"))),
            [.. all.Jobs.Where(job => unconfirmed.Contains(job.Name))]
        );
        return (preview, changes);
    }

    /// <exception cref="HoldfastException">Codes <c>policy.not-found</c> and <c>policy.invalid</c>.</exception>
    public async Task<PolicyPreview> ConfirmAsync(string name, Person by, CancellationToken token)
    {
        using var turn = await policies.LockAsync(token);
        var (preview, changes) = await PlanConfirmationAsync(name, token);
        new PolicyBatch([policies.Require(name)], [preview], "").ThrowIfInvalid(named: true);
        await WriteAsync(changes.HeldUpdates, by.Caller, token);
        await DeleteAsync(changes.Obsolete, by.Caller, token);
        return preview;
    }

    /// <summary>Returns the policy with its new name, and changes nothing.</summary>
    /// <exception cref="HoldfastException">
    /// Codes <c>policy.not-found</c>, <c>policy.invalid</c>, <c>format.not-yet</c>.
    /// </exception>
    public async Task<Policy> PlanRenameAsync(string name, string newName, CancellationToken token)
    {
        var policy = policies.Require(name);
        var problem =
            PolicyValidator.ProblemOfName(newName) is { } invalid ? new("name", invalid)
            : newName == name ? new("name", $"is {name} already.")
            : PolicyIdentities.FindConflict(policy with { Name = newName, Id = policy.Identity }, policies.All, []);
        if (problem is not null)
            new PolicyBatch([policy], [new([problem], [], "", [])], "").ThrowIfInvalid(named: false);
        await format.RequireAsync("Renaming a policy", token, PolicyJobKeys.SinceFormat);
        return PolicyIdentities.Rename(policy, newName);
    }

    /// <summary>Renames a policy. Its jobs keep their names and all their other keys.</summary>
    public async Task<Done> RenameAsync(string name, string newName, Person by, CancellationToken token)
    {
        using var turn = await policies.LockAsync(token);
        var renamed = await PlanRenameAsync(name, newName, token);
        var roles = await policies.RolesAsync(token);

        // The policy first: a job that still has the former name belongs to it by its ID, and follows later.
        await policies.StoreAsync(new([renamed], [], ""), by.Did($"renamed policy {name} to {newName}"), token);
        await WriteAsync(JobReconciliation.Rename(renamed, roles), by.Caller, token);
        if (renamed.Fleet is not null)
            await fleet.SyncAsync(token);

        var done = new Done($"Policy {name} is now named {newName}. Its jobs and snapshots stay with it.");
        try
        {
            await repository.Operations.RenamePolicyAsync(name, newName, token);
            return done;
        }
        catch (HoldfastException down) when (down.Code == "repository.down")
        {
            return done with { Warning = $"The history database is down, so earlier runs stay listed under {name}." };
        }
    }

    /// <summary>Stores jobs as they are, except that each stays started or stopped as it is then.</summary>
    public Task WriteAsync(IEnumerable<RoleSpec> jobs, string? caller, CancellationToken token) =>
        ApplyAsync(
            jobs.Select(job => DeclarationWriter.Write(job with { Desired = DesiredState.Online })),
            caller,
            token
        );

    private async Task ApplyAsync(IEnumerable<string> declarations, string? caller, CancellationToken token)
    {
        foreach (var some in declarations.Chunk(JobsAtOnce))
            await agent.CallAsync(ClusterApi.Apply.With("dryRun", false), string.Join("\n---\n", some), token, caller);
    }

    private async Task DeleteAsync(IEnumerable<string> jobs, string? caller, CancellationToken token)
    {
        foreach (var job in jobs)
            await agent.CallAsync(RoleApi.Delete.At(job), token, caller);
    }
}
