using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Maintenance;

/// <summary>
/// Records in <c>expired.json</c> when a prune first found each snapshot of a machine expired, because its undo period
/// counts from then. If the file is lost, the periods begin again.
/// </summary>
internal sealed class ExpiryLedger(FleetServices fleet, Machine machine)
{
    /// <summary>Stands for the machine's vault on the server.</summary>
    public const string Server = "";

    /// <summary>Records what the rules expire now, and returns the IDs of those whose undo period is over.</summary>
    /// <param name="location">An off-site vault, or <see cref="Server"/>.</param>
    public HashSet<string> FindDue(string location, IReadOnlyList<Arrival> expired, IReadOnlyList<ScheduledJob> jobs)
    {
        var (path, now) = (Path.Join(machine.Directory, "expired.json"), fleet.Options.Time.GetUtcNow());
        lock (machine.Sync)
        {
            var all = RecordFile.TryRead(path, StoredJson.Default.ExpiryTimes, []) ?? [];
            var before = all.GetValueOrDefault(location) ?? [];

            // A time in the future was recorded by a wrong clock.
            var since = expired.ToDictionary(
                one => one.Id,
                one => before.TryGetValue(one.Id, out var time) && time < now ? time : now
            );

            // While the clock may be wrong, no time counts as passed.
            var isInDoubt = fleet.ClockGaps.IsRecent;
            var due = expired
                .Where(one => ArrivalRetention.IsDue(one, jobs, since[one.Id], isInDoubt ? since[one.Id] : now))
                .Select(one => one.Id)
                .ToHashSet();

            if (before.Count + since.Count > 0)
            {
                all[location] = since;
                TryWrite(path, all);
            }

            return due;
        }
    }

    private static void TryWrite(string path, Dictionary<string, Dictionary<string, DateTimeOffset>> all)
    {
        try
        {
            RecordFile.Write(path, all, StoredJson.Default.ExpiryTimes);
        }
        catch (IOException)
        {
            // A full disk must still be pruned. The next prune starts the new periods.
        }
    }
}
