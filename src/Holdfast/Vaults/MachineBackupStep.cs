using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Nodes;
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
        var state = Path.GetFullPath(run.Variable("HOLDFAST_STATE") ?? NodePaths.DefaultState);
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
        );
    }
}
