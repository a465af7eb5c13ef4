using Holdfast.Contracts.Reports;
using Holdfast.Management.Fleet;

namespace Holdfast.Management.Capacity;

/// <summary>The fleet server's disk and each machine's quota, as vaults. No registered vault can have their names.</summary>
internal static class FleetCapacity
{
    public const string Server = "fleet server";
    public const string MachinePrefix = "fleet:";

    public static bool IsMachine(VaultCapacity vault) => vault.Name.StartsWith(MachinePrefix, StringComparison.Ordinal);

    public static IReadOnlyList<VaultCapacity> Of(FleetView? fleet, DateTimeOffset now)
    {
        if (fleet?.Server is not { } server)
            return fleet?.Error is { } error ? [new(Server, Note: error)] : [];
        return
        [
            new(Server, now, fleet.Machines.Sum(machine => machine.VaultBytes), server.FreeBytes),
            .. from machine in fleet.Machines
            where machine.Enrolled is not null
            select new VaultCapacity(
                MachinePrefix + machine.Name,
                now,
                machine.VaultBytes,
                machine.QuotaBytes - machine.VaultBytes is { } left ? Math.Clamp(left, 0, server.FreeBytes) : null
            ),
        ];
    }
}
