using System.Collections.Immutable;
using Holdfast.Agent.Events;
using Holdfast.Agent.Planning;
using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Upgrades;
using Holdfast.Cluster.Volumes;
using Holdfast.Cluster.Voting;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Holdfast.Store.State;

namespace Holdfast.Agent.Operations;

/// <summary>What people ask of the cluster. Any node carries it out: everything is a compare-and-swap on what was judged.</summary>
internal sealed partial class ClusterOperations(
    NodeName self, ClusterRegistry registry, ClusterFeed feed, PlannerLoop planner, EventJournal journal,
    TimeProvider time)
{
    private const int Attempts = 20;

    /// <summary>Gets what draws how long who lost against another waits before it tries again.</summary>
    public Random Dice { get; init; } = Random.Shared;

    /// <summary>What is known now.</summary>
    /// <exception cref="HoldfastException">Code <c>store.unavailable</c>: nothing was read yet.</exception>
    public (ClusterView View, Observations Seen) Situation() =>
        planner.Situation() ?? throw new StoreUnavailableException("This node has not connected to the cluster store yet.");

    /// <summary>What is known now, for a decision that an outdated view must not make.</summary>
    /// <exception cref="HoldfastException">Code <c>store.unavailable</c>.</exception>
    public (ClusterView View, Observations Seen) CurrentSituation() =>
        feed.Trouble is { } trouble ? throw new StoreUnavailableException($"The cluster store is unreachable: {trouble}") : Situation();

    /// <summary>Changes a database's replication record, on condition that the record and the role's placement are as judged.</summary>
    public Task UpdateReplicationAsync(
        RoleName role,
        Func<ClusterView, Observations, ReplicationRecord> change,
        CancellationToken cancellationToken,
        Func<ClusterView, RoleSpec>? declare = null) =>
        UpdateDatabaseAsync(
            role,
            (view, seen) => ReplicationWrites.Replace(view, role, change(view, seen), declare?.Invoke(view)),
            cancellationToken);

    /// <summary>Commits a change to a database's records, which is planned again after each conflict.</summary>
    public async Task UpdateDatabaseAsync(
        RoleName role, Func<ClusterView, Observations, StoreTransaction> plan, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var (view, seen) = CurrentSituation();
            var transaction = plan(view, seen);
            if (await TryAsync(await registry.Store.CommitAsync(transaction, cancellationToken), cancellationToken)) return;
        }

        throw Contended($"database {role}");
    }

    /// <summary>Moves a role.</summary>
    public async Task<string> MoveAsync(RoleName role, NodeName? to, CancellationToken cancellationToken)
    {
        PlanStep.Place? done = null;
        var losses = string.Concat(Situation().View.LossesOfPromotion(role).Select(loss => $" {loss}"));
        await CommitAsync(
            (view, seen) => [done = Planner.PlanMove(view, seen, role, to)],
            cancellationToken);
        journal.Add("role.move-asked", $"A move of role {role} was requested.", role.Value);
        if (done!.Next.Migration is { } migration) return $"Role {role} is migrating live from {done.Next.Owner} to {migration.Target}.";
        if (done.Next.Phase == PlacementPhase.Assigned) return $"Role {role} stays on {to}, and starts there again.";
        var moving = Situation().View.Roles.GetValueOrDefault(role).Value?.Volume is not null ? $"Shared volume {role} is moving"
            : Situation().View.ReplicationOf(role) is null ? $"Role {role} is moving" : $"Database {role} is switching over";
        return $"{moving} from {done.Next.Owner}{(done.Next.Target is { } target ? $" to {target}" : "")}.{losses}";
    }

    /// <summary>Takes a role back to a more preferred owner, or says that it stays.</summary>
    public async Task<string> FailbackAsync(RoleName role, bool stay, CancellationToken cancellationToken)
    {
        PlanStep.Place? done = null;
        await CommitAsync((view, seen) => [done = stay ? Planner.PlanStay(view, seen, role) : Planner.PlanFailback(view, seen, role)], cancellationToken);
        journal.Add(stay ? "role.stay-asked" : "role.failback-agreed", done!.Because.Sentence, role.Value);
        return stay ? $"Role {role} stays on {done.Next.Owner}." : $"Role {role} is moving from {done.Next.Owner} to {done.Next.Migration?.Target ?? done.Next.Target}.";
    }

    /// <summary>Wants a role online; a failed one gets a new chance.</summary>
    public async Task<string> StartAsync(RoleName role, CancellationToken cancellationToken)
    {
        if (ClusterStop.Covers(Situation().View, role))
            throw new HoldfastException(ErrorKind.Conflict, "cluster.stopped", $"Role {role} cannot start while the cluster is stopped.", "Run 'holdfast cluster start' first.",
                details: new(SuggestedAction.Start("cluster")));
        await UpdateRoleAsync(role, spec => spec.WriteBack is null ? spec with { Desired = DesiredState.Online } : throw WriteBackRules.Held(spec), cancellationToken, byHand: true);
        await RetryFailedAsync(role, cancellationToken);
        journal.Add("role.start-asked", $"Role {role} is set to online.", role.Value);
        return $"Role {role} is set to online.";
    }

    /// <summary>Gives a role that failed too often, and its instances, a new chance.</summary>
    public async Task RetryFailedAsync(RoleName role, CancellationToken cancellationToken)
    {
        static IEnumerable<RoleName> Failed(ClusterView view, RoleName role) => view.Placements.Values.Where(placement => placement.Value.Role.Role == role && placement.Value.Phase == PlacementPhase.Failed).Select(placement => placement.Value.Role);
        if (Failed(Situation().View, role).Any())
            await CommitAsync((view, seen) => [.. Failed(view, role).Select(failed => Planner.PlanRestartAfterFailure(view, failed, seen.Wall))], cancellationToken);
    }

    /// <summary>Accepts what a resource has found instead of its data, and retries its role.</summary>
    public async Task<string> AcceptDataAsync(
        RoleName role, ResourceName resource, AcceptDataRequest request, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var (transaction, change) = DataAcceptance.Plan(CurrentSituation().View, role, resource, request);
            if (!await TryAsync(await registry.Store.CommitAsync(transaction, cancellationToken), cancellationToken))
                continue;
            var message = $"{change} This is now accepted{(request.Keep ? " too" : "")}.";
            journal.Add("resource.data-accepted", message, role.Value, resource.Value);
            await RetryFailedAsync(role, cancellationToken);
            return message;
        }

        throw Contended($"role {role}");
    }

    /// <summary>Wants a role offline.</summary>
    public async Task<string> StopAsync(RoleName role, CancellationToken cancellationToken)
    {
        var dependents = Situation().View.RunningDependentsOf(role).Select(dependent => dependent.Role.Role).Distinct().ToList();
        foreach (var dependent in dependents) Planner.RequireNoMaintenance(Situation().View, dependent, time.GetUtcNow());
        await UpdateRoleAsync(role, spec => spec with { Desired = DesiredState.Offline }, cancellationToken, byHand: true);
        journal.Add("role.stop-asked", $"Role {role} is set to offline.", role.Value);
        return $"Role {role} is set to offline until you run 'holdfast role start {role}'.{(dependents.Count == 0 ? "" : $" The roles that depend on this shared volume stop first: {string.Join(", ", dependents)}.")}";
    }

    /// <summary>Removes a role as soon as it is offline.</summary>
    public async Task<string> DeleteRoleAsync(RoleName role, CancellationToken cancellationToken)
    {
        if (Situation().View.IsSync(role)) throw new HoldfastException(ErrorKind.Conflict, "role.is-sync", $"{role} is a sync. Nothing was changed.", $"To delete it: holdfast sync delete {role}");
        if (Situation().View.SyncsWith(endpoint => endpoint.Role == role) is [var sync, ..])
            throw new HoldfastException(ErrorKind.Conflict, "role.in-use", $"Role {role} is an endpoint of sync {sync}. Nothing was changed.", $"Remove the endpoint, or delete the sync: holdfast sync delete {sync}");
        if (Situation().View.Settings?.Maintenance?.IsInEffect(time.GetUtcNow()) == true) Planner.RequireNoMaintenance(Situation().View, role, time.GetUtcNow());
        Declarations.VolumeRelations.RequireNoDependents(Situation().View, role);
        await HistoryGuard.RequireUnusedAsync(registry, Situation().View, role, cancellationToken);
        var kept = Situation().View.Roles.TryGetValue(role, out var declared) ? Resources.Recoveries.RecoveryResourceType.DescribeKeptState(declared.Value) + Declarations.DatabaseChanges.DescribeKeptData(declared.Value, Situation().View) : "";
        await RememberDataAsync(role, cancellationToken);
        await UpdateRoleAsync(role, spec => spec with { Desired = DesiredState.Offline, Deleting = true, Maintenance = null }, cancellationToken); // Its own maintenance ends with it.
        journal.Add("role.delete-asked", $"Role {role} will be stopped and deleted.", role.Value);
        return $"Role {role} will be stopped and deleted.{kept}";
    }

    /// <summary>The planner records this when it removes the role, unless it is of an older build.</summary>
    private async Task RememberDataAsync(RoleName role, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var view = Situation().View;
            if (RetirementRules.AreSupported(view) || ReplicationWrites.Retire(view, role) is not [var write]) return;
            var outcome = await registry.Store.CommitAsync(new([], [write]), cancellationToken);
            if (await TryAsync(outcome, cancellationToken)) return;
        }

        throw Contended($"database {role}");
    }

    /// <summary>Begins a maintenance of a role, or of every role when none is named; one that is under way is replaced.</summary>
    public async Task<string> MaintainAsync(RoleName? role, TimeSpan duration, string? reason, CancellationToken cancellationToken)
    {
        var maintenance = Maintenance.Begin(time.GetUtcNow(), duration, reason);
        await SetMaintenanceAsync(role, maintenance, cancellationToken);
        var message = $"{(role is { } name ? $"Role {name}" : "The cluster")} is in maintenance until {maintenance.Until.UtcDateTime:yyyy-MM-dd HH:mm} UTC{(maintenance.Reason is { } why ? $" ({why})" : "")}: failures are reported, but automatic recovery is disabled.";
        journal.Add("maintenance.begun", message, role?.Value);
        return message;
    }

    /// <summary>Ends a maintenance before its time.</summary>
    /// <exception cref="HoldfastException">Code <c>maintenance.none</c>.</exception>
    public async Task<string> EndMaintenanceAsync(RoleName? role, CancellationToken cancellationToken)
    {
        await SetMaintenanceAsync(role, null, cancellationToken);
        var message = $"{(role is { } name ? $"Role {name}" : "The cluster")} was taken out of maintenance.";
        journal.Add("maintenance.ended", message, role?.Value);
        return message;
    }

    private async Task SetMaintenanceAsync(RoleName? role, Maintenance? maintenance, CancellationToken cancellationToken)
    {
        if (role is { } name)
        {
            await UpdateRoleAsync(name, spec => spec.Maintenance is null && maintenance is null ? throw NoMaintenance($"Role {name}") : spec with { Maintenance = maintenance }, cancellationToken);
            return;
        }

        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var view = Situation().View;
            var settings = view.Settings ?? throw new StoreUnavailableException("The cluster is still being created.");
            if (settings.Maintenance is null && maintenance is null) throw NoMaintenance("The cluster");
            if (await TryAsync(await registry.PutAsync(RegistryKeys.Settings, settings with { Maintenance = maintenance }, RegistryJson.Default.ClusterSettings, view.SettingsRevision, cancellationToken), cancellationToken)) return;
        }

        throw Contended("the settings");
    }

    private static HoldfastException NoMaintenance(string what) => new(ErrorKind.Conflict, "maintenance.none", $"{what} is not in maintenance.", "See 'holdfast cluster status'.");

    /// <summary>Changes one resource of a role.</summary>
    public Task UpdateResourceAsync(RoleName role, ResourceName resource, Func<ResourceSpec, ResourceSpec> change, CancellationToken cancellationToken) =>
        UpdateRoleAsync(
            role,
            spec =>
            {
                if (spec.Sync is not null)
                    throw new HoldfastException(ErrorKind.Conflict, "role.is-sync", $"{role} is a sync, which has no resources.", $"To pause it: holdfast sync pause {role}");
                var index = spec.Resources.IndexOf(spec.Resources.FirstOrDefault(r => r.Name == resource)!);
                if (index < 0)
                    throw new HoldfastException(ErrorKind.NotFound, "resource.not-found", $"Role {role} has no resource {resource}; it has {string.Join(", ", spec.Resources.Select(r => r.Name))}.", "See 'holdfast role show'.");
                return spec with { Resources = spec.Resources.SetItem(index, change(spec.Resources[index])) };
            },
            cancellationToken, byHand: true);

    /// <summary>Changes a role's declaration.</summary>
    /// <param name="byHand">Somebody wants it done now: refused while the role is in maintenance.</param>
    /// <exception cref="HoldfastException">Code <c>role.not-found</c>, <c>role.in-maintenance</c>, <c>store.conflict</c>, or what the change throws.</exception>
    public async Task UpdateRoleAsync(RoleName role, Func<RoleSpec, RoleSpec> change, CancellationToken cancellationToken, bool byHand = false)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var view = Situation().View;
            if (!view.Roles.TryGetValue(role, out var spec)) throw NoRole(role, view);
            if (byHand) Planner.RequireNoMaintenance(view, role, time.GetUtcNow());
            var next = change(spec.Value);
            if (next == spec.Value) return;
            RecordFormat.Require(next, Format, $"Role {role}");
            if (await TryAsync(await registry.PutAsync(RegistryKeys.Role(role), next, RegistryJson.Default.RoleSpec, spec.Revision, cancellationToken), cancellationToken)) return;
        }

        throw Contended($"role {role}");
    }

    /// <summary>Writes declarations as one: all or none.</summary>
    /// <param name="roles">Each with the revision that it was compared with; 0 for a new one.</param>
    /// <exception cref="HoldfastException">Code <c>store.conflict</c>: somebody changed one of them meanwhile.</exception>
    public async Task DeclareAsync(IReadOnlyList<(RoleSpec Spec, long Revision)> roles, CancellationToken cancellationToken, IReadOnlyList<(NamedCalendar Calendar, long Revision)>? calendars = null, bool dryRun = false)
    {
        var view = Situation().View;
        foreach (var (spec, _) in roles) RecordFormat.Require(spec, Format, $"Role {spec.Name}");
        var conditions = ImmutableArray.CreateBuilder<StoreCondition>();
        var writes = ImmutableArray.CreateBuilder<StoreWrite>();
        foreach (var (spec, revision) in roles)
        {
            conditions.Add(new(RegistryKeys.Role(spec.Name), revision));
            writes.Add(new(RegistryKeys.Role(spec.Name), RegistryJson.Encode(spec, RegistryJson.Default.RoleSpec)));
            if (revision == 0 && view.Ledgers.ContainsKey(spec.Name)) writes.AddRange(new StoreWrite(RegistryKeys.Ledger(spec.Name), null), new StoreWrite(RegistryKeys.Checkpoint(spec.Name), null), new StoreWrite(RegistryKeys.Trace(spec.Name), null)); // Of an earlier job of this name: what it missed is nobody's.
            if (revision == 0 && spec.Sync is not null) writes.Add(new(RegistryKeys.SyncSessions + spec.Name, null)); // A decision about an earlier sync of this name must not apply.
            if (view.Placements.ContainsKey(spec.Name)) continue; // The tombstone of an earlier role of this name: its epochs go on.
            conditions.Add(new(RegistryKeys.Placement(spec.Name), 0));
            writes.Add(new(RegistryKeys.Placement(spec.Name), RegistryJson.Encode(Placement.Unplaced(spec.Name), RegistryJson.Default.Placement)));
        }

        foreach (var (calendar, revision) in calendars ?? [])
        {
            conditions.Add(new(RegistryKeys.Calendar(calendar.Name), revision));
            writes.Add(new(RegistryKeys.Calendar(calendar.Name), RegistryJson.Encode(calendar, RegistryJson.Default.NamedCalendar)));
        }

        var declaration = new StoreTransaction(conditions.ToImmutable(), writes.ToImmutable());
        if (TransactionRules.IsTooLarge(declaration))
            throw new HoldfastException(ErrorKind.Invalid, "declaration.too-large", $"Changes to {roles.Count} roles exceed the size limit of one transaction. Nothing was changed.", "Split the file and apply each part separately. About a thousand small roles fit in one transaction.");
        if (dryRun) return;
        var outcome = await registry.Store.CommitAsync(declaration, cancellationToken);
        switch (outcome)
        {
            case CommitOutcome.Conflict:
                await feed.RefreshAsync(cancellationToken);
                throw new HoldfastException(ErrorKind.Conflict, "store.conflict", "One of these roles was modified concurrently. Nothing was changed.", "Review 'holdfast diff' and apply again.");
            case CommitOutcome.Unknown unknown:
                throw new StoreUnavailableException($"The configuration may or may not have been saved: {unknown.Reason}");
        }

        await SeeDoneAsync(outcome, cancellationToken);
        foreach (var (calendar, revision) in calendars ?? []) journal.Add(revision == 0 ? "calendar.created" : "calendar.changed", $"Calendar {calendar.Name} was {(revision == 0 ? "created" : "changed")}.");
        foreach (var (spec, revision) in roles.Where(role => role.Spec.Sync is null)) journal.Add(revision == 0 ? "role.created" : "role.changed", $"Role {spec.Name} was {(revision == 0 ? "created" : "changed")}.", spec.Name.Value);
        foreach (var (spec, revision) in roles.Where(role => role.Spec.Sync is not null)) journal.Add(revision == 0 ? "sync.created" : "sync.changed", $"Sync {spec.Name} was {(revision == 0 ? "created" : "changed")}.", spec.Name.Value);
    }

    /// <summary>Changes what is wanted of a node.</summary>
    /// <param name="also">What else has to be compared and written with it; nothing by default.</param>
    public async Task UpdateNodeAsync(NodeName node, Func<NodeRecord, NodeRecord> change, CancellationToken cancellationToken, Func<CancellationToken, Task<(StoreCondition[] Unchanged, StoreWrite[] Writes)>>? also = null)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var record = FindNode(node);
            var next = change(record.Value);
            if (next == record.Value) return;
            var (unchanged, writes) = also is null ? ([], []) : await also(cancellationToken);
            if (await TryAsync(await registry.Store.CommitAsync(new([new(RegistryKeys.Node(node), record.Revision), .. unchanged], [new(RegistryKeys.Node(node), RegistryJson.Encode(next, RegistryJson.Default.NodeRecord)), .. writes]), cancellationToken), cancellationToken)) return;
        }

        throw Contended($"node {node}");
    }

    /// <summary>
    /// Has a node give its roles away because it is restarted soon; it makes itself active again when it is back. The records of all nodes are compared, so that of two who
    /// ask at the same time for two nodes one is refused.
    /// </summary>
    /// <exception cref="HoldfastException">What <see cref="UpgradeRules.Require"/> refuses, <c>store.contended</c>.</exception>
    public async Task DrainForRestartAsync(NodeName node, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var (view, seen) = Situation();
            UpgradeRules.Require(view, seen, node);
            var record = FindNode(node).Value;
            var next = record.Intent == NodeIntent.Active ? record with { Intent = NodeIntent.Draining, ShuttingDown = true } : record;
            if (await TryAsync(
                await registry.Store.CommitAsync(new([.. view.Nodes.Values.Select(known => new StoreCondition(RegistryKeys.Node(known.Value.Name), known.Revision))], [new(RegistryKeys.Node(node), RegistryJson.Encode(next, RegistryJson.Default.NodeRecord))]), cancellationToken),
                cancellationToken)) return;
        }

        throw Contended($"node {node}");
    }

    /// <summary>Changes who may do what.</summary>
    /// <exception cref="HoldfastException">What the change throws, <c>store.contended</c>.</exception>
    public async Task UpdateAccessAsync(Func<AccessRecord, AccessRecord> change, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var record = await registry.FindAsync(RegistryKeys.Access, RegistryJson.Default.AccessRecord, cancellationToken);
            var next = change(record?.Value ?? AccessRecord.Empty);
            if (next == record?.Value || await TryAsync(await registry.PutAsync(RegistryKeys.Access, next, RegistryJson.Default.AccessRecord, record?.Revision ?? 0, cancellationToken), cancellationToken)) return;
        }

        throw Contended("the access grants");
    }

    /// <summary>Finds a node.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>.</exception>
    public Versioned<NodeRecord> FindNode(NodeName node)
    {
        var view = Situation().View;
        return view.Nodes.TryGetValue(node, out var record) && record.Value.Intent != NodeIntent.Evicted ? record
            : throw NearestName.NotFound("node", node.Value, view.Nodes.Values.Where(known => known.Value.Intent != NodeIntent.Evicted).Select(known => known.Value.Name.Value));
    }

    /// <summary>
    /// Takes a node's right to be part of the cluster and condemns its lease, as one: it can no longer renew, and the lease is
    /// ended by whoever has seen it long enough (leases rule 5).
    /// </summary>
    /// <param name="revoke">What else has to be compared and written with it, for the record as it is.</param>
    public async Task CondemnAsync(NodeName node, Func<NodeRecord, CancellationToken, Task<(StoreCondition[] Unchanged, StoreWrite[] Writes)>> revoke, CancellationToken cancellationToken)
    {
        // The node renews several times a second, so the record read must be fresh, and the writing may have to be repeated.
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var record = FindNode(node);
            var lease = await registry.FindAsync(RegistryKeys.Lease(node), RegistryJson.Default.LeaseRecord, cancellationToken);
            var (unchanged, revoking) = await revoke(record.Value, cancellationToken);
            List<StoreCondition> conditions = [new(RegistryKeys.Node(node), record.Revision), new(RegistryKeys.Lease(node), lease?.Revision ?? 0), .. unchanged];
            var evicted = record.Value with
            {
                Intent = NodeIntent.Evicted, Voter = false, VoteOffer = null,
                CertificateFingerprint = "", FormerFingerprint = null, FormerSerial = null,
            };
            List<StoreWrite> writes =
            [
                new(RegistryKeys.Node(node), RegistryJson.Encode(evicted, RegistryJson.Default.NodeRecord)),
                new(RegistryKeys.Scheduler(node), null), // A later node of that name begins with a scheduler that runs.
                .. revoking,
            ];
            if (lease is { Value.State: LeaseState.Live } live) writes.Add(new(RegistryKeys.Lease(node), RegistryJson.Encode(live.Value with { State = LeaseState.Closing }, RegistryJson.Default.LeaseRecord)));
            if (await TryAsync(await registry.Store.CommitAsync(new([.. conditions], [.. writes]), cancellationToken), cancellationToken)) return;
        }

        throw Contended($"node {node}");
    }

    /// <summary>Takes an operator's word that a node is off (leases rule 15).</summary>
    /// <exception cref="HoldfastException">Code <c>node.still-up</c>.</exception>
    public async Task ConfirmDownAsync(NodeName node, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < Attempts; attempt++) // Whoever tries to switch it off writes there too.
        {
            var view = Situation().View;
            if (!view.Leases.TryGetValue(node, out var lease)) throw new HoldfastException(ErrorKind.NotFound, "node.not-found", $"Node {node} has never had a lease.", "See 'holdfast node list'.");
            if (lease.Value.State != LeaseState.Ended)
                throw new HoldfastException(ErrorKind.Conflict, "node.still-up", $"The lease of node {node} has not ended: it may still be running.", "Confirm only a machine that is down. For a running node, use 'holdfast node drain' or 'holdfast node evict'.");
            if (!await TryAsync(await registry.RenewLeaseAsync(lease.Value with { ConfirmedDown = true, PowerCut = null }, lease.Revision, cancellationToken), cancellationToken)) continue;
            journal.Add("node.confirmed-down", $"An operator confirmed that node {node} is powered off.");
            return;
        }

        throw Contended($"the lease of node {node}");
    }

    /// <summary>Commits steps judged on the present view, and judges again when somebody was faster.</summary>
    private async Task CommitAsync(Func<ClusterView, Observations, IReadOnlyList<PlanStep>> judge, CancellationToken cancellationToken)
    {
        // What was known before the store was lost is no ground for an answer: who is cut off sees everybody else as lost.
        if (feed.Trouble is { } trouble) throw new StoreUnavailableException($"The cluster store is unreachable: {trouble}");
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var (view, seen) = Situation();
            if (judge(view, seen) is not { Count: > 0 } wanted) return; // Somebody else did it, or the commit before.
            var (outcome, done) = await registry.CommitPlanAsync(self, view, wanted, cancellationToken);
            if (await TryAsync(outcome, cancellationToken) && done.Count == wanted.Count) return;
        }

        throw Contended("the placement");
    }

    private async Task<bool> TryAsync(CommitOutcome outcome, CancellationToken cancellationToken)
    {
        switch (outcome)
        {
            case CommitOutcome.Committed:
                await SeeDoneAsync(outcome, cancellationToken);
                return true;
            case CommitOutcome.Conflict:
                await feed.RefreshAsync(cancellationToken);
                await Task.Delay(TimeSpan.FromMilliseconds(Dice.Next(1, 15)), time, cancellationToken);
                return false;
            case CommitOutcome.Unknown unknown:
                throw new StoreUnavailableException($"The change may or may not have been saved: {unknown.Reason}");
            default:
                return false;
        }
    }

    /// <summary>Whoever asks next on this node sees what was committed. It is done all the same when the store is lost at this moment.</summary>
    private async Task SeeDoneAsync(CommitOutcome outcome, CancellationToken cancellationToken)
    {
        try
        {
            await feed.SeeAsync(outcome, judged: null, cancellationToken);
        }
        catch (StoreUnavailableException)
        {
        }
    }

    private static HoldfastException NoRole(RoleName role, ClusterView view) => NearestName.NotFound("role", role.Value, view.Roles.Keys.Select(known => known.Value));

    private static HoldfastException Contended(string what) =>
        new(ErrorKind.Conflict, "store.contended", $"Could not update {what} because of repeated concurrent changes.", "Try again.");
}
