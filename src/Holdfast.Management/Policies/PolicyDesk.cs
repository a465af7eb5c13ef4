using System.Collections.Immutable;
using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Collecting;
using Holdfast.Management.Fleet;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Machines;
using Holdfast.Management.People;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Policies;

/// <summary>The policies: kept as documents, and as the jobs that they are compiled into. The jobs are roles of the cluster, so protection goes on without this service.</summary>
internal sealed class PolicyDesk(AgentLink agent, Documents documents, ClusterFollower follower, MachineWatch machines,
    VaultDesk vaults, FleetLink fleet, Recoveries.FormatGuard format, IDeclarationSchema schema)
{
    public const string Document = "policies";
    private readonly PolicyBook _book = new(schema);

    /// <summary>Gets every policy.</summary>
    public ImmutableArray<Policy> All => documents.Find(Document, PolicyJson.Default.PoliciesRecord)?.Policies ?? [];

    /// <summary>The same as people read them: each with its revision.</summary>
    public static Policy Numbered(Policy policy) => policy with { Revision = Revisions.Of(policy, PolicyJson.Default.Policy) };

    /// <summary>A policy.</summary>
    /// <exception cref="HoldfastException">Code <c>policy.not-found</c>.</exception>
    public Policy Require(string name) => All.FirstOrDefault(policy => policy.Name == name)
        ?? throw new HoldfastException(ErrorKind.NotFound, "policy.not-found", $"Policy {name} does not exist.", "List policies with 'holdfast policy list' or GET /api/v1/policies.");

    /// <summary>A policy with the things that it protects and its jobs, as things are now.</summary>
    public CompiledPolicy Compile(Policy policy) => Edition is var edition && edition.Compiled.TryGetValue(policy, out var compiled) ? compiled : PolicyCompiler.Compile(policy, edition.Vaults, edition.Inventory, schema);

    /// <summary>What a policy would change.</summary>
    public async Task<PolicyPreview> PreviewAsync(Policy policy, CancellationToken cancellationToken)
    {
        var roles = await RolesAsync(cancellationToken); // First: from then on the cluster was seen, and the inventory is not empty for want of that.
        var preview = PolicyPlan.Preview(await CompileForNodesAsync(policy, cancellationToken), roles);
        return FleetPolicyReport.Annotate(preview, policy, await FleetOfAsync([policy], cancellationToken));
    }

    /// <summary>Takes a policy: checked whole, kept, and its jobs brought to what it says.</summary>
    /// <exception cref="HoldfastException">Codes <c>policy.invalid</c>, naming every mistake, <c>policy.changed</c>; or what applying its jobs says.</exception>
    public async Task<PolicyPreview> PutAsync(string name, Policy policy, Person by, CancellationToken cancellationToken)
    {
        if (policy.Name != name) throw new HoldfastException(ErrorKind.Invalid, "policy.invalid", $"name: '{policy.Name}' does not match '{name}' in the URL.", "Nothing was changed.");
        var batch = new PolicyBatch([policy], [await PreviewAsync(policy, cancellationToken)], "");
        batch.ThrowIfInvalid(named: false);
        batch.RequireUnchanged(All);
        var (_, delay) = await TakeAsync(batch, by, cancellationToken);
        return delay is null ? batch.Previews[0] : batch.Previews[0] with { Warnings = batch.Previews[0].Warnings.Add(delay) };
    }

    /// <summary>Takes a declaration, which may have policies in it. Policies, their jobs, and the roles, jobs and calendars beside them are checked as one before anything changes.</summary>
    /// <exception cref="HoldfastException">Codes <c>declaration.invalid</c>, <c>policy.invalid</c>, naming every mistake, <c>policy.changed</c>; or what applying it says.</exception>
    public async Task<ApplyResponse> ApplyAsync(string yaml, Person by, CancellationToken cancellationToken)
    {
        if (await BatchAsync(yaml, cancellationToken) is not { } batch) return await ApplyAsync(yaml, dryRun: false, by.Caller, cancellationToken);
        var changes = batch.Changes(All);
        var (applied, delay) = await TakeAsync(batch, by, cancellationToken);
        return Told(batch, changes, delay is null ? applied : applied with { Warnings = [.. applied.Warnings ?? [], delay.ToString()] });
    }

    /// <summary>What applying a declaration would change.</summary>
    /// <param name="caller">Who asks, as the node is told; null for the service itself.</param>
    /// <exception cref="HoldfastException">What <see cref="ApplyAsync(string, Person, CancellationToken)"/> would say of it.</exception>
    public async Task<ApplyResponse> WouldApplyAsync(string yaml, string? caller, CancellationToken cancellationToken) =>
        await BatchAsync(yaml, cancellationToken) is { } batch ? Told(batch, batch.Changes(All), await TryAsync(batch, caller, cancellationToken)) : await ApplyAsync(yaml, dryRun: true, caller, cancellationToken);

    /// <summary>The policies of a declaration.</summary>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>.</exception>
    public static ImmutableArray<Policy> PoliciesIn(string yaml) => PolicyDocuments.Of(yaml) is { Policies.Length: > 0 } documents ? Read(documents) : [];

    /// <summary>Removes a policy and retires its jobs; its snapshots stay.</summary>
    /// <exception cref="HoldfastException">Code <c>policy.not-found</c>.</exception>
    public async Task RemoveAsync(string name, Person by, CancellationToken cancellationToken)
    {
        var hasFleetItems = Require(name).Fleet is not null;
        var preview = PolicyPlan.Deletion(name, await RolesAsync(cancellationToken));
        // The jobs first: what breaks off between leaves a policy that can be removed again, and no jobs that are nobody's.
        await RetireAsync(preview.Jobs.Select(job => job.Name), by, cancellationToken);
        await documents.ChangeAsync(Document, PolicyJson.Default.PoliciesRecord, record => new PoliciesRecord([.. (record?.Policies ?? []).Where(other => other.Name != name)]), by.Did($"removed policy {name}"), cancellationToken);
        if (hasFleetItems) await fleet.SyncAsync(cancellationToken); // After a failure, the fleet watch retries and alerts.
    }

    /// <summary>The roles of the cluster as they are declared now, jobs among them.</summary>
    /// <exception cref="HoldfastException">Code <c>cluster.not-seen</c>, or what the node says.</exception>
    public async Task<IReadOnlyList<RoleSpec>> RolesAsync(CancellationToken cancellationToken)
    {
        // Compared with nothing, a policy would look as if it had no jobs, or meant no things.
        if (follower.Status is null) throw new HoldfastException(ErrorKind.Unavailable, "cluster.not-seen", "The management service has not loaded the cluster state yet.", "Try again in a moment.");
        // The followed status may lack a job that was created a moment ago.
        return await RolesAsync((await agent.CallAsync(RoleApi.List, cancellationToken)).Select(role => role.Name), cancellationToken);
    }

    /// <summary>Those of these roles that still exist.</summary>
    public async Task<IReadOnlyList<RoleSpec>> RolesAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        List<RoleSpec> roles = [];
        foreach (var name in names)
        {
            try
            {
                var detail = await agent.CallAsync(RoleApi.Get.At(name), cancellationToken);
                roles.AddRange(schema.Read(detail.Declaration, name, null).Roles);
            }
            catch (HoldfastException gone) when (gone.Kind == ErrorKind.NotFound)
            {
                // Deleted since the cluster was looked at.
            }
        }

        return roles;
    }

    /// <summary>Gives what came to be the jobs that a policy wants for it; nobody asked for it, so nothing else changes.</summary>
    /// <param name="roles">What there is (<see cref="RolesAsync(CancellationToken)"/>).</param>
    /// <param name="checks">Whether to create the check jobs, or all others.</param>
    /// <returns>The new jobs.</returns>
    public async Task<ImmutableArray<string>> GrowAsync(
        Policy policy, IReadOnlyList<RoleSpec> roles, bool checks, CancellationToken cancellationToken)
    {
        var compiled = checks ? await CompileForNodesAsync(policy, cancellationToken) : Compile(policy);
        var missing = PolicyPlan.ByItself(compiled, roles).RemoveAll(job => (job.Purpose == "check") != checks);
        if (!missing.IsEmpty) await ApplyAsync(string.Join("\n---\n", missing.Select(job => job.Declaration)), dryRun: false, caller: null, cancellationToken);
        return [.. missing.Select(job => job.Name)];
    }

    /// <summary>Deletes the jobs of <see cref="PolicyPlan.SurplusLogJobs"/>, and returns them. Their snapshots stay.</summary>
    public async Task<ImmutableArray<string>> DeleteSurplusLogJobsAsync(Policy policy, IReadOnlyList<RoleSpec> roles, CancellationToken cancellationToken)
    {
        var surplus = PolicyPlan.SurplusLogJobs(Compile(policy), roles);
        foreach (var job in surplus) await agent.CallAsync(RoleApi.Delete.At(job), cancellationToken);
        return surplus;
    }

    /// <summary>The policy and the thing that a job is for; null for one that somebody wrote by hand.</summary>
    public JobOrigin? OriginOf(string job) => Edition.Origins.GetValueOrDefault(job);

    private PolicyBook.Edition Edition => _book.Of(All, vaults.ForPolicies, machines.Inventory());

    /// <summary>Compiles jobs that every node can run, also during a rolling upgrade.</summary>
    private async Task<CompiledPolicy> CompileForNodesAsync(Policy policy, CancellationToken cancellationToken) =>
        await format.HasAsync(CheckJob.HealingFormat, cancellationToken)
            ? Compile(policy)
            : PolicyCompiler.Compile(policy, Edition.Vaults, Edition.Inventory, schema, canHeal: false);

    private static ImmutableArray<Policy> Read(PolicyDocuments documents)
    {
        var (policies, problems) = PolicyText.Read(documents.Policies, "declaration");
        return problems.IsEmpty ? policies : throw DeclarationErrors.Of(problems);
    }

    private static ApplyResponse Told(PolicyBatch batch, IReadOnlyList<PolicyChange> changes, ApplyResponse planned) =>
        planned with
        {
            Changes = [.. planned.Changes, .. batch.Retiring.Select(job => new RoleChange(job, "delete", [], [], IsJob: true))], Policies = changes,
            Warnings = (planned.Warnings ?? []).Concat(batch.ItemWarnings).ToList() is { Count: > 0 } warnings ? warnings : null,
        };

    /// <summary>A declaration as one batch, checked; null when there is no policy in it.</summary>
    private async Task<PolicyBatch?> BatchAsync(string yaml, CancellationToken cancellationToken)
    {
        var documents = PolicyDocuments.Of(yaml);
        if (documents.Policies.Length == 0) return null;
        var policies = Read(documents);
        // What a policy names may be declared in the same file; what is wrong with that is told by whoever applies it.
        var declared = documents.Others.Length == 0 ? [] : schema.Read(documents.Others, "declaration", null).Roles.Select(role => role.Name.Value);
        var roles = await RolesAsync(cancellationToken); // First: from then on the cluster was seen.
        var edition = Edition;
        var inventory = edition.Inventory with { Roles = [.. edition.Inventory.Roles.Union(declared)] };
        var view = await FleetOfAsync(policies, cancellationToken);
        var canHeal = await format.HasAsync(CheckJob.HealingFormat, cancellationToken);
        var previews = PolicyPlan.PreviewAll(
            policies.Select(policy => PolicyCompiler.Compile(policy, edition.Vaults, inventory, schema, canHeal)),
            roles);
        var annotated = previews.Zip(policies, (preview, policy) => FleetPolicyReport.Annotate(preview, policy, view));
        var batch = new PolicyBatch(policies, [.. annotated], documents.Others);
        batch.ThrowIfInvalid(named: true);
        batch.RequireUnchanged(All);
        return batch;
    }

    private async Task<FleetView> FleetOfAsync(ImmutableArray<Policy> policies, CancellationToken cancellationToken) =>
        policies.Any(policy => policy.Fleet is not null) ? await fleet.ReadAsync(cancellationToken) : FleetView.None;

    // Whole or not at all: what follows was possible a moment ago.
    private async Task<(ApplyResponse Applied, PolicyProblem? FleetDelay)> TakeAsync(PolicyBatch batch, Person by, CancellationToken cancellationToken)
    {
        await RequireFormatAsync(batch, cancellationToken);
        await TryAsync(batch, by.Caller, cancellationToken);
        var names = batch.Policies.Select(policy => policy.Name).ToHashSet(StringComparer.Ordinal);
        var changesFleet = batch.Policies.Concat(All.Where(policy => names.Contains(policy.Name))).Any(policy => policy.Fleet is not null);
        await documents.ChangeAsync(
            Document, PolicyJson.Default.PoliciesRecord, record =>
            {
                var present = record?.Policies ?? [];
                batch.RequireUnchanged(present); // Again, on what is there at that moment.
                return new PoliciesRecord([.. present.Where(other => !names.Contains(other.Name)), .. batch.Policies.Select(policy => policy with { Revision = null })]);
            }, by.Did($"set policy {string.Join(", ", names.Order(StringComparer.Ordinal))}"), cancellationToken);
        var applied = batch.Declaration.Length == 0 ? new ApplyResponse([]) : await ApplyAsync(batch.Declaration, dryRun: false, by.Caller, cancellationToken);
        await RetireAsync(batch.Retiring, by, cancellationToken);
        return (applied, changesFleet ? FleetPolicyReport.Delay(await fleet.SyncAsync(cancellationToken)) : null);
    }

    // The service can move to a node of record format 1, which would refuse the stored policy.
    private async Task RequireFormatAsync(PolicyBatch batch, CancellationToken cancellationToken)
    {
        if (batch.Policies.FirstOrDefault(policy => policy.Verification.Boot == true) is { } booting)
            Cluster.Upgrades.RecordFormat.RequireKey("verification.boot", 2, (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format, $"Policy {booting.Name}");
        if (batch.Policies.FirstOrDefault(policy => policy.Things.Any(item => item.Kind == ThingKind.Cluster)) is { } protecting)
            Cluster.Upgrades.RecordFormat.RequireKey("cluster", 2, (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format, $"Policy {protecting.Name}");
        if (batch.Policies.FirstOrDefault(policy => policy.Things.Any(item => item.Kind == ThingKind.Machine)) is { } whole)
            Cluster.Upgrades.RecordFormat.RequireKey("machine", 2, (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format, $"Policy {whole.Name}");
        if (batch.Policies.FirstOrDefault(policy => policy.Consistency is not null) is { } consistent)
            Cluster.Upgrades.RecordFormat.RequireKey(BackupSettings.ConsistencyKey, BackupSettings.ConsistencyFormat, (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format, $"Policy {consistent.Name}");
        if (batch.Policies.FirstOrDefault(policy => policy.Fleet is not null) is { } remote)
            Cluster.Upgrades.RecordFormat.RequireKey(FleetItemText.Key, Contracts.Fleet.FleetServerLink.SinceFormat, (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format, $"Policy {remote.Name}");
        foreach (var policy in batch.Policies.Where(policy => policy.Things.Any(item => item.SqlServer is not null)
            || policy.Fleet?.Any(item => item is not { SqlServer: null, MinSize: null }) == true))
        {
            var key = policy.Fleet?.Any(item => item.MinSize is not null) == true ? "min-size" : SqlServerSource.Key;
            var current = (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format;
            Cluster.Upgrades.RecordFormat.RequireKey(
                key, SqlServerSource.SinceFormat, current, $"Policy {policy.Name}");
        }

        if (batch.Policies.FirstOrDefault(PolicyChecks.NeedsHealingFormat) is { } reading)
        {
            var current = (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format;
            Cluster.Upgrades.RecordFormat.RequireKey(
                "verification.read", CheckJob.HealingFormat, current, $"Policy {reading.Name}");
        }

        foreach (var policy in batch.Policies)
        {
            if (DatabaseServerRules.FindNewKeys(policy).FirstOrDefault() is not { } key) continue;
            var current = (await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format;
            Cluster.Upgrades.RecordFormat.RequireKey(
                key, Contracts.Databases.EngineCapabilities.BinaryLogFormat, current, $"Policy {policy.Name}");
        }

        var items = batch.Policies.SelectMany(policy => policy.Things);
        if (items.FirstOrDefault(item => item is { AllowEmpty: true } or { Kind: ThingKind.Tree, Name: [_, .., '/'] }) is not { } newer) return;
        if ((await agent.CallAsync(UpgradeApi.Get, cancellationToken)).Format >= 2) return;
        throw new HoldfastException(ErrorKind.Conflict, "format.not-yet", $"{newer.Name}: allow-empty and a trailing slash need record format 2. Nothing was changed.",
            "Upgrade every node, then run 'holdfast cluster upgrade --finish'.");
    }

    private async Task<ApplyResponse> TryAsync(PolicyBatch batch, string? caller, CancellationToken cancellationToken) =>
        batch.Declaration is { Length: > 0 } declaration ? await ApplyAsync(declaration, dryRun: true, caller, cancellationToken) : new ApplyResponse([]);

    private async Task RetireAsync(IEnumerable<string> jobs, Person by, CancellationToken cancellationToken)
    {
        foreach (var job in jobs) await agent.CallAsync(RoleApi.Delete.At(job), cancellationToken, by.Caller);
    }

    private Task<ApplyResponse> ApplyAsync(string yaml, bool dryRun, string? caller, CancellationToken cancellationToken) =>
        agent.CallAsync(ClusterApi.Apply.With("dryRun", dryRun), yaml, cancellationToken, caller);
}
