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
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>The policies: kept as documents, and as the jobs that they are compiled into. The jobs are roles of the cluster, so protection goes on without this service.</summary>
internal sealed class PolicyDesk(AgentLink agent, Documents documents, ClusterFollower follower, MachineWatch machines,
    VaultDesk vaults, FleetLink fleet, Recoveries.FormatGuard format, IDeclarationSchema schema)
    : IDisposable
{
    public const string Document = "policies";
    private readonly PolicyBook _book = new(schema);
    private readonly SemaphoreSlim _changing = new(1);

    public ItemHistories Histories =>
        documents.Find(StoredItemHistories.Document, StoredItemHistories.Default.ItemHistories) ?? ItemHistories.Empty;

    /// <summary>Gets every policy.</summary>
    public ImmutableArray<Policy> All => documents.Find(Document, PolicyJson.Default.PoliciesRecord)?.Policies ?? [];

    /// <summary>Gets a value that is equal for as long as every policy compiles to the same jobs.</summary>
    public (ImmutableArray<Policy>, ImmutableArray<VaultRecord>, PolicyInventory, ItemHistories) Inputs =>
        (All, vaults.All, machines.Inventory(), Histories);

    /// <summary>Gets what there is to protect.</summary>
    public PolicyInventory Inventory => Edition.Inventory;

    /// <summary>The same as people read them: each with its revision.</summary>
    public static Policy Numbered(Policy policy) => policy with { Revision = Revisions.Of(policy, PolicyJson.Default.Policy) };

    /// <summary>A policy.</summary>
    /// <exception cref="HoldfastException">Code <c>policy.not-found</c>.</exception>
    public Policy Require(string name) => All.FirstOrDefault(policy => policy.Name == name)
        ?? throw new HoldfastException(ErrorKind.NotFound, "policy.not-found", $"Policy {name} does not exist.", "List policies with 'holdfast policy list' or GET /api/v1/policies.");

    /// <summary>A policy with the things that it protects and its jobs, as things are now.</summary>
    public CompiledPolicy Compile(Policy policy) =>
        Edition is var edition && edition.Compiled.TryGetValue(policy, out var compiled) ? compiled
            : PolicyCompiler.Compile(policy, edition.Vaults, edition.Inventory, schema, histories: edition.Histories);

    /// <summary>Compiles jobs that every node can run, also during a rolling upgrade.</summary>
    public CompiledPolicy CompileFor(Policy policy, ItemHistories histories, int recordFormat)
    {
        var canHeal = recordFormat >= CheckJob.HealingFormat;
        return canHeal && histories == Histories
            ? Compile(policy)
            : PolicyCompiler.Compile(policy, Edition.Vaults, Edition.Inventory, schema, canHeal, histories);
    }

    /// <summary>Returns the cluster's record format. During an upgrade, this waits for nodes that are down.</summary>
    public async Task<int> ReadFormatAsync(CancellationToken cancellationToken)
    {
        await format.HasAsync(PolicyJobKeys.SinceFormat, cancellationToken);
        return format.Known;
    }

    /// <summary>What a policy would change.</summary>
    public Task<PolicyBatch> PlanAsync(Policy policy, CancellationToken cancellationToken) =>
        PlanAsync([policy], "", cancellationToken);

    /// <summary>Takes a policy: checked whole, kept, and its jobs brought to what it says.</summary>
    /// <exception cref="HoldfastException">Codes <c>policy.invalid</c>, naming every mistake, <c>policy.changed</c>; or what applying its jobs says.</exception>
    public async Task<PolicyPreview> PutAsync(string name, Policy policy, Person by, CancellationToken cancellationToken)
    {
        if (policy.Name != name) throw new HoldfastException(ErrorKind.Invalid, "policy.invalid", $"name: '{policy.Name}' does not match '{name}' in the URL.", "Nothing was changed.");
        using var turn = await LockAsync(cancellationToken);
        var batch = await PlanAsync(policy, cancellationToken);
        batch.ThrowIfInvalid(named: false);
        batch.RequireUnchanged(All);
        var (_, delay) = await TakeAsync(batch, by, cancellationToken);
        return delay is null ? batch.Previews[0] : batch.Previews[0] with { Warnings = batch.Previews[0].Warnings.Add(delay) };
    }

    /// <summary>Takes a declaration, which may have policies in it. Policies, their jobs, and the roles, jobs and calendars beside them are checked as one before anything changes.</summary>
    /// <exception cref="HoldfastException">Codes <c>declaration.invalid</c>, <c>policy.invalid</c>, naming every mistake, <c>policy.changed</c>; or what applying it says.</exception>
    public async Task<ApplyResponse> ApplyAsync(string yaml, Person by, CancellationToken cancellationToken)
    {
        if (!PolicyDocuments.HasPolicy(yaml))
            return await ApplyAsync(yaml, dryRun: false, by.Caller, cancellationToken);
        using var turn = await LockAsync(cancellationToken);
        var batch = (await BatchAsync(yaml, cancellationToken))!;
        var changes = batch.Changes(All);
        var (applied, delay) = await TakeAsync(batch, by, cancellationToken);
        return Told(batch, changes, delay is null ? applied : applied with { Warnings = [.. applied.Warnings ?? [], delay.ToString()] });
    }

    /// <summary>What applying a declaration would change.</summary>
    /// <param name="caller">Who asks, as the node is told; null for the service itself.</param>
    /// <exception cref="HoldfastException">What <see cref="ApplyAsync(string, Person, CancellationToken)"/> would say of it.</exception>
    /// <param name="future">The vaults as they will be by then; null for the registered ones.</param>
    public async Task<ApplyResponse> WouldApplyAsync(
        string yaml, string? caller, CancellationToken cancellationToken, List<PolicyVault>? future = null) =>
        await BatchAsync(yaml, cancellationToken, future) is { } batch
            ? Told(batch, batch.Changes(All), await TryAsync(batch, caller, cancellationToken))
            : await ApplyAsync(yaml, dryRun: true, caller, cancellationToken);

    /// <summary>The policies of a declaration.</summary>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>.</exception>
    public static ImmutableArray<Policy> PoliciesIn(string yaml) => PolicyDocuments.Of(yaml) is { Policies.Length: > 0 } documents ? Read(documents) : [];

    /// <summary>Removes a policy and retires its jobs; its snapshots stay.</summary>
    /// <exception cref="HoldfastException">Code <c>policy.not-found</c>.</exception>
    public async Task RemoveAsync(string name, Person by, CancellationToken cancellationToken)
    {
        using var turn = await LockAsync(cancellationToken);
        var (id, hasFleetItems) = (Require(name).Identity, Require(name).Fleet is not null);
        var preview = PolicyPlan.Deletion(id, await RolesAsync(cancellationToken));
        // The jobs first: what breaks off between leaves a policy that can be removed again, and no jobs that are nobody's.
        await RetireAsync(preview.Jobs.Select(job => job.Name), by, cancellationToken);
        await SaveAsync(Histories.Without(id), audit: null, cancellationToken);
        await documents.ChangeAsync(Document, PolicyJson.Default.PoliciesRecord, record => new PoliciesRecord([.. (record?.Policies ?? []).Where(other => other.Name != name)]), by.Did($"removed policy {name}"), cancellationToken);
        if (hasFleetItems) await fleet.SyncAsync(cancellationToken); // After a failure, the fleet watch retries and alerts.
    }

    /// <summary>The roles of the cluster as they are declared now, jobs among them.</summary>
    /// <exception cref="HoldfastException">Code <c>cluster.not-seen</c>, or what the node says.</exception>
    public async Task<IReadOnlyList<RoleSpec>> RolesAsync(CancellationToken cancellationToken)
    {
        // Compared with nothing, a policy would look as if it had no jobs, or meant no things.
        var known = follower.View?.Roles ?? throw ClusterFollower.NotSeen();
        // The view may lack a job that was created a moment ago.
        return known.Replace(await new Feed.AgentQueries(agent).DeclarationsAsync(cancellationToken)).Specs;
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

    /// <summary>
    /// Waits until nothing else changes policies or their jobs, so that no change undoes a newer one.
    /// </summary>
    public async Task<IDisposable> LockAsync(CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken);
        return new Turn(this);
    }

    public async Task SaveAsync(ItemHistories histories, DocumentAudit? audit, CancellationToken cancellationToken)
    {
        if (histories == Histories) return;
        var type = StoredItemHistories.Default.ItemHistories;
        await documents.ChangeAsync(StoredItemHistories.Document, type, _ => histories, audit, cancellationToken);
    }

    /// <summary>Stores policies in place of those with their IDs. Their jobs are left to the caller.</summary>
    public Task StoreAsync(PolicyBatch batch, DocumentAudit audit, CancellationToken cancellationToken) =>
        documents.ChangeAsync(
            Document, PolicyJson.Default.PoliciesRecord,
            record =>
            {
                var present = record?.Policies ?? [];
                batch.RequireUnchanged(present); // Again, on what is there at that moment.
                var others = present.ExceptBy(batch.Policies.Select(one => one.Identity), one => one.Identity);
                return new([.. others, .. batch.Policies.Select(policy => policy with { Revision = null })]);
            },
            audit, cancellationToken);

    public void Dispose() => _changing.Dispose();

    /// <summary>The policy and the thing that a job is for; null for one that somebody wrote by hand.</summary>
    public JobOrigin? OriginOf(string job) => Edition.Origins.GetValueOrDefault(job);

    private PolicyBook.Edition Edition => _book.Of(All, vaults.ForPolicies, machines.Inventory(), Histories);

    private static ImmutableArray<Policy> Read(PolicyDocuments documents)
    {
        var (policies, problems) = PolicyText.Read(documents.Policies, "declaration");
        problems = problems.AddRange(PolicyText.FindMasks(documents.Policies, "declaration"));
        return problems.IsEmpty ? policies : throw DeclarationErrors.Of(problems);
    }

    private static ApplyResponse Told(PolicyBatch batch, IReadOnlyList<PolicyChange> changes, ApplyResponse planned) =>
        planned with
        {
            Changes =
            [
                .. planned.Changes.Select(WithoutDigest),
                .. batch.Retiring.Select(job => new RoleChange(job, "delete", [], [], IsJob: true)),
            ],
            Policies = changes,
            Warnings = (planned.Warnings ?? []).Concat(batch.ItemWarnings).ToList() is { Count: > 0 } warnings ? warnings : null,
        };

    private static RoleChange WithoutDigest(RoleChange change) =>
        change with
        {
            Fields = [.. change.Fields.Where(
                one => !one.Path.EndsWith(PolicyJobKeys.Digest, StringComparison.Ordinal))],
        };

    /// <summary>A declaration as one batch, checked; null when there is no policy in it.</summary>
    public async Task<PolicyBatch?> BatchAsync(
        string yaml, CancellationToken cancellationToken, List<PolicyVault>? future = null)
    {
        var documents = PolicyDocuments.Of(yaml);
        if (documents.Policies.Length == 0) return null;
        var batch = await PlanAsync(Read(documents), documents.Others, cancellationToken, future);
        batch.ThrowIfInvalid(named: true);
        batch.RequireUnchanged(All);
        return batch;
    }

    private async Task<PolicyBatch> PlanAsync(
        ImmutableArray<Policy> declared, string others, CancellationToken cancellationToken,
        IReadOnlyCollection<PolicyVault>? future = null)
    {
        var roles = await RolesAsync(cancellationToken); // First: from then on the cluster was seen.
        var edition = Edition;

        // What a policy names may be declared in the same file; what is wrong with that is told by whoever applies it.
        var names = others.Length == 0 ? []
            : schema.Read(others, "declaration", null).Roles.Select(one => one.Name.Value);
        var inventory = edition.Inventory with { Roles = [.. edition.Inventory.Roles.Union(names)] };
        var view = await FleetOfAsync(declared, cancellationToken);
        var canFollow = await format.HasAsync(PolicyJobKeys.SinceFormat, cancellationToken);
        var canHeal = format.Known >= CheckJob.HealingFormat;
        var batch = new PolicyPlanner(edition.Policies, future ?? edition.Vaults, inventory, schema, canHeal, canFollow)
            .Plan(declared, edition.Histories, roles);
        var previews = batch.Previews.Zip(batch.Policies,
            (one, policy) => FleetPolicyReport.Annotate(one, policy, view));
        return batch with { Previews = [.. previews], Others = others };
    }

    private async Task<FleetView> FleetOfAsync(ImmutableArray<Policy> policies, CancellationToken cancellationToken) =>
        policies.Any(policy => policy.Fleet is not null) ? await fleet.ReadAsync(cancellationToken) : FleetView.None;

    // Whole or not at all: what follows was possible a moment ago.
    private async Task<(ApplyResponse Applied, PolicyProblem? FleetDelay)> TakeAsync(PolicyBatch batch, Person by, CancellationToken cancellationToken)
    {
        await RequireFormatAsync(batch, cancellationToken);
        await TryAsync(batch, by.Caller, cancellationToken);
        var ids = batch.Policies.Select(policy => policy.Identity).ToHashSet(StringComparer.Ordinal);
        var changesFleet = batch.Policies.Concat(All.Where(policy => ids.Contains(policy.Identity)))
            .Any(policy => policy.Fleet is not null);
        var names = string.Join(", ", batch.Policies.Select(policy => policy.Name).Order(StringComparer.Ordinal));
        await StoreAsync(batch, by.Did($"set policy {names}"), cancellationToken);
        await SaveAsync(batch.Histories, audit: null, cancellationToken);
        var applied = batch.Declaration.Length == 0 ? new ApplyResponse([]) : await ApplyAsync(batch.Declaration, dryRun: false, by.Caller, cancellationToken);
        await RetireAsync(batch.Retiring, by, cancellationToken);
        return (applied, changesFleet ? FleetPolicyReport.Delay(await fleet.SyncAsync(cancellationToken)) : null);
    }

    private async Task RequireFormatAsync(PolicyBatch batch, CancellationToken cancellationToken)
    {
        foreach (var (policy, compiled) in batch.Policies.Zip(batch.Compiled))
        {
            foreach (var (key, needed) in PolicyFormats.FindNewKeys(policy, compiled))
            {
                if (!await format.HasAsync(needed, cancellationToken))
                    Cluster.Upgrades.RecordFormat.RequireKey(key, needed, format.Known, $"Policy {policy.Name}");
            }
        }
    }

    private async Task<ApplyResponse> TryAsync(PolicyBatch batch, string? caller, CancellationToken cancellationToken) =>
        batch.Declaration is { Length: > 0 } declaration ? await ApplyAsync(declaration, dryRun: true, caller, cancellationToken) : new ApplyResponse([]);

    private async Task RetireAsync(IEnumerable<string> jobs, Person by, CancellationToken cancellationToken)
    {
        foreach (var job in jobs) await agent.CallAsync(RoleApi.Delete.At(job), cancellationToken, by.Caller);
    }

    private Task<ApplyResponse> ApplyAsync(string yaml, bool dryRun, string? caller, CancellationToken cancellationToken) =>
        agent.CallAsync(ClusterApi.Apply.With("dryRun", dryRun), yaml, cancellationToken, caller);

    private sealed class Turn(PolicyDesk desk) : IDisposable
    {
        public void Dispose() => desk._changing.Release();
    }
}
