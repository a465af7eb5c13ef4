using System.Collections.Immutable;
using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers.Jobs;

/// <summary>What a worker is to do: the first line on its standard input. Lines of <see cref="WorkerAnswer"/> follow.</summary>
public sealed record WorkerAssignment
{
    /// <summary>Gets the job.</summary>
    public required string Job { get; init; }

    /// <summary>Gets the run.</summary>
    public required string Run { get; init; }

    /// <summary>Gets when the run was due.</summary>
    public required DateTimeOffset Due { get; init; }

    /// <summary>Gets which try of the run this is, from 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>Gets the epoch of the job; also in <c>HOLDFAST_EPOCH</c>.</summary>
    public required string Epoch { get; init; }

    /// <summary>Gets the node.</summary>
    public required string Node { get; init; }

    /// <summary>Gets the names of the cluster's nodes.</summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>Gets the cluster's ID, which its snapshots record.</summary>
    public string? Cluster { get; init; }

    /// <summary>Gets the clusters that this one was restored from; null for none.</summary>
    public IReadOnlyList<ClusterPredecessor>? Predecessors { get; init; }

    /// <inheritdoc cref="ClusterSettings.Forks"/>
    public IReadOnlyList<RecoveryFork>? Forks { get; init; }

    /// <summary>Gets the IDs of the cluster's data: disks by <c>ROLE/RESOURCE</c>, databases by backup name.</summary>
    public IReadOnlyDictionary<string, string>? DataIds { get; init; }

    /// <summary>Gets whether the cluster has a job that backs up to the vault of this prune job.</summary>
    public bool HasBackupJob { get; init; }

    /// <summary>Gets what the cluster's jobs keep of the snapshots that this job prunes or adds to.</summary>
    public IReadOnlyList<Model.Retention.RetentionClaim>? Claims { get; init; }

    /// <summary>Gets the time up to which a copy job's source has every commit of the job's database.</summary>
    public DateTimeOffset? SourceLogSaved { get; init; }

    /// <summary>Gets the IDs of the base backups that a copy job's source got since the job last completed.</summary>
    public IReadOnlyList<string>? NewBaseBackups { get; init; }

    /// <summary>Gets what the vault of a prune job should hold; null if that is not watched.</summary>
    public PresenceContext? Presence { get; init; }

    /// <summary>Gets what a copy job must not copy to its target again.</summary>
    public PointSelection? Withheld { get; init; }

    /// <summary>Gets what has vanished from the source of a copy job, which copies it back.</summary>
    public PointSelection? CopyBack { get; init; }

    /// <summary>Gets whether the node's clock may be wrong, so that no deadline in the trash counts.</summary>
    public bool KeepsTrash { get; init; }

    /// <summary>Gets the later job to which a prune job leaves the prune, so that it only forgets.</summary>
    public string? PrunedBy { get; init; }

    /// <summary>Gets the time, in Unix seconds, up to which a check job's earlier runs have read their share.</summary>
    public long? ReadUntil { get; init; }

    /// <summary>Gets the last checkpoint of an attempt before this one, as that wrote it; null when it begins anew.</summary>
    public JsonElement? Checkpoint { get; init; }

    /// <summary>Gets the snapshot that an attempt before this one had claimed. If the vault has it, it is the run's, and nothing is left to do.</summary>
    public string? Claimed { get; init; }

    /// <summary>Gets the snapshots that were claimed for a run of this job and then another instead: should one of them be in the vault, it came late and is to be removed.</summary>
    public ImmutableArray<string> Late { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the attempt's name, for the lock that it takes on its vault: by that, workers of this cluster's jobs learn that it is over (<see cref="WorkerMessage.Party"/>).</summary>
    public string? Party { get; init; }

    /// <summary>Gets the span of this attempt, as W3C Trace Context writes it; null where nobody looks on. Also in <c>TRACEPARENT</c> of a command's program.</summary>
    public string? Trace { get; init; }

    /// <summary>Gets how many bytes a second it may send; null for as many as it can.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>Gets how many bytes a second it may read from its vault; null for as many as it can.</summary>
    public long? ReadBytesPerSecond { get; init; }

    /// <summary>Gets the folder of its account for what is kept of vaults that are elsewhere; null for keeping nothing.</summary>
    public string? Cache { get; init; }

    /// <summary>Gets the shared volumes that are attached to the node, for the snapshot to remember.</summary>
    public ImmutableArray<AttachedVolume> Attached { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets every shared volume of the cluster, wherever it is attached. Only a machine backup is told.</summary>
    public ImmutableArray<AttachedVolume> Shared { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the cluster's VM roles. Only a backup of files is told.</summary>
    public ImmutableArray<VirtualMachines.AssignedVm> VirtualMachines { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the vaults that it may use; null if it neither checks nor reports its vault.</summary>
    public ExpectedVault? ExpectedVault { get; init; }

    /// <summary>Gets the agent's state directory.</summary>
    public string? StateDirectory { get; init; }

    /// <summary>Gets the logins for the servers of its vaults, by the vaults. This line is the one way to a worker that nobody else can see: no record has it, and no argument.</summary>
    public ImmutableSortedDictionary<string, VaultLogin> Logins { get; init => field = value ?? field; } = ImmutableSortedDictionary<string, VaultLogin>.Empty;

    /// <summary>Gets the disks of roles that it reads: the worker looks that they are mounted before it reads and before its snapshot counts.</summary>
    public ImmutableArray<NeededDisk> Disks { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the mount points of the disks that it may have frozen (<see cref="WorkerMessage.Freeze"/>). They belong to one role.</summary>
    public ImmutableArray<string> Freezable { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the job's properties, by their names in declarations.</summary>
    public required ImmutableSortedDictionary<string, PropertyValue> Properties { get; init; }
}
