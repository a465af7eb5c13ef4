namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>A guest on this node, as its role declares it.</summary>
internal sealed record BackupGuest(GuestFiles Files, IReadOnlyList<string> Disks, bool HasGuestAgent);
