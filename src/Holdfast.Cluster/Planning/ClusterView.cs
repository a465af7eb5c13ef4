using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Trust;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Planning;

/// <summary>A record with the store revision that last changed it.</summary>
public readonly record struct Versioned<T>(T Value, long Revision);

/// <summary>One cut through the store: every record as of one revision (leases rule 8).</summary>
public sealed record ClusterView
{
    /// <summary>Gets what etcd reports. Only reports and forecasts set it, so no failover depends on it.</summary>
    public ObservedVoters? ObservedVoters { get; init; }

    /// <summary>Gets the revision of the cut.</summary>
    public required long Revision { get; init; }

    /// <summary>Gets the settings; null before <c>cluster create</c> finished.</summary>
    public ClusterSettings? Settings { get; init; }

    /// <summary>Gets the revision of the settings; 0 when there are none.</summary>
    public long SettingsRevision { get; init; }
    /// <summary>Gets who may do what.</summary>
    public AccessRecord Access { get; init; } = AccessRecord.Empty;

    public ImmutableSortedDictionary<NodeName, Versioned<NodeRecord>> Nodes { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<NodeRecord>>.Empty;

    public ImmutableSortedDictionary<NodeName, Versioned<LeaseRecord>> Leases { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<LeaseRecord>>.Empty;

    public ImmutableSortedDictionary<RoleName, Versioned<RoleSpec>> Roles { get; init; } = ImmutableSortedDictionary<RoleName, Versioned<RoleSpec>>.Empty;

    public ImmutableSortedDictionary<RoleName, Versioned<Placement>> Placements { get; init; } = ImmutableSortedDictionary<RoleName, Versioned<Placement>>.Empty;

    public ImmutableSortedDictionary<RoleName, Versioned<RoleStatus>> Statuses { get; init; } = ImmutableSortedDictionary<RoleName, Versioned<RoleStatus>>.Empty;

    /// <summary>Gets what nodes say of their own health; a node that is well may have said nothing.</summary>
    public ImmutableSortedDictionary<NodeName, Versioned<NodeHealth>> Health { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<NodeHealth>>.Empty;

    /// <summary>Gets which ping targets each node does not reach.</summary>
    public ImmutableSortedDictionary<NodeName, Versioned<NodeReachability>> Reachability { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<NodeReachability>>.Empty;

    /// <summary>Gets what each node finds wrong with the systemd units of roles.</summary>
    public ImmutableSortedDictionary<NodeName, Versioned<NodeServices>> Services { get; init; } =
        ImmutableSortedDictionary<NodeName, Versioned<NodeServices>>.Empty;

    /// <summary>Gets the device of each disk resource that has started, by <c>role/resource</c>.</summary>
    public ImmutableSortedDictionary<string, Versioned<DeviceClaim>> DeviceClaims { get; init; } = ImmutableSortedDictionary.Create<string, Versioned<DeviceClaim>>(StringComparer.Ordinal);

    /// <summary>Gets which data each resource had, by <c>role/resource</c>. See <see cref="DataRecords"/>.</summary>
    public ImmutableSortedDictionary<string, Versioned<DataRecord>> Data { get; init; } =
        ImmutableSortedDictionary.Create<string, Versioned<DataRecord>>(StringComparer.Ordinal);

    /// <summary>Gets the replicated disks as stored. See <see cref="DiskRecords"/>.</summary>
    public ImmutableSortedDictionary<string, Versioned<DiskRecord>> Disks { get; init; } =
        ImmutableSortedDictionary.Create<string, Versioned<DiskRecord>>(StringComparer.Ordinal);

    /// <summary>Gets the alert rules, channels, mutes and encrypted channel secrets as they are stored, by key. They are needed while the store is down.</summary>
    public ImmutableDictionary<string, ImmutableArray<byte>> AlertSettings { get; init; } = ImmutableDictionary<string, ImmutableArray<byte>>.Empty;

    /// <summary>Gets the encrypted secrets of environment variables as they are stored, by name. Health checks need them while the store is down.</summary>
    public ImmutableDictionary<string, ImmutableArray<byte>> EnvironmentSecrets { get; init; } = ImmutableDictionary<string, ImmutableArray<byte>>.Empty;

    /// <summary>Gets the revision of each replicated database's credentials, by key. Members reload them when it changes.</summary>
    public ImmutableDictionary<string, long> DatabaseSecrets { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>Gets the databases that still accept a revoked node's passwords, and the new ones' revision.</summary>
    public ImmutableDictionary<RoleName, long> PasswordChanges { get; init; } =
        ImmutableDictionary<RoleName, long>.Empty;

    /// <summary>Gets the revisions of the records that every node copies into a file, by key.</summary>
    public ImmutableDictionary<string, long> NodeFiles { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>Gets the build that each node runs, as it said when it last had a lease.</summary>
    public ImmutableSortedDictionary<NodeName, Versioned<NodeBuild>> Builds { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<NodeBuild>>.Empty;

    /// <summary>Gets whom the cluster trusts to sign; null while that is the authority that it was made with.</summary>
    public Versioned<AuthorityRecord>? Authority { get; init; }

    /// <summary>Gets whom each node trusts, as it said last; nobody says so before an authority is replaced.</summary>
    public ImmutableSortedDictionary<NodeName, Versioned<NodeTrust>> Trusts { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<NodeTrust>>.Empty;

    /// <summary>Gets what became of the runs of each job.</summary>
    public ImmutableSortedDictionary<RoleName, Versioned<JobLedger>> Ledgers { get; init; } = ImmutableSortedDictionary<RoleName, Versioned<JobLedger>>.Empty;

    /// <summary>Gets the named calendars; the planner has no use for them.</summary>
    public ImmutableSortedDictionary<string, Versioned<NamedCalendar>> Calendars { get; init; } = ImmutableSortedDictionary.Create<string, Versioned<NamedCalendar>>(StringComparer.Ordinal);

    /// <summary>Gets the latest session of each sync and trial; the planner has no use for the records of syncs.</summary>
    public ImmutableSortedDictionary<string, Versioned<SessionRecord>> SyncSessions { get; init; } = ImmutableSortedDictionary.Create<string, Versioned<SessionRecord>>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, Versioned<EndpointRecord>> SyncEndpoints { get; init; } = ImmutableSortedDictionary.Create<string, Versioned<EndpointRecord>>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, Versioned<TrialRecord>> SyncTrials { get; init; } = ImmutableSortedDictionary.Create<string, Versioned<TrialRecord>>(StringComparer.Ordinal);

    /// <summary>Gets which copies of each replicated role hold every acknowledged commit.</summary>
    public ImmutableSortedDictionary<RoleName, Versioned<ReplicationRecord>> Replications { get; init; } = ImmutableSortedDictionary<RoleName, Versioned<ReplicationRecord>>.Empty;

    /// <summary>Gets the last rewind of each replicated role, as stored. See <see cref="RewindRules"/>.</summary>
    public ImmutableSortedDictionary<RoleName, Versioned<RewindRecord>> Rewinds { get; init; } =
        ImmutableSortedDictionary<RoleName, Versioned<RewindRecord>>.Empty;

    /// <summary>Gets what the last deleted replicated role of each name left behind.</summary>
    public ImmutableSortedDictionary<RoleName, Versioned<DeletedDatabase>> DeletedDatabases { get; init; } =
        ImmutableSortedDictionary<RoleName, Versioned<DeletedDatabase>>.Empty;

    /// <summary>Gets what each member of a replicated role last reported, by <c>role@node</c>.</summary>
    public ImmutableSortedDictionary<RoleName, Versioned<MemberReport>> Members { get; init; } = ImmutableSortedDictionary<RoleName, Versioned<MemberReport>>.Empty;

    /// <summary>Gets the nodes that take no schedules.</summary>
    public ImmutableSortedDictionary<NodeName, Versioned<SchedulerStop>> StoppedSchedulers { get; init; } = ImmutableSortedDictionary<NodeName, Versioned<SchedulerStop>>.Empty;

    /// <summary>Gets the revision of the one key that every planner commit compares and advances (leases rule 13); 0 when it does not exist yet.</summary>
    public long PlannerRevision { get; init; }

    /// <summary>Gets the records that cannot be read, by key. Where the view has something under their names, it is what was known before, at the revision that it had then: nothing judged by it can be committed.</summary>
    public ImmutableSortedDictionary<string, UnreadableRecord> Unreadable { get; init; } = ImmutableSortedDictionary.Create<string, UnreadableRecord>(StringComparer.Ordinal);

    /// <summary>A view of an empty store.</summary>
    public static ClusterView Empty { get; } = new() { Revision = 0 };

    /// <summary>What a node is set to, whether or not anybody set anything.</summary>
    public NodeSettings SettingsOf(NodeName node) => Nodes.TryGetValue(node, out var record) && record.Value.Settings is { } settings ? settings : NodeSettings.None;

    /// <summary>Finds why nothing may be decided about a role, or about an instance of it: a record of its own that cannot be read.</summary>
    public UnreadableRecord? WhyFrozen(RoleName role) => Unreadable.IsEmpty ? null : Unreadable.Values.FirstOrDefault(record => record.Role == role || record.Role == role.Role);

    /// <summary>Finds why it is not known how a node is: a record of it that cannot be read.</summary>
    public UnreadableRecord? WhyUnknown(NodeName? node) => Unreadable.IsEmpty || node is null ? null : Unreadable.Values.FirstOrDefault(record => record.Node == node);
}

/// <summary>When this node first received a lease's present revision, on its own clocks (leases rule 2).</summary>
public readonly record struct LeaseObservation(long Revision, ClockReading FirstSeen);

/// <summary>What this node saw for itself, and its clocks now. Never compared with another machine's.</summary>
public sealed record Observations
{
    /// <summary>Gets this node's clocks now.</summary>
    public required ClockReading Now { get; init; }

    /// <summary>Gets the wall clock now: for windows and budgets only, never for safety.</summary>
    public required DateTimeOffset Wall { get; init; }

    /// <summary>Gets the roles that an expiry of this node's own lease ended.</summary>
    public ImmutableArray<Interruption> Interruptions { get; init; } = [];

    /// <summary>Gets, for each node, when its lease's present revision was first received.</summary>
    public ImmutableDictionary<NodeName, LeaseObservation> Leases { get; init; } = ImmutableDictionary<NodeName, LeaseObservation>.Empty;

    /// <summary>Gets the leases that this node must not end yet, each with the time to wait (leases rule 21).</summary>
    public ImmutableDictionary<NodeName, TimeSpan> Protected { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;
}
