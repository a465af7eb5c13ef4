using System.Collections.Immutable;
using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Recovery;

/// <summary>Adapts a machine's saved record, which can be a day old, to a recovered server. Pure.</summary>
internal static class RecoveredRecord
{
    /// <param name="lost">The snapshots that another off-site vault may have.</param>
    public static MachineRecord Of(MachineRecord saved, ImmutableList<Arrival> arrivals, ImmutableList<Arrival> lost)
    {
        var record = saved with
        {
            // The restore may have run since, and must not overwrite files a second time.
            Restore = null,
            Run = null,
            Locks = [],
            Maintenance = new(Lost: lost, NeedsRepair: !lost.IsEmpty),
            LastArrival = arrivals.LastOrDefault()?.Time ?? saved.LastArrival,

            // Every job is due at once, because its newest backup may not have been copied.
            Jobs = arrivals
                .Select(arrival => arrival.Run?.Job)
                .OfType<string>()
                .Distinct()
                .ToImmutableDictionary(
                    job => job,
                    job => new JobProgress(Suspicion: saved.Jobs.GetValueOrDefault(job)?.Suspicion)
                ),
        };
        return VaultOpener.WithLastBackups(record, arrivals);
    }
}
