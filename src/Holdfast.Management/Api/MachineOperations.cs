using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Status;
using Holdfast.Hosting;
using Holdfast.Management.Hosting;
using Holdfast.Management.Machines;

namespace Holdfast.Management.Api;

/// <summary>The machines and their volumes.</summary>
internal sealed class MachineOperations(MachineWatch machines, ClusterFollower follower)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        StatusApi.ListMachines.HandledBy((_, _) =>
            Task.FromResult<IReadOnlyList<MachineInfo>>([.. Nodes.Select(node => new MachineInfo(node.Name, Word(node), node.State, node.Address, [.. AttachedTo(node.Name)]))])),
        StatusApi.GetMachine.HandledBy((http, _) =>
        {
            var name = NodeName.Normalize(NodeApi.Part(http, "name"));
            var node = Nodes.FirstOrDefault(node => node.Name == name) ?? throw new HoldfastException(ErrorKind.NotFound, "machine.not-found", $"Machine {name} does not exist.", "List machines with GET /api/v1/machines.");
            var sight = machines.Find(name);
            return Task.FromResult(new MachineDetail(node.Name, Word(node), node.State, node.Address, sight?.Local, SharedDisks.SeenBy(follower.Status, name, sight?.Shared), sight?.Seen, sight?.Trouble));
        }),
    ];

    private IReadOnlyList<NodeStatus> Nodes => follower.Status?.Nodes ?? [];

    private static string Word(NodeStatus node) => node.Kind.ToString().ToLowerInvariant();

    // Who has which role is known at once; what a machine told of its volumes may be minutes old.
    private IEnumerable<string> AttachedTo(string node) => SharedDisks.AttachedTo(follower.Status, node);
}
