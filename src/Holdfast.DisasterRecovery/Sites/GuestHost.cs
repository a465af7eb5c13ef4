using Holdfast.Blocks.Machines;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Nodes;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Reporting;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>The appliance's disk and <c>snapshot-vm</c> role for one node.</summary>
internal sealed class GuestHost(DisasterRecoveryContext context, Guest guest)
{
    /// <summary>Long enough for a node to hand its roles over.</summary>
    private const int ShutdownSeconds = 150;

    private ClusterRoles Roles => new(context.LocalAgent!, context);

    /// <summary>Whether a virtual machine has been started from a directory, and may have changed its disk.</summary>
    public static bool HasState(string directory) => StandInFiles.HasRecovery(Guest.StateOf(directory));

    public async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        (await context.LocalAgent!.CallAsync(RoleApi.List, cancellationToken)).Any(role => role.Name == guest.Name);

    /// <summary>Builds the disk and starts the machine. One that has been started before is never built again.</summary>
    public async Task StartAsync(
        Func<Task<FirstBoot>> firstBoot,
        string passwordFile,
        CancellationToken cancellationToken
    )
    {
        if (!await ExistsAsync(cancellationToken))
        {
            var machine = await MachineBackups.OpenAsync(context, guest.Snapshot, cancellationToken);
            if (!HasState(guest.Directory))
                await BuildAsync(machine, await firstBoot(), cancellationToken);
            await RequireAbsentAsync(cancellationToken);
            await DeclareAsync(machine, passwordFile, cancellationToken);
        }

        await Roles.StartAsync([guest.Name], cancellationToken);
    }

    public async Task RequireAbsentAsync(CancellationToken cancellationToken)
    {
        if (await GuestSurvey.ProbeAsync(guest.Node, context.Time, cancellationToken) != Presence.Silent)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.node-running",
                $"A machine now responds at {guest.Node.Address}, the address of node {guest.Node.Name}.",
                "Power it off."
            );
        }
    }

    private async Task BuildAsync(MachineSnapshot machine, FirstBoot firstBoot, CancellationToken cancellationToken)
    {
        StandInFiles.Access(guest.Directory, () =>
        {
            ApplianceSecrets.CreateDirectory(Path.GetDirectoryName(guest.Directory)!);
            ApplianceSecrets.CreateDirectory(guest.Directory);
            return true;
        });
        var disk = new MachineDisk(machine, context.Time)
        {
            RetiresStaleState = true,
            FirstBoot = firstBoot,
            OnIssue = issue =>
                context.Warn(NameText.ForPeople($"Node {guest.Node.Name}: {issue.Path}: {issue.Message}")),
        };
        await using (NodeScenario.ReportProgress(context, guest.Snapshot, () => disk.Progress))
            await disk.WriteAsync(guest.PreparedDisk, cancellationToken);
    }

    private async Task DeclareAsync(MachineSnapshot machine, string passwordFile, CancellationToken cancellationToken)
    {
        var appliance = await context.RequireApplianceAsync(cancellationToken);
        var vm = new YamlMap()
            .Add("type", "snapshot-vm")
            .Add("vault", context.VaultLocation)
            .Add("password-file", passwordFile)
            .Add("snapshot", machine.Snapshot.Id)
            .Add("base", guest.PreparedDisk)
            .Add("state", guest.StateDirectory)
            .Add("firmware", "bios")
            .Add("memory", $"{guest.Hardware.MemoryBytes >> 20}M")
            .Add("cpus", $"{guest.Hardware.Cpus}")
            .Add("disk-bus", guest.Hardware.DiskBus)
            .Add("cards", guest.Cards)
            .Add("shutdown-timeout", $"{ShutdownSeconds}s")
            .Add("stop-timeout", $"{ShutdownSeconds + 10}s");
        await Roles.ApplyAsync(appliance.Declare(guest.Name, "vm", vm), dryRun: false, cancellationToken);
    }
}
