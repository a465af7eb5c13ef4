using Holdfast.Blocks.Machines;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>What <see cref="GuestHost"/> needs from the appliance's network, machine backups and loop devices.</summary>
internal interface IGuestMachines
{
    Task<Presence> ProbeAsync(LayoutNode node, TimeProvider time, CancellationToken stop);

    Task<bool> IsStoreListeningAsync(Guest guest, TimeProvider time, CancellationToken stop);

    /// <summary>Returns the ID under which the vault now lists the guest's machine backup.</summary>
    Task<string> FindSnapshotAsync(DisasterRecoveryContext context, Guest guest, CancellationToken stop);

    /// <summary>Restores the machine backup to <see cref="Guest.PreparedDisk"/>.</summary>
    Task BuildDiskAsync(DisasterRecoveryContext context, Guest guest, FirstBoot firstBoot, CancellationToken stop);
}
