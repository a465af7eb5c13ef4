using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Machines;

namespace Holdfast.Workers.Vaults;

/// <summary>What a backup must know about the cluster node on this machine, if there is one.</summary>
/// <param name="stateDirectory">The agent's; null or empty for the default.</param>
internal sealed class LocalNode(string? stateDirectory, Action<string> warn)
{
    private readonly string _state = Path.GetFullPath(stateDirectory is [_, ..] path ? path : NodePaths.DefaultState);

    /// <summary>Keeps the node's secrets out of a backup of files, if its cluster has a recovery key.</summary>
    public BackupRequest WithoutSecrets(BackupRequest trees)
    {
        var filter = trees.Filter.Excluding(SealedNodeState.ExcludesFor(_state, trees.Sources, warn));
        return trees with { Filter = filter };
    }

    /// <summary>The mount points of the cluster's disks; none if this account may not read the node's state.</summary>
    public IReadOnlyCollection<string> ListMountPoints()
    {
        try
        {
            return LockedMountPoints.Read(_state);
        }
        catch (UnauthorizedAccessException)
        {
            return [];
        }
    }

    public void WarnOfImage(string image) => SealedNodeState.WarnOfImage(_state, image, warn);

    public MachineOptions CreateMachineOptions(IEnumerable<SharedDisk> shared, string vault) =>
        new([.. shared], _state, vault, warn) { Sealer = SealedNodeState.FindSealer(_state) };

    /// <summary>Asks the agent for the shared disks, which are not part of the machine.</summary>
    public async Task<MachineOptions> CreateMachineOptionsAsync(
        AgentSocket socket,
        string vault,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        MachineProbe.RequireRoot("A machine backup");
        IReadOnlyList<SharedVolumeInfo> shared = [];
        try
        {
            using var agent = new NodeApiClient(socket, time);
            if (MachineNode.Read(_state) is not null)
                shared = await agent.CallAsync(AgentApi.ListSharedVolumes, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "agent.not-running")
        {
            warn("the agent is not running, so a shared disk that is mounted here would count as a local volume");
        }

        return CreateMachineOptions(shared.Select(disk => new SharedDisk(disk.Id, disk.Target, disk.Device)), vault);
    }
}
