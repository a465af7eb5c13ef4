using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Daemons;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Machines;
using Holdfast.Protection.VolumeSnapshots;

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
        var state = Path.GetFullPath(run.Variable("HOLDFAST_STATE") ?? DaemonOptions.DefaultStateDirectory);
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

    /// <summary>Returns one line for each file system: how it was read, or why it was not.</summary>
    public static IEnumerable<string> Describe(MachineDescription machine) =>
        machine
            .Volumes.Select(volume => $"Volume {volume.MountPoint} ({volume.Device}): {HowRead(volume.HeldBy)}")
            .Concat(machine.Excluded.Select(mount => $"Excluded {mount.MountPoint} ({mount.Device}): {mount.Reason}"))
            .Concat(
                machine
                    .UnmountedDevices()
                    .Select(device => $"Excluded {device.Path} ({device.FileSystem}): not mounted")
            )
            .Select(NameText.ForPeople);

    private static string HowRead(SnapshotKind kind) =>
        kind switch
        {
            SnapshotKind.Lvm => "read from an LVM snapshot",
            SnapshotKind.Btrfs => "read from a btrfs snapshot",
            _ => "read live",
        };
}
