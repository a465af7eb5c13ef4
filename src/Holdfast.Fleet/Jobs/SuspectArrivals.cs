using System.Collections.Immutable;
using Holdfast.Fleet.Machines;
using Holdfast.Model.Points;

namespace Holdfast.Fleet.Jobs;

/// <summary>Keeps a job's suspect change in the server's record, where a machine cannot undo it (ADR 164).</summary>
internal static class SuspectArrivals
{
    /// <summary>Compares the backup that a run has just reported with the job's earlier ones.</summary>
    /// <param name="earlier">The machine's other arrivals, the oldest first.</param>
    public static MachineRecord Judge(MachineRecord record, string job, BackupFigures own, IEnumerable<Arrival> earlier)
    {
        var progress = RunService.ProgressOf(record, job);
        var history = earlier.Where(arrival => arrival.Run?.Job == job && arrival.Figures is not null).ToList();
        if (progress.Suspicion is not null || !SuspectChange.IsSuspect(own, history.ConvertAll(one => one.Figures!)))
            return record;
        var lastGood = history.FindLast(arrival => arrival.IsUsable) ?? history[^1];
        return record with
        {
            Jobs = record.Jobs.SetItem(job, progress with { Suspicion = new(lastGood.Time, lastGood.Id[..8]) }),
        };
    }

    public static bool IsOpen(MachineRecord record) => record.Jobs.Values.Any(job => job.Suspicion is not null);

    /// <summary>Whether a backup follows a change that nobody has accepted.</summary>
    public static bool IsSuspect(MachineRecord record, Arrival arrival) =>
        arrival.Suspicion is { } change && change == record.Jobs.GetValueOrDefault(arrival.Run?.Job ?? "")?.Suspicion;

    public static MachineRecord Accepted(MachineRecord record) =>
        record with
        {
            Jobs = record.Jobs.ToImmutableDictionary(job => job.Key, job => job.Value with { Suspicion = null }),
        };
}
