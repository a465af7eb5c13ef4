using System.Collections.Immutable;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Files;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Upgrades;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Agent.Operations;

/// <summary>Takes declarations: read, checked by this node and by every node that may own the role, and stored whole or not at all.</summary>
internal sealed class Declaring(NodeName self, ClusterOperations operations, ILeash leash, IPeers peers, PeerClient? nodes, JobJudge? judge = null)
{
    private const string FileName = "declaration";

    /// <summary>Gets or sets the check of changed syncs, which needs the sync feature.</summary>
    public SyncChangeCheck CheckSyncs { get; set; } =
        (_, _) => throw new InvalidOperationException("This agent has no sync feature.");

    /// <summary>Asks each member of a database for the major version that it would run.</summary>
    public Task<Dictionary<NodeName, int?>> FindPostgresVersionsAsync(RoleSpec role, CancellationToken cancellationToken) =>
        new PostgresVersions(self, nodes, operations.Situation().View).AskAllAsync(role, cancellationToken);

    /// <summary>Applies a declaration, or only says what it would change.</summary>
    /// <exception cref="HoldfastException">Code <c>declaration.invalid</c>, naming every mistake.</exception>
    /// <param name="basis">The view that the declaration was derived from, so that a change made since is not overwritten.</param>
    public async Task<ApplyResponse> ApplyAsync(string yaml, bool dryRun, CancellationToken cancellationToken, ClusterView? basis = null)
    {
        var view = basis ?? operations.Situation().View;
        var declared = DeclarationReader.Read(yaml, FileName, [.. view.Nodes.Values.Where(node => node.Value.Intent != NodeIntent.Evicted).Select(node => node.Value.Name)]);
        declared.ThrowIfInvalid();
        List<(RoleSpec? Before, RoleSpec After, long Revision)> roles = [];
        var models = new CpuModelChoice(self, nodes, view, operations.Format);
        // Where failed roles are not retried, until-started is the default, and is stored as older builds stored it.
        foreach (var role in VolumeRelations.AssignPorts(declared.Roles, view).Select(role => view.Settings is { RetryFailedRoles: true } ? role : role with { ManualRetry = false }))
        {
            var present = view.Roles.TryGetValue(role.Name, out var known) ? known : (Versioned<RoleSpec>?)null;
            if (present is { Value: { Deleting: true, Sync: not null } })
                throw new HoldfastException(ErrorKind.Conflict, "role.being-deleted", $"Sync {role.Name} is being deleted.", "Apply again in a few seconds, when its session has stopped.");
            if (present is { Value.Deleting: true })
                throw new HoldfastException(ErrorKind.Conflict, "role.being-deleted", $"Role {role.Name} is being deleted.", "Wait until it is gone ('holdfast role list'), then apply again.");
            if (present is { } other && other.Value.Mode != role.Mode && view.Placements.Values.Any(placement => placement.Value.Role.Role == role.Name && !placement.Value.IsFree))
                throw new HoldfastException(ErrorKind.Conflict, "role.mode-change", $"Role {role.Name} cannot change from mode {PolicyText.Format(other.Value.Mode)} to {PolicyText.Format(role.Mode)} while it is running.", $"Stop it first: holdfast role stop {role.Name} --wait",
                    details: new(SuggestedAction.Stop($"role:{role.Name}")));
            if (present?.Value is { WriteBack: { } hold } held && hold.AllDisks().Any(disk => DeviceOf(held, disk.Order.Disk) != DeviceOf(role, disk.Order.Disk))) throw WriteBackRules.Held(held);
            var next = SyncMemberships.Assign(present?.Value, declared.Over(present?.Value, role), operations.Format);
            next = StorageChanges.WithSuccessions(present?.Value, next, view, operations.Format, dryRun);
            next = FilesResourceType.WithDefaultMode(present?.Value, ServerAccess.Complete(present?.Value, next));
            next = await models.WithModelAsync(present?.Value, next, cancellationToken);
            roles.Add((present?.Value, next, present?.Revision ?? 0));
        }

        var calendars = declared.Calendars.Select(calendar => (After: calendar, Known: view.Calendars.TryGetValue(calendar.Name, out var known) ? known : (Versioned<NamedCalendar>?)null)).ToList();
        var changedCalendars = calendars.Where(calendar => calendar.Known?.Value != calendar.After).Select(calendar => (calendar.After, calendar.Known?.Revision ?? 0)).ToList();
        RequireCalendars(roles.Select(role => role.After), view.Calendars.Keys.Concat(declared.Calendars.Select(calendar => calendar.Name)).ToHashSet());
        var changed = roles.Where(role => role.Before != role.After).ToList();
        var after = view.Roles.ToDictionary(role => role.Key, role => role.Value.Value);
        foreach (var role in roles) after[role.After.Name] = role.After;
        if (changed.SelectMany(role => ServerAccess.FindUnprotected(role.After)).ToList() is { Count: > 0 } open)
            throw DeclarationErrors.Of(open);
        if (SpecRelations.Validate(changed.Select(role => role.After), after.Values) is { Count: > 0 } problems) throw DeclarationErrors.Of(problems);
        if (changed.SelectMany(role => DatabaseJobs.Validate(role.After, after)).ToList() is { Count: > 0 } unbacked) throw DeclarationErrors.Of(unbacked);
        var syncs = new SyncRelations(view, after);
        if (changed.SelectMany(role => syncs.Validate(role.After)).ToList() is { Count: > 0 } unsyncable) throw DeclarationErrors.Of(unsyncable);
        if (ClientOwners.Validate(changed.Select(role => role.After), view).ToList() is { Count: > 0 } misplaced) throw DeclarationErrors.Of(misplaced);
        if (changed.SelectMany(role => DatabaseChanges.Validate(role.Before, role.After, view)).ToList() is { Count: > 0 } refused) throw DeclarationErrors.Of(refused);
        var diskProblems = changed.SelectMany(role => ReplicatedDiskRelations.Validate(role.After, view)).ToList();
        if (diskProblems.Count > 0) throw DeclarationErrors.Of(diskProblems);
        var storage = changed.SelectMany(role => StorageChanges.Validate(role.Before, role.After, view, after.Values));
        if (storage.ToList() is { Count: > 0 } risks) throw DeclarationErrors.Of(risks);
        if (judge is not null && changed.SelectMany(role => JobChecks.Problems(role.After, judge)).ToList() is { Count: > 0 } unfit) throw DeclarationErrors.Of(unfit);
        foreach (var role in changed) RecordFormat.Require(role.After, operations.Format, $"{(role.After.Sync is null ? "Role" : "Sync")} {role.After.Name}"); // Also when it is only asked what would change; and before nodes of an older build are asked, to whom it would be a mistake.
        foreach (var role in changed) ResourceTypes.RequireFormat(role.After, operations.Format);
        foreach (var role in changed) JobKinds.RequireFormat(role.After, operations.Format);
        if (changed.SelectMany(role => SecretChecks.Validate(role.After, view)).ToList() is { Count: > 0 } unusable) throw DeclarationErrors.Of(unusable);
        List<(RoleSpec, long)> writes = [.. changed.Select(role => (role.After, role.Revision))];
        await operations.DeclareAsync(writes, cancellationToken, changedCalendars, dryRun: true); // Refuses what exceeds one transaction, before any node is asked.
        var lacking = await CheckOnNodesAsync(view, [.. changed.Select(role => role.After)], cancellationToken);
        if (lacking.Count > 0) throw DeclarationErrors.Of(lacking);
        var notes = await new PostgresVersions(self, nodes, view).RequireSameAsync(changed.Select(role => (role.Before, role.After)), cancellationToken);
        foreach (var role in changed.Where(role => role is { Before: null, After.Replication: not null }).Select(role => role.After))
        {
            if (DatabaseReuse.Check(view, role) is { } reuse) notes.Add(reuse);
        }

        var resynced = changed.Where(role => role.After.Sync is not null && role.After.Sync != role.Before?.Sync);
        if (resynced.Select(role => (role.Before, role.After)).ToList() is { Count: > 0 } tested)
            notes.AddRange(await CheckSyncs(tested, cancellationToken));
        var (found, gaps) = await new OwnerComparison(self, nodes, view, operations.Situation().Seen)
            .CompareAsync([.. changed.Select(role => role.After)], only: null, cancellationToken);
        notes.AddRange([.. found.Select(problem => $"{problem.Message} {problem.Hint}"), .. gaps, .. models.Warnings]);
        notes.AddRange(changed.SelectMany(role => Resources.Vaults.FleetServerType.Warnings(role.Before, role.After)));
        if (!dryRun && changed.Count + changedCalendars.Count > 0) await operations.DeclareAsync(writes, cancellationToken, changedCalendars);
        List<string> warnings = [.. declared.Warnings.Select(warning => warning.ToString()), .. declared.Roles.SelectMany(syncs.Warnings)];
        warnings.AddRange([.. notes, .. changed.SelectMany(role => DatabaseChanges.Warnings(role.Before, role.After, view))]);
        warnings.AddRange(changed.SelectMany(role => PruneScope.Warnings(role.After, after.Values)));
        warnings.AddRange(declared.Roles.SelectMany(role => ServerAccess.Warnings(role, after[role.Name])));
        warnings.AddRange(changed.SelectMany(role => DeviceChanges.Warnings(role.After, view)));
        foreach (var role in changed)
            warnings.AddRange(SyncMemberships.Warnings(role.Before, role.After, operations.Format));
        return new ApplyResponse(
            [.. roles.Select(role => Describe(role.Before, role.After))],
            calendars.Count == 0 ? null : [.. calendars.Select(calendar => new CalendarChange(calendar.After.Name, calendar.Known is null ? "create" : calendar.Known.Value.Value == calendar.After ? "unchanged" : "update"))],
            Warnings: warnings.Count == 0 ? null : warnings);
    }

    private static string? DeviceOf(RoleSpec role, string disk) =>
        role.Resources.FirstOrDefault(resource => resource.Name.Value == disk && resource.Type == Resources.Disks.DiskResourceType.TypeName && role.Mode == RoleMode.Single)?.Text("device");

    private static void RequireCalendars(IEnumerable<RoleSpec> roles, IReadOnlySet<string> calendars)
    {
        var problems = from role in roles
                       where JobReading.Find(role) is not null
                       from name in JobReading.Find(role)!.Value.Job.Calendars
                       where !calendars.Contains(name)
                       select new SpecProblem($"roles.{role.Name}.resources.{JobDeclaration.Resource}", NearestName.Sentence("calendar", name, calendars));
        if (problems.ToList() is { Count: > 0 } missing) throw DeclarationErrors.Of(missing);
    }

    /// <summary>Adds one resource, given as <c>name: {type: …}</c>, to a role.</summary>
    public async Task<string> AddResourceAsync(RoleName role, string yaml, CancellationToken cancellationToken)
    {
        var view = operations.Situation().View;
        if (!view.Roles.TryGetValue(role, out var present)) throw new HoldfastException(ErrorKind.NotFound, "role.not-found", $"There is no role {role}.", "See 'holdfast role list', or create it with 'holdfast role create'.");
        if (present.Value.Sync is not null) throw new HoldfastException(ErrorKind.Conflict, "role.is-sync", $"{role} is a sync, which has no resources.", "Change it with 'holdfast apply'.");
        var name = Merge(DeclarationWriter.Write(present.Value), role, yaml, out var merged);
        if (present.Value.Resources.Any(resource => resource.Name.Value == name))
            throw new HoldfastException(ErrorKind.Conflict, "resource.exists", $"Role {role} already has a resource {name}.", "Choose another name, or change it with 'holdfast apply'.");
        await ApplyAsync(merged, dryRun: false, cancellationToken);
        return $"Resource {name} was added to role {role}.";
    }

    /// <summary>Has a resource take its role's network name for the name of its machine.</summary>
    /// <exception cref="HoldfastException">Codes <c>role.not-found</c>, <c>resource.not-found</c>, <c>declaration.invalid</c>.</exception>
    public async Task<string> UseNetworkNameAsync(RoleName name, ResourceName resource, CancellationToken cancellationToken)
    {
        if (!operations.Situation().View.Roles.TryGetValue(name, out var present)) throw new HoldfastException(ErrorKind.NotFound, "role.not-found", $"There is no role {name}.", "See 'holdfast role list'.");
        var role = present.Value;
        var known = role.Resources.FirstOrDefault(other => other.Name == resource) ?? throw new HoldfastException(ErrorKind.NotFound, "resource.not-found", $"Role {name} has no resource {resource}.", $"'holdfast role show {name}' lists them.");
        var named = known with { Properties = known.Properties.SetItem(ComputerName.Rule.Name, PropertyValue.Of("yes")) };
        await ApplyAsync(DeclarationWriter.Write(role with { Resources = role.Resources.Replace(known, named) }), dryRun: false, cancellationToken);
        return $"{name}/{resource} will use the network name of {name} as its host name after it restarts.";
    }

    /// <summary>Checks roles with this node's own eyes, for itself or for the node that was asked.</summary>
    public async Task<IReadOnlyList<SpecProblem>> CheckHereAsync(string yaml, CancellationToken cancellationToken)
    {
        var declared = DeclarationReader.Read(yaml, FileName, null);
        declared.ThrowIfInvalid();
        return await CheckHereAsync(declared.Roles, operations.Situation().View, cancellationToken);
    }

    private async Task<IReadOnlyList<SpecProblem>> CheckHereAsync(IEnumerable<RoleSpec> roles, ClusterView view, CancellationToken cancellationToken)
    {
        var held = (await leash.GetStateAsync(cancellationToken)).Units;
        List<SpecProblem> problems = [];
        foreach (var role in roles.Where(role => MayRun(role, self, view)))
        {
            var context = new NodeCheckContext(self, held, peers, view.Roles.TryGetValue(role.Name, out var present) ? present.Value : null) { UnavailablePaths = [.. VolumeRelations.UnavailablePathsOf(role, roles, view, self)] };
            foreach (var resource in role.Resources.Where(resource => view.MayOwn(role, self) || resource.Name == role.Volume?.Resource))
            {
                if (!ResourceTypes.TryFind(resource.Type, out var type)) continue;
                problems.AddRange(await type.CheckOnNodeAsync(role, resource, context, cancellationToken));
                problems.AddRange(CommandCheck.Probes(role, resource, self));
            }

            if (view.MayOwn(role, self))
                problems.AddRange(await DeviceChanges.CheckOnNodeAsync(role, view, self, cancellationToken));
        }

        problems.AddRange(await DeviceRelations.CheckOnNodeAsync(roles.Where(role => view.MayOwn(role, self)), roles, view, cancellationToken));
        return problems;
    }

    /// <summary>Returns what the nodes that may run the roles find wrong with them.</summary>
    public async Task<List<SpecProblem>> CheckOnNodesAsync(
        ClusterView view, ImmutableArray<RoleSpec> roles, CancellationToken cancellationToken)
    {
        if (roles.IsEmpty) return [];
        var yaml = DeclarationWriter.Write(roles); // As stored, not as typed: a node of an older build would skip what it cannot parse.
        var asked = view.Nodes.Values.Select(node => node.Value)
            .Where(node => node.Intent != NodeIntent.Evicted && roles.Any(role => MayRun(role, node.Name, view)))
            .Select(async node => (node.Name, Problems: node.Name == self ? await CheckHereAsync(roles, view, cancellationToken) : nodes is null ? null : await nodes.CheckAsync(node, yaml, cancellationToken)));
        var answers = (await Task.WhenAll(asked)).Where(answer => answer.Problems is not null);
        return NodeFindings.Merge(answers.Select(answer => (answer.Name, answer.Problems!))).ToList();
    }

    // Every member mounts a shared volume.
    private static bool MayRun(RoleSpec role, NodeName node, ClusterView view) => view.MayOwn(role.Volume is null ? role : role with { PossibleOwners = [] }, node);

    private static RoleChange Describe(RoleSpec? before, RoleSpec after) => new(
        after.Name.Value, before is null ? "create" : before == after ? "unchanged" : "update",
        [.. SpecDiff.Between(before, after).Select(change => new FieldChange(change.Path, change.Before, change.After))],
        [.. SpecEffects.Between(before, after).Restart.Select(resource => resource.Value)], after.IsJobOnly() && after.Sync is null, after.Sync is not null);

    /// <summary>Puts the resource into the role's own declaration, so that it is read and checked like any other.</summary>
    private static string Merge(string declaration, RoleName role, string addition, out string merged)
    {
        var whole = new YamlStream();
        whole.Load(new StringReader(declaration));
        IReadOnlyList<YamlDocument> added;
        try
        {
            added = YamlLoader.Load(addition);
        }
        catch (YamlLoadException error)
        {
            throw new HoldfastException(ErrorKind.Invalid, "declaration.invalid", new DeclarationProblem("", error.Message, "resource", error.Line, error.Column).ToString(), "Use the form 'name: {type: process, command: […]}'.", error);
        }

        if (added is not [{ RootNode: YamlMappingNode { Children.Count: 1 } root }] || root.Children[0].Key is not YamlScalarNode { Value: { } name })
            throw new HoldfastException(ErrorKind.Invalid, "declaration.invalid", "Expected exactly one resource: a name followed by its properties.", "Use the form 'name: {type: process, command: […]}'.");
        var roles = (YamlMappingNode)((YamlMappingNode)whole.Documents[0].RootNode).Children[new YamlScalarNode("roles")];
        var declared = (YamlMappingNode)roles.Children[new YamlScalarNode(role.Value)];
        var key = new YamlScalarNode("resources");
        if (!declared.Children.TryGetValue(key, out var resources)) declared.Children.Add(key, resources = new YamlMappingNode());
        ((YamlMappingNode)resources).Children[root.Children[0].Key] = root.Children[0].Value;
        using var writer = new StringWriter();
        whole.Save(writer, assignAnchors: false);
        merged = writer.ToString();
        return name;
    }
}
