using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Jobs.Volumes;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Volumes;
using Holdfast.Cluster.Voting;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Agent.Status;

/// <summary>What this node knows, as the API shows it.</summary>
internal sealed partial class StatusReport(
    LocalNode local,
    NodeCondition condition,
    LeaseKeeper keeper,
    LeaseModeReporter leaseMode,
    FailsafePathMonitor? failsafePaths,
    PlannerLoop planner,
    ClusterOperations operations,
    ClusterClock clock
)
{
    private static readonly string[] Worst =
    [
        "failed",
        "frozen",
        "paused",
        "waiting",
        "stopping",
        "starting",
        "offline",
    ];

    private readonly ViewOutline _outline = new();

    /// <summary>The cluster.</summary>
    public ClusterStatus Cluster(StatusScope scope, string? storeLeader, ObservedVoters? observed, string? diskProblem)
    {
        var (view, seen) = operations.Situation();
        if (scope == StatusScope.Outline)
            view = _outline.Of(view);
        var nodes = Nodes(view with { ObservedVoters = observed }, seen, storeLeader);
        var voters = nodes.Where(node => node.Voter).ToList();
        var quorate = local.Feed.Trouble is null && !leaseMode.IsFailsafe;
        var databases = Databases(view, seen);
        var volumes = view.Volumes().Select(role => Volume(view, seen, role)).ToList();
        var warnings = Warnings(view, seen, observed, databases.Values, volumes).ToList();
        if (diskProblem is not null)
            warnings.Insert(0, new(diskProblem));
        return new ClusterStatus
        {
            Name = view.Settings?.Name ?? local.Identity.ClusterName,
            Id = view.Settings?.Id ?? local.Identity.ClusterId,
            Profile = view.Settings?.Profile ?? local.Identity.Profile,
            Revision = local.Feed.Position,
            AnsweredBy = local.Name.Value,
            Store =
                !quorate ? "no-quorum"
                : voters.All(node => node.State == "up") && observed is not { Problems.IsEmpty: false } ? "ok"
                : "degraded",
            Quorum = local.EtcdOptions is null
                ? null
                : Quorum(view with { ObservedVoters = observed }, seen, quorate, nodes),
            Lease = leaseMode.Mode,
            Nodes = nodes,
            Roles = Roles(view, seen, databases),
            SharedVolumes = SharedVolumes.Places(view, seen.Wall),
            ClusterVolumes = volumes,
            ReplicatedDisks = [.. DiskStatus.All(view)],
            Predecessors = view.Settings?.Predecessors,
            Forks = view.Settings?.Forks,
            Syncs = [.. view.Syncs().Select(sync => sync.Name.Value)],
            SingleNode = local.Keys is null,
            Stopped = view.Settings is { Stopped: true },
            Maintenance = view.Settings?.Maintenance is { } all && all.IsInEffect(seen.Wall) ? all : null,
            Warnings = [.. warnings.Select(warning => warning.Message)],
            WarningDetails = warnings,
        };
    }

    /// <summary>The nodes.</summary>
    public IReadOnlyList<NodeStatus> Nodes(ClusterView view, Observations seen, string? storeLeader)
    {
        var owned = view
            .Placements.Values.Select(placement => placement.Value)
            .Where(placement => placement is { IsFree: false, Owner: not null } && !view.IsSync(placement.Role))
            .ToLookup(placement => placement.Owner!.Value, placement => placement.Role.Role.Value);
        return
        [
            .. from node in view.Nodes.Values.Select(node => node.Value)
            where node.Intent != NodeIntent.Evicted
            let lease = view.Leases.TryGetValue(node.Name, out var found) ? found.Value : null
            let age = seen.Leases.TryGetValue(node.Name, out var sighting)
                ? seen.Now.ObservedSince(sighting.FirstSeen)
                : (TimeSpan?)null
            let state = StateOf(lease, age, answers: leaseMode.IsFailsafe && node.Kind != NodeKind.Client)
            let vote = view.ObservedVoters?.Problems.GetValueOrDefault(node.Name)
            select new NodeStatus(
                node.Name.Value,
                node.Kind,
                vote?.IsVoter ?? node.Voter,
                node.Name.Value == storeLeader,
                node.Address,
                node.Kind == NodeKind.Client && state == "down" ? "away" : state,
                node.Intent,
                lease?.Incarnation ?? 0,
                age is { } a ? Math.Round(a.TotalMilliseconds, 1) : null,
                [.. owned[node.Name].Distinct()],
                node.Quarantine is { } quarantine && seen.Wall < quarantine.Until ? quarantine : null,
                [.. ProblemsOf(view, node.Name)],
                node.Settings?.Description,
                node.PowerTrouble
            )
            {
                VoterProblem = vote?.Cause,
            },
        ];
    }

    /// <summary>How many leases have ended or run out. The latter takes no commit.</summary>
    public int CountLostLeases() =>
        planner.Situation() is var (view, seen)
            ? view.Leases.Count(lease =>
                seen.Leases.TryGetValue(lease.Key, out var sighting)
                && StateOf(lease.Value.Value, seen.Now.ObservedSince(sighting.FirstSeen), answers: false) == "down"
            )
            : 0;

    /// <summary>The roles, except syncs.</summary>
    public IReadOnlyList<RoleSummary> Roles(ClusterView view, Observations seen) =>
        Roles(view, seen, Databases(view, seen));

    private static QuorumStatus Quorum(ClusterView view, Observations seen, bool quorate, IEnumerable<NodeStatus> nodes)
    {
        // A node is shown as down some seconds before its lease is ended.
        var down = nodes.Where(node => node.State == "down").Select(node => new NodeName(node.Name));
        var (quorum, roster) = (StoreQuorum.Of(view, [.. down]), new VoterRoster(view));

        // The store works, so the member of a revoked node completes the majority.
        if (!quorum.Holds && roster.Leftovers.Any(member => !member.IsLearner))
            quorum = quorum with { Left = (quorum.Voters / 2) + 1 };

        // Without quorum, the leases in the view say nothing about who works.
        return new(
            quorum.Voters,
            quorate ? quorum.Left : 0,
            quorate ? quorum.Spare : 0,
            roster.Target(),
            $"{(object?)roster.Policy.Count ?? "auto"}",
            roster.Policy.ReplaceAfter.TotalSeconds,
            [.. roster.Spares(seen.Wall).Where(_ => quorate).Select(node => node.Name.Value)],
            [.. roster.Nodes.Select(VoterAdvice.ObstacleOf).OfType<string>()],
            quorate && StoreQuorum.Of(view).Spare == 0 ? VoterAdvice.NextStep(view, seen.Wall) : null
        );
    }

    private IEnumerable<string> ProblemsOf(ClusterView view, NodeName node)
    {
        foreach (var problem in view.Health.GetValueOrDefault(node).Value?.Problems ?? [])
            yield return problem.Sentence;
        foreach (var result in view.PingResultsOf(node).Where(result => !result.Unreached.IsEmpty))
            yield return result.Describe();
        if ((node == local.Name ? clock.Problem : clock.SkewOf(node)) is { } skew)
            yield return skew;
    }

    private List<RoleSummary> Roles(
        ClusterView view,
        Observations seen,
        Dictionary<RoleName, ReplicatedDatabase> databases
    ) =>
        [
            .. from role in view.Roles.Values.Select(role => role.Value)
            where role.Sync is null
            select databases.TryGetValue(role.Name, out var database)
                ? Replicated(view, seen, role, database)
                : Role(view, seen, role),
        ];

    private static string[]? PossibleOwnersOf(RoleSpec role) =>
        role.PossibleOwners.IsEmpty ? null : [.. role.PossibleOwners.Select(node => node.Value)];

    private Dictionary<RoleName, ReplicatedDatabase> Databases(ClusterView view, Observations seen) =>
        view.Replicated().ToDictionary(role => role.Name, role => Database(view, seen, role));

    /// <summary>One role.</summary>
    /// <exception cref="HoldfastException">Code <c>role.not-found</c>.</exception>
    public RoleSummary Role(ClusterView view, Observations seen, RoleName name) =>
        view.Roles.TryGetValue(name, out var role)
            ? Role(view, seen, role.Value)
            : throw NearestName.NotFound("role", name.Value, view.Roles.Keys.Select(role => role.Value));

    /// <summary>A role that runs everywhere: online when it is so on every node that is up.</summary>
    private RoleSummary Everywhere(ClusterView view, Observations seen, RoleSpec spec)
    {
        var parts = view.Instances(spec)
            .Select(instance => (Node: instance.Name.Node!.Value, Summary: Role(view, seen, instance)))
            .ToList();
        // On a node that is down, or given nothing, it is not expected.
        var counted = parts
            .Where(part =>
                part.Summary.Owner is not null
                    ? IsUp(part.Node)
                    : part.Summary.State is "waiting" or "failed"
                        || (
                            spec.Desired == DesiredState.Online
                            && IsUp(part.Node)
                            && view.Nodes[part.Node].Value.Intent == NodeIntent.Active
                        )
            )
            .ToList();
        var worst = counted
            .Where(part => part.Summary.State != "online")
            .OrderBy(part => Array.IndexOf(Worst, part.Summary.State))
            .ToList();
        var online = counted.Where(part => part.Summary.State == "online").Select(part => part.Node).ToList();
        var state =
            counted.Count == 0 ? "offline"
            : worst.Count == 0 ? "online"
            : worst[0].Summary.State;
        var reason =
            (online.Count > 0 ? $"online on {string.Join(", ", online)}" : "not online on any node")
            + string.Concat(
                worst.Select(part => $"; on {part.Node} {part.Summary.State}: {part.Summary.Reason.TrimEnd('.')}")
            );
        return new RoleSummary(
            spec.Name.Value,
            null,
            Epoch.None.ToString(),
            PlacementPhase.Released,
            state,
            reason,
            spec.Desired,
            $"It runs on every possible owner.",
            [],
            parts.Any(part => part.Summary.Blocked),
            MaintenanceMode.Of(view, spec, seen.Wall)?.Maintenance,
            [
                .. parts.Select(part => new InstanceSummary(
                    part.Node.Value,
                    part.Summary.Epoch,
                    part.Summary.Phase,
                    part.Summary.State,
                    part.Summary.Reason,
                    part.Summary.Resources
                )),
            ]
        )
        {
            PossibleOwners = PossibleOwnersOf(spec),
            Settling = state == "online" && counted.Exists(part => part.Summary.Settling),
        };

        bool IsUp(NodeName node) =>
            StateOf(
                view.Leases.TryGetValue(node, out var lease) ? lease.Value : null,
                seen.Leases.TryGetValue(node, out var sighting) ? seen.Now.ObservedSince(sighting.FirstSeen) : null,
                answers: leaseMode.IsFailsafe
            ) == "up";
    }

    /// <summary>A replicated database with its members.</summary>
    public ReplicatedDatabase Database(ClusterView view, Observations seen, RoleSpec spec) =>
        new DatabaseStatus(
            view,
            seen,
            spec,
            Placed(view, seen, spec) is { State: not "online" } role ? role.Reason : null,
            isViewCurrent: local.Feed.Trouble is null && !leaseMode.IsFailsafe
        ).Describe();

    /// <summary>A cluster shared volume with its mounts.</summary>
    public ClusterVolume Volume(ClusterView view, Observations seen, RoleSpec spec) =>
        new VolumeStatus(view, seen, spec, part => Placed(view, seen, part)).Describe();

    private RoleSummary Replicated(ClusterView view, Observations seen, RoleSpec spec, ReplicatedDatabase database)
    {
        var role = Placed(view, seen, spec);
        var instances = view.MemberInstancesOf(spec)
            .ToDictionary(instance => instance.Name.Node!.Value.Value, instance => Placed(view, seen, instance));
        List<InstanceSummary> members =
        [
            .. from member in database.Members
            where instances.ContainsKey(member.Node)
            let instance = instances[member.Node]
            select new InstanceSummary(
                member.Node,
                instance.Epoch,
                instance.Phase,
                member.State.ToWord(),
                member.Problem ?? (member.IsSynchronous ? "synchronous" : ""),
                instance.Resources
            ),
        ];
        var (state, reason) = role.State switch
        {
            "online" when database.Problems is [var worst, ..] => (role.State, worst),
            "online" => (
                role.State,
                $"standby on {string.Join(", ", members.Select(member => member.Node).Where(node => node != role.Owner))}"
            ),
            "offline"
                when database.Health == DatabaseHealth.Stopped
                    && instances.Values.Any(instance => instance.Owner is not null) => (
                "stopping",
                "its standbys are stopping"
            ),
            _ => (role.State, role.Reason),
        };
        return role with
        {
            State = state,
            Reason = reason,
            Health = database.Health.ToString().ToLowerInvariant(),
            Members = members,
        };
    }

    private RoleSummary Role(ClusterView view, Observations seen, RoleSpec spec)
    {
        var summary = spec switch
        {
            { Mode: RoleMode.Everywhere, Name.Node: null } => Everywhere(view, seen, spec),
            { Replication: not null } => Replicated(view, seen, spec, Database(view, seen, spec)),
            _ => Placed(view, seen, spec),
        };
        if (ServiceProblem.Of(view, spec).ToList() is [_, ..] services)
            summary = summary with { ServiceProblems = services };
        var problems = DataProblems.Of(view, spec.Name).Select(one => one.Problem).ToList();
        return problems.Count == 0 ? summary : summary with { DataProblems = problems };
    }

    private RoleSummary Placed(ClusterView view, Observations seen, RoleSpec spec)
    {
        var placement = view.Placements.TryGetValue(spec.Name, out var placed)
            ? placed.Value
            : Placement.Unplaced(spec.Name);
        var status =
            view.Statuses.TryGetValue(spec.Name, out var said) && said.Value.Epoch == placement.Epoch
                ? said.Value
                : null;
        var (state, reason) =
            placement.Phase == PlacementPhase.Released && ClusterStop.Covers(view, spec.Name)
                ? ("offline", "the cluster is stopped")
                : State(spec, placement, status);
        if (state == "online" && FrozenIn(view, seen).WhyFrozen(spec, placement.Owner!.Value) is { } frozen)
            (state, reason) = (FrozenRoles.State, frozen);
        return new RoleSummary(
            spec.Name.Value,
            placement.IsFree ? null : placement.Owner?.Value,
            placement.Epoch.ToString(),
            placement.Phase,
            state,
            reason,
            spec.Desired,
            placement.History.FirstOrDefault()?.Because.Sentence ?? "It has not been placed yet.",
            [
                .. spec
                    .Resources.Select(resource =>
                        (
                            resource,
                            told: placement.IsFree
                                ? null
                                : status?.Resources.FirstOrDefault(r => r.Name == resource.Name)
                        )
                    )
                    .Select(r => new ResourceSummary(
                        r.resource.Name.Value,
                        r.resource.Type,
                        Impairments.Of(r.told) ?? (r.told?.State ?? OnlineState.Offline).ToString().ToLowerInvariant(),
                        r.told?.Reason ?? ""
                    )),
            ],
            planner.Waiting.TryGetValue(spec.Name, out var waiting)
                && waiting.Rule is not ("start-tier" or PowerFencing.Rule or VolumeRoles.StartingRule),
            MaintenanceMode.Of(view, spec, seen.Wall)?.Maintenance,
            Migration: placement.Migration is { } migration
                ? new(migration.Id, migration.Target.Value, migration.Stage, migration.Error)
                : null
        )
        {
            PossibleOwners = PossibleOwnersOf(spec),
            WriteBack = spec.WriteBack,
            Settling = state == "online" && Settling.IsUnderWay(status),
        };
    }

    // In failsafe mode no lease is renewed, but every node answers.
    public FrozenRoles FrozenIn(ClusterView view, Observations seen) =>
        new(view, node => leaseMode.IsFailsafe || Planner.IsUp(view, seen, node));

    private (string State, string Reason) State(RoleSpec spec, Placement placement, RoleStatus? status)
    {
        if (placement.Phase == PlacementPhase.Failed)
            return (
                "failed",
                placement.History.FirstOrDefault()?.Because.Sentence ?? "It exceeded its failover limit."
            );
        if (planner.Waiting.TryGetValue(spec.Name, out var waiting))
            return ("waiting", waiting.Sentence);
        if (placement.Phase == PlacementPhase.Releasing)
            return ("stopping", status?.Reason ?? "stopping on its owner");
        if (placement.IsFree)
            return (
                "offline",
                spec.Desired == DesiredState.Online ? "waiting for placement"
                : spec.WriteBack is null ? "its desired state is offline"
                : WriteBackRules.WhyHeld(spec.WriteBack)
            );
        if (status is not null && Impairments.IsPaused(status))
            return (Impairments.Paused, WithMigration(status.Reason, placement.Migration));
        return status is null
            ? ("starting", "its owner has not reported yet")
            : (status.State.ToString().ToLowerInvariant(), WithMigration(status.Reason, placement.Migration));
    }

    private static string WithMigration(string reason, LiveMigration? migration) =>
        migration switch
        {
            null or { Stage: MigrationStage.HandedOver } => reason,
            { Stage: MigrationStage.Failed } =>
                $"{reason}; its last live migration, to {migration.Target}, failed: {migration.Error}",
            _ => $"{reason}; migrating live to {migration.Target}",
        };

    // In failsafe mode no lease is renewed in the store, so its age says nothing about a node that answers.
    private static string StateOf(LeaseRecord? lease, TimeSpan? age, bool answers) =>
        lease switch
        {
            null => "joining",
            { State: LeaseState.Ended } => "down",
            { State: LeaseState.Closing } => "closing",
            _ => !answers && age >= lease.Duration + lease.Margin ? "down" : "up",
        };
}
