using System.Text.Json.Serialization;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Logs;

namespace Holdfast.Contracts.Nodes;

// The messages of the node API: JSON, camelCase, enums as camelCase strings, durations in milliseconds where the name says Ms.
// The same over the local Unix socket and over mutual TLS between nodes. Errors are problem+json (RFC 9457) with a stable code.

/// <summary>An error as it travels: RFC 9457 with the product's stable code and hint.</summary>
/// <param name="Type"><c>urn:holdfast:error:CODE</c>.</param>
/// <param name="Title">What kind of error.</param>
/// <param name="Status">The HTTP status.</param>
/// <param name="Detail">What happened, to which thing.</param>
/// <param name="Code">The stable code.</param>
/// <param name="Hint">What to do next.</param>
public sealed record ApiProblem(string Type, string Title, int Status, string Detail, string Code, string? Hint,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ErrorDetails? Details = null);

/// <summary>GET /v1/agent</summary>
/// <param name="Version">Product version.</param>
/// <param name="Node">This node's name; null before it belongs to a cluster.</param>
/// <param name="Cluster">The cluster's name; null before.</param>
/// <param name="State">unconfigured, starting, member, fenced, no-quorum, left-behind, outdated.</param>
/// <param name="Reason">Why it is in that state.</param>
public sealed record AgentInfo(string Version, string? Node, string? Cluster, string State, string Reason)
{
    /// <summary>Gets the time that the agent goes by: its machine's, unless most nodes agree on another. Null outside a cluster.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Gets why this machine's clock may be wrong; null when nothing suggests that.</summary>
    public string? ClockDoubt { get; init; }

    /// <summary>Gets the console's listen address on this node, or <c>none</c>. Null for the default.</summary>
    public string? Listen { get; init; }

    /// <summary>Gets where an agent without root can create directories: its home directory. Null for root.</summary>
    public string? HomeDirectory { get; init; }
}

/// <summary>POST /v1/cluster: makes this node the first of a new cluster. Answered by a stream of <see cref="ProgressLine"/>.</summary>
/// <param name="Store">The shared database (<c>postgres://…</c>); null for etcd on the nodes, or the embedded store of a single one.</param>
/// <param name="Management">Whether it shall have a management service.</param>
/// <param name="ManagementAddress">The virtual address of that service with its prefix length, such as 10.0.0.10/24; null for none.</param>
public sealed record CreateClusterRequest(string Name, string Node, string Address, string Profile, bool SingleNode = false, string? Store = null, bool Management = false, string? ManagementAddress = null);

/// <summary>POST /v1/join: makes this node part of a cluster. Answered by a stream of <see cref="ProgressLine"/>.</summary>
public sealed record JoinRequest(string Token, string Node, string Address, bool Witness, bool Client = false);

/// <summary>One line (NDJSON) of a long operation: a step that was done, and at the end either a result sentence or a problem.</summary>
/// <param name="Again">At the end, instead of either: the agent that answered is restarted as a part of it; who asks again when it answers goes on with the rest.</param>
public sealed record ProgressLine(string? Step, string? Result, ApiProblem? Problem, bool Again = false);

/// <summary>POST /v1/tokens: makes a join token.</summary>
/// <param name="LifetimeSeconds">How long it can be used; 60 to 604,800. It can be used once.</param>
public sealed record TokenRequest(int LifetimeSeconds = 3600);

/// <summary>The token, shown once.</summary>
public sealed record TokenResponse(string Token, DateTimeOffset Expires);

/// <summary>A join token that can still be used.</summary>
/// <param name="Id">The part of the token between its first two dots.</param>
public sealed record JoinTokenInfo(string Id, DateTimeOffset Expires);

/// <summary>GET /v1/cluster</summary>
public sealed record ClusterStatus
{
    public required string Name { get; init; }
    public required string Id { get; init; }
    public required string Profile { get; init; }
    public required long Revision { get; init; }

    /// <summary>Gets the node that answered.</summary>
    public required string AnsweredBy { get; init; }

    /// <summary>Gets <c>ok</c>, <c>degraded</c> (a voter is down) or <c>no-quorum</c>.</summary>
    public required string Store { get; init; }

    /// <summary>Gets the votes; null without etcd, and from an older build.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QuorumStatus? Quorum { get; init; }

    /// <summary>Gets the state of the answering node's lease: <c>held</c>, <c>failsafe</c>, <c>suspended</c> or <c>none</c>; null from an older build.</summary>
    public string? Lease { get; init; }
    public required IReadOnlyList<NodeStatus> Nodes { get; init; }
    public required IReadOnlyList<RoleSummary> Roles { get; init; }

    /// <summary>Gets the shared volumes, and which node each is attached to; null when an older build told.</summary>
    public IReadOnlyList<SharedVolumeSummary>? SharedVolumes { get; init; }

    /// <summary>Gets the clusters whose configuration was restored into this one; null for none.</summary>
    public IReadOnlyList<Cluster.Settings.ClusterPredecessor>? Predecessors { get; init; }

    /// <summary>Gets the recoveries that went back to an earlier time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Cluster.Settings.RecoveryFork>? Forks { get; init; }

    /// <summary>Gets whether the store is embedded in the only node, so that no machine can join.</summary>
    public bool SingleNode { get; init; }

    /// <summary>Gets those that every member mounts, in detail; null when an older build told.</summary>
    public IReadOnlyList<Volumes.ClusterVolume>? ClusterVolumes { get; init; }

    /// <summary>Gets the replicated disks; null from an earlier release.</summary>
    public IReadOnlyList<ReplicatedDisks.ReplicatedDisk>? ReplicatedDisks { get; init; }

    /// <summary>Gets whether <c>cluster stop</c> keeps the roles offline.</summary>
    public bool Stopped { get; init; }

    /// <summary>Gets the names of the syncs. Their jobs are not among <see cref="Roles"/>.</summary>
    public IReadOnlyList<string> Syncs { get; init => field = value ?? []; } = [];

    /// <summary>Gets the maintenance that the whole cluster is in; null when in none.</summary>
    public Maintenance? Maintenance { get; init; }

    /// <summary>Gets what needs somebody's attention, one sentence each, with what to do.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>Gets <see cref="Warnings"/> with their suggested actions; null from an older build.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClusterWarning>? WarningDetails { get; init; }
}

/// <summary>One node, as the answering node sees it.</summary>
/// <param name="State">up, down, closing or joining; a client machine that is not there is away.</param>
/// <param name="LeaseAgeMs">How long ago the answering node saw its last renewal.</param>
/// <param name="StoreLeader">Whether it leads the store now.</param>
/// <param name="Problems">What runs out on it, each as the end of a sentence that starts with its name; empty when it is well.</param>
/// <param name="Quarantine">The quarantine that it is in; null when in none.</param>
/// <param name="Description">What people shall know of it; null when nobody said anything.</param>
/// <param name="PowerTrouble">What is wrong with its power switch, as the end of a sentence; null when nothing is, or it has none.</param>
public sealed record NodeStatus(string Name, NodeKind Kind, bool Voter, bool StoreLeader, string Address, string State, NodeIntent Intent, long Incarnation, double? LeaseAgeMs, IReadOnlyList<string> Roles, Quarantine? Quarantine = null, IReadOnlyList<string>? Problems = null, string? Description = null, string? PowerTrouble = null)
{
    /// <summary>Gets why its etcd member does not count towards quorum; null when no such problem is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? VoterProblem { get; init; }
}

/// <summary>One role in a list.</summary>
/// <param name="Owner">The node that owns it; null when nobody does.</param>
/// <param name="State">offline, starting, online, paused, frozen, stopping, failed or waiting.</param>
/// <param name="Reason">Why, one sentence.</param>
/// <param name="Blocked">Whether it waits for what the cluster cannot do by itself: a node that may own it, an operator's word, or the end of a maintenance.</param>
/// <param name="Instances">Of a role that runs everywhere: what it is on each node that may own it, by name; null for others.</param>
/// <param name="Maintenance">The maintenance that it is in, its own or the cluster's; null when in none.</param>
/// <param name="Health">Of a replicated database: healthy, degraded, blocked, unavailable, stopped or unknown; null for other roles.</param>
/// <param name="Members">Of a replicated database: its members, with states such as primary and standby; null for other roles.</param>
public sealed record RoleSummary(string Name, string? Owner, string Epoch, PlacementPhase Phase, string State, string Reason, DesiredState Desired, string Because, IReadOnlyList<ResourceSummary> Resources, bool Blocked = false, Maintenance? Maintenance = null, IReadOnlyList<InstanceSummary>? Instances = null, string? Health = null, IReadOnlyList<InstanceSummary>? Members = null, MigrationSummary? Migration = null)
{
    /// <summary>Gets whether a program without a probe has only just started, so that it may yet exit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Settling { get; init; }

    /// <summary>Gets the nodes to which it is restricted; null if any member may run it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? PossibleOwners { get; init; }

    /// <summary>Gets the volume recovery that holds it; null when there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WriteBack? WriteBack { get; init; }

    /// <summary>Gets the resources whose data is missing or different; null when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DataProblem>? DataProblems { get; init; }

    /// <summary>Gets what the nodes find wrong with its systemd units; null when there is nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ServiceProblem>? ServiceProblems { get; init; }

    /// <summary>Gets the last lines that the role or its resource printed; null unless it has failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LogPage? LastOutput { get; init; }
}

/// <summary>The live migration of a virtual machine that is under way, or that ended last.</summary>
/// <param name="Id">Grows with each attempt.</param>
/// <param name="Error">Why it failed.</param>
public sealed record MigrationSummary(long Id, string Target, MigrationStage Stage, string? Error);

/// <summary>One node's instance of a role that runs everywhere.</summary>
public sealed record InstanceSummary(string Node, string Epoch, PlacementPhase Phase, string State, string Reason, IReadOnlyList<ResourceSummary> Resources);

/// <summary>One resource in a list.</summary>
public sealed record ResourceSummary(string Name, string Type, string State, string Reason);

/// <summary>GET /v1/roles/{role}</summary>
/// <param name="Summary">As in the list.</param>
/// <param name="Declaration">The role's declaration as YAML.</param>
/// <param name="History">The last decisions, newest first.</param>
/// <param name="OutageSeconds">How long the role was away before it was online on its present owner: from the last sign of life of a lost owner, or from when it was told to leave; null when that was not measured.</param>
/// <param name="Deleting">Whether it was asked to be deleted: it is gone as soon as it is offline.</param>
public sealed record RoleDetail(RoleSummary Summary, string Declaration, IReadOnlyList<Decision> History, double? OutageSeconds = null, bool Deleting = false);

/// <summary>GET /v1/roles/{role}/explain</summary>
public sealed record RoleExplain(RoleSummary Summary, string Why, IReadOnlyList<string> Evidence, IReadOnlyList<Candidate> Candidates, IReadOnlyList<string> WhatWouldChangeIt, IReadOnlyList<Decision> History);

/// <summary>GET /v1/roles/{role}/standby: what every other possible owner is to the role.</summary>
/// <param name="Node">The standby.</param>
/// <param name="Monitoring">The node it watches; null when the role has no owner.</param>
/// <param name="WouldWin">Whether it would be the next owner now.</param>
/// <param name="ExpectedTakeoverMs">What the wait for the lease and the measured starts of the role make likely, in milliseconds; null when it was never started, or the node cannot take it.</param>
/// <param name="Reason">Why it would, or would not.</param>
public sealed record Standby(string Node, string? Monitoring, bool WouldWin, double? ExpectedTakeoverMs, string Reason);

/// <summary>POST /v1/roles/{role}/move</summary>
/// <param name="To">The node; null lets the planner choose.</param>
public sealed record MoveRequest(string? To);

/// <summary>POST /v1/roles/{role}/maintenance and POST /v1/cluster/maintenance; DELETE of the same ends it.</summary>
/// <param name="Seconds">How long it lasts; 60 to 2,592,000.</param>
/// <param name="Reason">Why, for those who see it.</param>
public sealed record MaintenanceRequest(double Seconds, string? Reason);

/// <summary>POST /v1/apply?dryRun=BOOL with the declaration (YAML) as body; POST /v1/roles/{role}/resources with one resource (YAML); DELETE /v1/roles/{role}.</summary>
/// <param name="Changes">What changes (dry run) or was changed; empty when nothing does.</param>
/// <param name="Calendars">The same of calendars; null when the declaration has none.</param>
/// <param name="Policies">The same of policies, which the management service takes; null when the declaration has none.</param>
/// <param name="Warnings">What is valid, but probably not meant; null when there is nothing.</param>
public sealed record ApplyResponse(
    IReadOnlyList<RoleChange> Changes, IReadOnlyList<CalendarChange>? Calendars = null,
    IReadOnlyList<PolicyChange>? Policies = null, IReadOnlyList<string>? Warnings = null)
{
    /// <summary>Gets the changes of vaults, channels, alert rules, reports, users, sign-in and settings.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ObjectChange>? Objects { get; init; }

    /// <summary>Gets what pruning deletes, each as <c>KIND/NAME</c>; null without pruning.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Removals { get; init; }

    /// <summary>Gets whether anything was changed, or would be after a dry run.</summary>
    public bool Changed =>
        (Changes ?? []).Select(change => change.Action)
            .Concat((Calendars ?? []).Select(change => change.Action))
            .Concat((Policies ?? []).Select(change => change.Action))
            .Concat((Objects ?? []).Select(change => change.Action))
            .Any(action => action != "unchanged");
}

/// <param name="Kind">As in its document, such as <c>Vault</c>.</param>
/// <param name="Name">Empty for <c>Settings</c> and <c>SignIn</c>.</param>
/// <param name="Action">create, update, delete or unchanged.</param>
public sealed record ObjectChange(string Kind, string Name, string Action, IReadOnlyList<FieldChange> Fields);

/// <summary>One policy's change.</summary>
/// <param name="Action">create, update, delete or unchanged.</param>
public sealed record PolicyChange(string Policy, string Action)
{
    /// <summary>Gets the keys that an update changes; null for other actions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FieldChange>? Fields { get; init; }
}

/// <summary>One calendar's change.</summary>
/// <param name="Action">create, update, delete or unchanged.</param>
public sealed record CalendarChange(string Calendar, string Action);

/// <summary>One role's changes.</summary>
/// <param name="Action">create, update, delete or unchanged.</param>
/// <param name="Restarts">The resources that must restart for it.</param>
/// <param name="IsJob">Whether it is a job and nothing else, which whoever declared it knows as that.</param>
/// <param name="IsSync">Whether it is a sync.</param>
public sealed record RoleChange(string Role, string Action, IReadOnlyList<FieldChange> Fields, IReadOnlyList<string> Restarts, bool IsJob = false, bool IsSync = false);

/// <summary>One changed field; null means absent.</summary>
public sealed record FieldChange(string Path, string? Before, string? After)
{
    /// <summary>Compares two sets of values by their paths.</summary>
    public static IEnumerable<FieldChange> Between(
        IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> after) =>
        after.Keys.Union(before.Keys)
            .Select(path => new FieldChange(path, before.GetValueOrDefault(path), after.GetValueOrDefault(path)))
            .Where(field => field.Before != field.After);
}

/// <summary>POST /v1/move-store: moves a cluster of one machine to a store that others can share. Answered by a stream of <see cref="ProgressLine"/>; then the agent restarts.</summary>
/// <param name="Address">The address at which other nodes will reach this one.</param>
/// <param name="Store">The shared database (<c>postgres://…</c>); null for etcd on this node.</param>
public sealed record MoveStoreRequest(string Address, string? Store = null);

/// <summary>POST /v1/restore: makes the configuration that of a backup. GET /v1/backup answers with a backup's file.</summary>
/// <param name="Backup">The file.</param>
/// <param name="DryRun">Only says what would change.</param>
/// <param name="ClusterKey">The key that the backup's secrets are sealed with, when it is of another cluster.</param>
/// <param name="WithoutSecrets">Leaves its secrets out.</param>
public sealed record RestoreRequest(byte[] Backup, bool DryRun, byte[]? ClusterKey = null, bool WithoutSecrets = false);

/// <summary>What a restore changed, or would.</summary>
/// <param name="Cluster">The cluster that the backup is of.</param>
/// <param name="TakenAt">When it was taken.</param>
/// <param name="TakenBy">The node that took it.</param>
/// <param name="Another">Whether it is of another cluster than this one.</param>
/// <param name="Changes">The records that change; empty when all is as in the backup.</param>
public sealed record RestoreResponse(
    string Cluster, DateTimeOffset TakenAt, string TakenBy, bool Another, IReadOnlyList<RestoreChange> Changes)
{
    /// <summary>Gets the roles that are restored as stopped, because this cluster may not have their data.</summary>
    public IReadOnlyList<string>? StoppedRoles { get; init; }

    /// <summary>Gets the jobs and syncs that are restored as paused.</summary>
    public IReadOnlyList<string>? PausedJobs { get; init; }

    /// <summary>Gets what a different cluster lacks for the management role or, in a dry run, for any role.</summary>
    public IReadOnlyList<RestoreProblem>? Problems { get; init; }

    /// <summary>Gets a sentence for each restored server that admits clients without credentials.</summary>
    public IReadOnlyList<string>? OpenServers { get; init; }
}

/// <summary>One record of a restore.</summary>
/// <param name="Key">The record, such as <c>roles/orders</c>.</param>
/// <param name="Action">create, change or delete.</param>
public sealed record RestoreChange(string Key, string Action);

/// <summary>The answer to an act without a result of its own.</summary>
/// <param name="Message">What was done, one sentence.</param>
public sealed record Done(string Message)
{
    /// <summary>Gets what was done as requested, but is probably not meant.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Warning { get; init; }
}

/// <summary>GET /v1/events?limit=N&amp;role=R&amp;node=N: the last events of every node that answers, oldest first. With follow=true a stream (NDJSON) that goes on.</summary>
/// <param name="At">Wall clock of the node that saw it.</param>
/// <param name="BootMs">The same instant on that node's boot clock, in milliseconds.</param>
/// <param name="Kind">A stable name, such as <c>role.online</c>, <c>lease.ended</c>.</param>
/// <param name="Because">The rule that led to it, if a decision did.</param>
public sealed record ClusterEvent(DateTimeOffset At, double BootMs, string Node, string Kind, string? Role, string? Resource, string? Epoch, string Message, string? Because)
{
    /// <summary>Gets its place in the journal of its node; null from a build that did not number them.</summary>
    [JsonPropertyOrder(-1)] // First in the line, where it is found without reading the rest.
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JournalPosition? Id { get; init; }

    /// <summary>Gets what history keeps of it beside the sentence; null when that is all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JournalData? Data { get; init; }
}
