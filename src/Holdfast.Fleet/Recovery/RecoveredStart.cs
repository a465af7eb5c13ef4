using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Recovery;

/// <summary>Prepares the machines of a recovered directory, before the server accepts their requests.</summary>
internal static class RecoveredStart
{
    public static async Task RunAsync(FleetServices fleet, Action<string> warn, CancellationToken stop)
    {
        foreach (var machine in fleet.Machines.All)
        {
            if (fleet.Recovery.IsPaused && machine.Damage is null)
                machine.Update(record => WithGap(record, fleet.Options.Time.GetUtcNow()));
            try
            {
                await fleet.Vaults.AdoptRecoveredAsync(machine, stop);
            }
            catch (Exception error) when (error is HoldfastException or IOException or UnauthorizedAccessException)
            {
                warn(
                    $"The recovered vault of {machine.Name} cannot be used: {error.Message} "
                        + $"Fix the cause, or move {machine.Vault.Directory} away. Then restart the fleet server."
                );
            }
        }
    }

    private static MachineRecord WithGap(MachineRecord record, DateTimeOffset now)
    {
        var gap = new ArrivalGap(record.LastArrival ?? default, now);
        var others = (record.Gaps ?? []).RemoveAll(old => old.After == gap.After && old.Before <= now);
        return record with { Gaps = others.Add(gap) };
    }
}
