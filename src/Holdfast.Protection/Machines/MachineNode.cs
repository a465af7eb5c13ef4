using System.Text.Json;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Machines;

/// <summary>A machine's place in its cluster.</summary>
public sealed record MachineNode(string Name, string Cluster, string ClusterId, string Address, int ApiPort)
{
    /// <summary>Gets the directory of its etcd member; null unless it is a voter.</summary>
    public string? EtcdDirectory { get; init; }

    /// <summary>Gets whether no other machine has the cluster store, so that this copy must be kept.</summary>
    public bool HasOnlyStore { get; init; }

    /// <summary>Reads the agent's <c>node.json</c>. Null if the machine is in no cluster.</summary>
    /// <exception cref="HoldfastException"><c>state.damaged</c>.</exception>
    public static MachineNode? Read(string stateDirectory)
    {
        var path = Path.Join(stateDirectory, "node.json");
        if (!File.Exists(path))
            return null;
        try
        {
            var file = JsonSerializer.Deserialize(File.ReadAllBytes(path), MachineJson.Default.IdentityFile)
                ?? throw new JsonException("It is empty.");
            var isVoter = file is { Store: "Etcd", Voter: true };
            var etcd = Path.Join(stateDirectory, file.EtcdFolder ?? "etcd");
            return new(file.Node, file.ClusterName, file.ClusterId, file.Address, file.ApiPort)
            {
                EtcdDirectory = isVoter ? BytePaths.Resolve(etcd) ?? etcd : null,
                HasOnlyStore = file.Store == "Embedded" || (isVoter && file.Voters.Count <= 1),
            };
        }
        catch (JsonException error)
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "state.damaged",
                $"{path} cannot be read: {error.Message}",
                "Restore the file from a backup, or evict this node and join it again."
            );
        }
    }

    internal sealed record IdentityFile(
        string Node,
        string ClusterName,
        string ClusterId,
        string Address,
        int ApiPort,
        string Store,
        bool Voter,
        IReadOnlyList<string> Voters,
        string? EtcdFolder = null
    );
}
