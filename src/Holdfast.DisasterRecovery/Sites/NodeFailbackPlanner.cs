using System.Text.Json;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Machines;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>Where the disk of a node's virtual machine goes.</summary>
/// <param name="Directory">The <see cref="Guest.Directory"/>.</param>
internal sealed record NodeFailback(string Node, string Directory, FailbackTarget Target, long Bytes, bool Overwrite)
{
    public TargetDiskCheck Check() => new(Bytes) { Overwrite = Overwrite };
}

/// <summary>Plans <c>recover failback --node</c>. Pure.</summary>
internal static class NodeFailbackPlanner
{
    private const string Parameter = "node-failback";
    private const double ShutdownSeconds = 30;
    private const double CopiedBytesPerSecond = 100e6;

    /// <summary>Returns null if the plan is for storage.</summary>
    public static NodeFailback? Read(RecoveryPlan plan) =>
        plan.Parameters.TryGetValue(Parameter, out var json)
            ? JsonSerializer.Deserialize(json, SiteJson.Default.NodeFailback)
            : null;

    /// <param name="movedTo">The device that an earlier failback has already moved the disk to.</param>
    /// <param name="original">The machine as its backup describes it; null if that is unknown.</param>
    public static RecoveryPlan Plan(
        ClusterLayout cluster,
        NodeFailback failback,
        DiskFacts disk,
        string? movedTo,
        MachineDescription? original = null
    )
    {
        var (node, target) = (failback.Node, failback.Target.Location);
        var others = cluster.Volumes.Where(volume => !Holds(volume, target, disk));
        string[] quorum =
            cluster.Nodes.Count(one => one.Voter) < 3 && cluster.Nodes.Any(one => one.Voter && one.Name == node)
                ?
                [
                    $"All roles stop until {node} is back, because the cluster has no quorum without it. Add a witness first to avoid that.",
                ]
                : [];
        return new()
        {
            Scenario = FailbackPlanner.Scenario,
            Title = $"Fail back node {node}",
            Cluster = cluster.Name,
            ClusterId = cluster.Id,
            Overwrites =
            [
                $"{target} ({TargetDiskCheck.Describe(disk)}) gets the disk of node {node}. The appliance's copy is deleted afterwards.",
            ],
            EstimatedSeconds = ShutdownSeconds + (failback.Bytes / CopiedBytesPerSecond),
            Blockers =
            [
                .. from volume in cluster.Volumes
                where Holds(volume, target, disk)
                select $"{target} is the shared disk {volume.Id}. Correct --to.",
                .. disk.SectorBytes > 512
                    ? [$"{target} has sectors of {disk.SectorBytes} bytes, and the node boots only from 512."]
                    : (string[])[],
                .. movedTo is null
                    ? failback
                        .Check()
                        .Problems(disk with { Path = target })
                        .Concat(DeclaredDisks.Ambiguities(others, target, disk))
                : movedTo == disk.Path ? []
                : [$"Node {node} has already moved to {movedTo}. Name that disk in --to."],
            ],
            Warnings =
            [
                $"Node {node} hands its roles over and shuts down. Then boot the repaired machine from this disk, with BIOS firmware.",
                .. ChangesOf(node, original),
                .. quorum,
            ],
            Parameters = new Dictionary<string, string>
            {
                [Parameter] = JsonSerializer.Serialize(
                    failback with
                    {
                        Target = failback.Target with { Wwid = disk.Wwid },
                    },
                    SiteJson.Default.NodeFailback
                ),
            },
        };
    }

    private static IEnumerable<string> ChangesOf(string node, MachineDescription? original)
    {
        yield return $"Node {node} keeps the layout of its virtual machine: one unencrypted ext4 file system. The original's partitions are not recreated.";
        if (original is null)
            yield return "Its backup cannot be read, so it is unknown whether the original had encryption, LVM, RAID or UEFI.";
        foreach (var change in original is null ? [] : MachineChanges.OnSingleDisk(original))
            yield return $"Node {node}: {change}";
    }

    // The UUID also finds a lost disk that the appliance stands in for, which has changes that its snapshot lacked.
    private static bool Holds(LayoutVolume volume, string target, DiskFacts disk) =>
        DeclaredDisks.IsDiskOf(volume, target, disk) || (disk.Uuid is not null && disk.Uuid == volume.Disk?.Uuid);
}
