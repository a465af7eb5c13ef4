using Holdfast.Blocks.Machines;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>The appliance's disk and <c>snapshot-vm</c> role for one node.</summary>
internal sealed class GuestHost(DisasterRecoveryContext context, Guest guest, IGuestMachines? machines = null)
{
    /// <summary>Long enough for a node to hand its roles over.</summary>
    private const int ShutdownSeconds = 150;

    private static readonly TimeSpan StoreWaitLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StoreProbeInterval = TimeSpan.FromSeconds(1);

    private readonly IGuestMachines _machines = machines ?? new GuestMachines();

    private ClusterRoles Roles => new(context.LocalAgent!, context);

    /// <summary>Whether a virtual machine has been started from a directory, and may have changed its disk.</summary>
    public static bool HasState(string directory) => StandInFiles.HasRecovery(Guest.StateOf(directory));

    public async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        (await context.LocalAgent!.CallAsync(RoleApi.List, cancellationToken)).Any(role => role.Name == guest.Name);

    /// <summary>Builds the disk and starts the machine. One that has been started before is never built again.</summary>
    /// <param name="alsoAbsent">Other nodes whose originals must be silent when this one first starts.</param>
    public async Task StartAsync(
        Func<Task<FirstBoot>> firstBoot,
        IEnumerable<Guest> alsoAbsent,
        string passwordFile,
        CancellationToken cancellationToken
    )
    {
        if (!await ExistsAsync(cancellationToken))
        {
            var snapshot = await _machines.FindSnapshotAsync(context, guest, cancellationToken);
            if (!HasState(guest.Directory))
                await _machines.BuildDiskAsync(context, guest, await firstBoot(), cancellationToken);
            await RequireAbsentAsync(context, [guest, .. alsoAbsent], _machines, cancellationToken);
            await DeclareAsync(snapshot, passwordFile, cancellationToken);
        }

        await Roles.StartAsync([guest.Name], cancellationToken);
    }

    public static Task RequireAbsentAsync(
        DisasterRecoveryContext context,
        IEnumerable<Guest> guests,
        IGuestMachines? machines,
        CancellationToken stop
    ) => Task.WhenAll(guests.Select(guest => new GuestHost(context, guest, machines).RequireAbsentAsync(stop)));

    private async Task RequireAbsentAsync(CancellationToken cancellationToken)
    {
        if (await _machines.ProbeAsync(guest.Node, context.Time, cancellationToken) != Presence.Silent)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.node-running",
                $"A machine now responds at {guest.Node.Address}, the address of node {guest.Node.Name}.",
                "Power it off."
            );
        }
    }

    /// <summary>Waits a while for the node's etcd port to open. A firewall may hide it, so the limit is no error.</summary>
    public async Task AwaitStorePortAsync(CancellationToken cancellationToken)
    {
        var since = context.Time.GetTimestamp();
        while (
            context.Time.GetElapsedTime(since) < StoreWaitLimit
            && !await _machines.IsStoreListeningAsync(guest, context.Time, cancellationToken)
        )
            await Task.Delay(StoreProbeInterval, context.Time, cancellationToken);
    }

    private async Task DeclareAsync(string snapshot, string passwordFile, CancellationToken cancellationToken)
    {
        var appliance = await context.RequireApplianceAsync(cancellationToken);
        var vm = new YamlMap()
            .Add("type", "snapshot-vm")
            .Add("vault", context.VaultLocation)
            .Add("password-file", passwordFile)
            .Add("snapshot", snapshot)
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
