using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Model.Points;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Everything that <see cref="VmPlanner"/> decides on.</summary>
internal sealed record VmFacts(ClusterLayout Cluster, LayoutVm Vm, RoleSummary Role, VolumeOptions Options)
{
    public bool IsClusterStopped { get; init; }

    /// <summary>Gets the node that does the work; null if none has the VM's storage.</summary>
    public string? Node { get; init; }

    /// <summary>Gets why other nodes cannot do the work.</summary>
    public IReadOnlyList<string> NodeProblems { get; init; } = [];

    /// <summary>Gets the VM's files, their directories and their backing files as the node sees them.</summary>
    public IReadOnlyDictionary<string, PathFacts> Present { get; init; } = new Dictionary<string, PathFacts>();

    /// <summary>Gets an unused name for a directory that keeps the present files.</summary>
    public string KeptName { get; init; } = "";

    public Snapshot? Snapshot { get; init; }

    public IReadOnlyList<string> SnapshotWarnings { get; init; } = [];

    /// <summary>Gets those of the VM's files and their backing files that the snapshot has.</summary>
    public IReadOnlyDictionary<string, StoredVmFile> Stored { get; init; } = new Dictionary<string, StoredVmFile>();

    /// <summary>Gets the hosts of the snapshots that hold the VM's disks, but none of its volumes as a whole.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Gets how the node reaches the snapshot; null if none does.</summary>
    public JobVault? NodeVault { get; init; }

    /// <summary>Gets the disks, and then the UEFI variables.</summary>
    public IReadOnlyList<string> Files => Vm.UefiVariables is { } variables ? [.. Vm.Disks, variables] : Vm.Disks;

    /// <summary>Gets the volumes that hold the files. There are none on storage outside the cluster.</summary>
    public IReadOnlyList<LayoutVolume> Volumes =>
        [.. Files.Select(VolumeOf).OfType<LayoutVolume>().DistinctBy(volume => volume.Id)];

    /// <summary>Gets the keys of the items that contain the VM, and take it with them when they go back.</summary>
    public IEnumerable<string> Containers =>
        Volumes.Select(volume => ForkHistory.KeyOfVolume(volume.Id)).Concat(Hosts.Select(ForkHistory.KeyOfHost));

    /// <summary>Gets the backing files that the snapshot's disks need.</summary>
    public IEnumerable<string> BackingFiles =>
        Stored.Values.Select(file => file.BackingFile).OfType<string>().Distinct();

    public LayoutVolume? VolumeOf(string path) =>
        Cluster
            .Volumes.Where(volume => volume.IsClusterSharedVolume && PathParts.IsIn(path, volume.Path))
            .MaxBy(volume => volume.Path.Length);

    public PathFacts At(string path) => Present.GetValueOrDefault(path) ?? new(path, PathKind.Missing);
}
