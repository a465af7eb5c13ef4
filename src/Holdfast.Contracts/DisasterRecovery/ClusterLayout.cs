using System.Text.Json.Serialization;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Settings;

namespace Holdfast.Contracts.DisasterRecovery;

/// <summary>The nodes and shared disks of a cluster. It contains no secrets.</summary>
public sealed record ClusterLayout(
    string Name,
    string Id,
    IReadOnlyList<LayoutNode> Nodes,
    IReadOnlyList<LayoutVolume> Volumes
)
{
    /// <summary>Gets the cluster's record format; 0 from an earlier release.</summary>
    public int RecordFormat { get; init; }

    /// <summary>Gets the vaults of its jobs, as the nodes reach them.</summary>
    public IReadOnlyList<LayoutVault> Vaults
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the clusters that it was restored from, whose snapshots a recovery accepts.</summary>
    public IReadOnlyList<ClusterPredecessor> Predecessors
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the VM roles; null if there are none, and from an earlier release.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LayoutVm>? VirtualMachines { get; init; }

    /// <summary>Gets the recoveries that went back to an earlier time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RecoveryFork>? Forks { get; init; }

    /// <summary>Returns the volumes and VMs as <c>holdfast recover volume</c> names them.</summary>
    public IEnumerable<string> RecoverableNames() =>
        Volumes.Select(volume => volume.Id).Concat(VirtualMachines?.Select(vm => vm.Role) ?? []);
}

/// <param name="PasswordFile">A path on the nodes, or <c>sealed:ID</c>.</param>
public sealed record LayoutVault(string Location, string PasswordFile);

public sealed record LayoutNode(string Name, NodeKind Kind, bool Voter, string Address, int ApiPort);

/// <summary>The <c>disk</c> resource of a role, or the disk of a cluster shared volume.</summary>
/// <param name="Device">The device as declared.</param>
/// <param name="Path">Where programs find its files. File snapshots record this path.</param>
public sealed record LayoutVolume(string Role, string Resource, string Device, string Path)
{
    /// <summary>Gets <c>ROLE/RESOURCE</c>. Snapshots from jobs list it among their volumes.</summary>
    public string Id => $"{Role}/{Resource}";

    public bool IsClusterSharedVolume { get; init; }

    /// <summary>Gets whether the disk resource, or one that it depends on, is set to offline.</summary>
    public bool IsDiskOffline { get; init; }

    /// <summary>Gets the declared file system type, if any.</summary>
    public string? FileSystem { get; init; }

    /// <summary>Gets the declared mount options, if any.</summary>
    public string? MountOptions { get; init; }

    /// <summary>Gets how many volume recoveries have changed its role's disks since record format 3.</summary>
    public int Recoveries { get; init; }

    /// <summary>Gets whether it is known that no node has mounted its device since a recovery declared it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnused { get; init; }

    /// <summary>Gets the UUID that the cluster has recorded for its file system, if it accepts only one.</summary>
    public string? ExpectedUuid { get; init; }

    /// <summary>Gets the UUID of a wrong file system that a recovery overwrote. The role does not mount it.</summary>
    public string? ForeignUuid { get; init; }

    /// <summary>Gets the nodes that may attach it, starting with the current owner.</summary>
    public IReadOnlyList<string> Owners
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the other roles that stop with it: those that list it in <c>shared-volumes</c>.</summary>
    public IReadOnlyList<string> Dependents
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the jobs that back up its files, its image or a database on it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? BackupJobs { get; init; }

    /// <summary>Gets the disk as the first owner that has it sees it. Only a manifest fills this in.</summary>
    public DiskFacts? Disk { get; init; }
}

/// <summary>The secrets that a manifest needs besides the configuration backup.</summary>
/// <param name="ClusterKey">Decrypts the secrets in the backup, including the certificate authority's key.</param>
/// <param name="Authorities">The trusted CA certificates as PEM; null for a single-node cluster.</param>
public sealed record ClusterKeys(byte[] ClusterKey, string? Authorities);

/// <param name="Device"><c>UUID=…</c> or an absolute path.</param>
public sealed record InspectDiskRequest(string Device);

/// <summary>Names either a path on a node or a vault.</summary>
public sealed record ProbeRequest(string? Path = null, string? Vault = null);

/// <param name="IsPresent">Whether the path is a file or a directory that is not empty, or the vault answers.</param>
public sealed record ProbeResult(bool IsPresent);

/// <param name="Backup">A configuration backup to fill the new store from; null for the voter's own copy.</param>
/// <param name="ClusterKey">The key of the backup's secrets, if it is not the voter's.</param>
/// <param name="Replacements">With a backup: the nodes to evict, each with a join token for its replacement.</param>
public sealed record RestoreQuorumRequest(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? Backup = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? ClusterKey = null,
    IReadOnlyDictionary<string, string>? Replacements = null
);
