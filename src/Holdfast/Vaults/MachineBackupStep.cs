using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Machines;

namespace Holdfast.Cli.Vaults;

/// <summary>What <c>holdfast backup --machine</c> adds to a backup of files.</summary>
internal static class MachineBackupStep
{
    public static async Task<MachineOptions> OptionsAsync(
        Invocation run,
        string vaultLocation,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        MachineProbe.RequireRoot("A machine backup");
        var state = StateDirectory(run);
        IReadOnlyList<SharedVolumeInfo> shared = [];
        try
        {
            if (MachineNode.Read(state) is not null)
                shared = await run.Agent.CallAsync(AgentApi.ListSharedVolumes, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "agent.not-running")
        {
            warn("the agent is not running, so a shared disk that is mounted here would count as a local volume");
        }

        return new(
            [.. shared.Select(disk => new SharedDisk(disk.Id, disk.Target, disk.Device))],
            state,
            vaultLocation,
            warn
        )
        {
            Sealer = SealedNodeState.FindSealer(state),
        };
    }

    /// <summary>Keeps a node's secrets out of a backup of files, if its cluster has a recovery key.</summary>
    public static SnapshotRequest WithoutNodeSecrets(Invocation run, SnapshotRequest request, Action<string> warn)
    {
        var (trees, filter) = (request.Trees, request.Trees.Filter);
        return SealedNodeState.ExcludesFor(StateDirectory(run), trees.Sources, warn) is { Count: > 0 } patterns
            ? request with
            {
                Trees = trees with { Filter = filter with { Excludes = new([.. filter.Excludes.Texts, .. patterns]) } },
            }
            : request;
    }

    public static string StateDirectory(Invocation run) =>
        Path.GetFullPath(run.Variable("HOLDFAST_STATE") ?? NodePaths.DefaultState);
}
