using Holdfast.Cluster.Settings;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Gathers the facts for the recovery of a VM from the vault and the cluster. It changes nothing.</summary>
internal sealed class VmSurvey(DisasterRecoveryContext context, IClusterClient cluster, CancellationToken token)
{
    private readonly List<string> _problems = [];

    public async Task<VmFacts> RunAsync(ClusterLayout layout, LayoutVm vm, VolumeOptions options)
    {
        var status = await cluster.CallAsync(ClusterApi.Get, token);
        var role = (await cluster.CallAsync(RoleApi.Get.At(vm.Role), token)).Summary;
        var facts = new VmFacts(layout, vm, role, options)
        {
            IsClusterStopped = status.Stopped,
            NodeProblems = _problems,
        };
        if (layout.RecordFormat < RecoveryFork.SinceFormat)
            return facts;

        facts = await WithSnapshotAsync(facts);

        // The node that has the volume attached writes without the network.
        var nodes = facts
            .Volumes.SelectMany(volume => volume.Owners.Take(1))
            .Union(vm.Owners)
            .Where(name => status.Nodes.Any(node => node.Name == name && node.State == "up"));
        return await WithNodeAsync(facts, [.. nodes]);
    }

    private async Task<VmFacts> WithSnapshotAsync(VmFacts facts)
    {
        var snapshots = await context.SnapshotsAsync(token);
        var blobs = await context.BlobsAsync(token);
        var disks = facts.Vm.Disks;
        facts = await VmSnapshots.AssignAsync(facts, context.SelectorFor(facts.Cluster), snapshots, HasAllDisksAsync);
        return facts.Snapshot is { } chosen
            ? facts with
            {
                Stored = await StoredVmFile.ReadAllAsync(blobs, chosen, facts.Files, token),
            }
            : facts;

        async Task<bool> HasAllDisksAsync(Snapshot snapshot)
        {
            foreach (var disk in disks)
            {
                if (await VmSnapshot.FindFileAsync(blobs, snapshot, disk, token) is null)
                    return false;
            }

            return true;
        }
    }

    private async Task<VmFacts> WithNodeAsync(VmFacts facts, List<string> nodes)
    {
        List<string> paths = [.. facts.Files, .. facts.Files.Select(PathParts.Parent), .. facts.BackingFiles];
        if (facts.Options.Undo is { } undo)
        {
            paths.AddRange(VmFiles.DirectoriesOf(facts.Files, undo));
            paths.AddRange(facts.Files.Select(file => VmFiles.PathIn(undo, file)));
        }

        var owners = new OwnerQueries(context, cluster, nodes, token);
        var able = (await owners.AskAsync(node => InspectAsync(node, paths), _problems))
            .Select(one => facts with { Node = one.Node, Present = one.Answer.Paths.ToDictionary(path => path.Path) })
            .Where(VmPlanner.HasStorage)
            .ToList();
        if (able.Count == 0)
            return facts;

        facts = able[0];
        if (facts.Snapshot is { } snapshot)
        {
            owners = new(context, cluster, able.ConvertAll(one => one.Node!), token);
            var (vault, readers) = await owners.FindVaultAsync(facts.Cluster.Vaults, snapshot, _problems);
            facts = (able.Find(one => readers.Contains(one.Node!)) ?? facts) with { NodeVault = vault };
        }

        return facts with
        {
            KeptName = await FindUnusedNameAsync(facts),
        };
    }

    private async Task<string> FindUnusedNameAsync(VmFacts facts)
    {
        for (var number = 1; ; number++)
        {
            var name = $"{facts.Vm.Role}-{number}";
            var found = await InspectAsync(facts.Node!, VmFiles.DirectoriesOf(facts.Files, name));
            if (found.Paths.All(path => path.Kind == PathKind.Missing))
                return name;
        }
    }

    private Task<PathInspection> InspectAsync(string node, IEnumerable<string> paths) =>
        cluster.CallAsync(DisasterRecoveryApi.InspectPaths.At(node), new([.. paths.Distinct()]), token);
}
