namespace Holdfast.Contracts.Vms;

/// <summary>A guest as its qemu and its guest agent describe it now.</summary>
/// <param name="State">running, paused, migrating or crashed.</param>
/// <param name="GuestAgent">off, not-running, running or unresponsive.</param>
/// <param name="Addresses">What the guest agent reports. The guest can claim any address.</param>
/// <param name="HasConsole">False while its qemu is one that an earlier release has started.</param>
public sealed record VmStatus(
    string Role,
    string Node,
    string State,
    IReadOnlyList<VmDisk> Disks,
    string GuestAgent,
    IReadOnlyList<VmAddress> Addresses,
    bool HasConsole
)
{
    public const string Migrating = "migrating";
}
