using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Healing;

namespace Holdfast.Fleet.Offsite;

/// <summary>A machine's vaults as sources of a repair. They need no lock, because every blob is verified.</summary>
internal static class HealSources
{
    // Other machines wait meanwhile, and the next check tries again.
    private static readonly RetryOptions Brief = new() { GiveUpAfter = TimeSpan.FromSeconds(10) };

    public static HealSource Server(FleetServices fleet, Machine machine) =>
        new("the fleet server", async (work, stop) =>
        {
            using var use = machine.Vault.Enter();
            await using var vault = await fleet.Vaults.OpenAsync(machine, stop);
            await work(vault, stop);
        });

    /// <summary>The vaults of the machine's policies come first. It may have had any other policy before.</summary>
    public static IReadOnlyList<HealSource> Offsite(FleetServices fleet, Machine machine) =>
        [
            .. from target in JobCatalog
                .OffsiteOf(fleet.Jobs.For(machine))
                .UnionBy(fleet.Jobs.Offsite, vault => vault.Location)
            where !fleet.Recovery.IsRehearsal
            select new HealSource(target.Location, async (work, stop) =>
            {
                await using var offsite = OffsiteVault.Of(fleet, target, machine.Name, Brief);
                if (await offsite.TryReadAsync(stop) is { } vault)
                    await work(vault, stop);
                else if (machine.CopyAt(target).LastCopy is not null)
                    throw new HoldfastException(ErrorKind.NotFound, "vault.not-one", "The machine's vault is missing.");
            }),
        ];
}
