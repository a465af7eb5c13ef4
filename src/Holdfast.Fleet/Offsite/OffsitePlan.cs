using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;

namespace Holdfast.Fleet.Offsite;

/// <summary>
/// Decides what one off-site vault of a machine gets and loses. As on a node, a copy with its own rules takes only what
/// they keep (ADR 165), but by the server's arrival times. Pure.
/// </summary>
internal sealed class OffsitePlan(
    IReadOnlyList<ScheduledJob> jobs,
    MachineRecord record,
    JobVault target,
    TimeSpan minimum,
    DateTimeOffset now
)
{
    /// <summary>Gets the jobs with the retention that applies in the vault.</summary>
    public IReadOnlyList<ScheduledJob> Jobs => [.. jobs.Select(job => job.In(target))];

    public static OffsitePlan Of(FleetServices fleet, Machine machine, JobVault target) =>
        new(
            fleet.Jobs.For(machine),
            machine.Record,
            target,
            fleet.Options.MinimumRetention,
            fleet.Options.Time.GetUtcNow()
        );

    /// <summary>Returns the server's snapshots that the vault should have.</summary>
    /// <param name="stamps">What the vault's copies record of their arrival.</param>
    public List<Arrival> Wanted(IEnumerable<Arrival> arrivals, IEnumerable<Arrival> stamps)
    {
        var offered = arrivals.Where(arrival => JobsOf(arrival).Any()).ToList();
        var all = offered.Select(arrival => arrival with { Id = arrival.LastingId }).Concat(Reported(stamps));
        var expired = ExpiredAmong(all.DistinctBy(arrival => arrival.Id)).Where(HasOwnRules).Select(one => one.Id);
        return [.. offered.ExceptBy(expired, arrival => arrival.LastingId)];
    }

    /// <summary>
    /// Returns the IDs of the copies that expire. The rules judge the copies themselves, so neither a loss on the
    /// server nor failed copies can empty the vault.
    /// </summary>
    /// <param name="onServer">A vault without rules of its own would get these again.</param>
    public HashSet<string> Expired(IEnumerable<Arrival> stamps, IReadOnlySet<string> onServer) =>
        [.. Unkept(stamps).Where(one => HasOwnRules(one) || !onServer.Contains(one.Id)).Select(one => one.Id)];

    /// <summary>Returns the copies that the rules no longer keep, whether or not the server has them.</summary>
    public IReadOnlyList<Arrival> Unkept(IEnumerable<Arrival> stamps) => ExpiredAmong(Reported(stamps));

    /// <summary>Whether a copy of archived WAL may be merged. A repair needs those that the server has by ID.</summary>
    public bool MayMerge(Arrival stamp, IReadOnlySet<string> onServer) =>
        stamp.State is null && HasOwnRules(stamp) && IsJudged(stamp) && !onServer.Contains(stamp.Id);

    /// <summary>Counts the copies to which no rule applies, and which the server no longer has.</summary>
    public int CountExempt(IEnumerable<Arrival> stamps, IReadOnlySet<string> onServer) =>
        Reported(stamps).Count(stamp => !onServer.Contains(stamp.Id) && !IsJudged(stamp));

    // A snapshot that was copied before its run reported has a second copy with the outcome.
    private static IEnumerable<Arrival> Reported(IEnumerable<Arrival> stamps) =>
        stamps.OrderBy(stamp => stamp.State is null).DistinctBy(stamp => stamp.Id).OrderBy(stamp => stamp.Time);

    private IReadOnlyList<Arrival> ExpiredAmong(IEnumerable<Arrival> arrivals) =>
        ArrivalRetention.Expired([.. arrivals.Where(IsJudged)], Jobs, minimum, now, record);

    private bool IsJudged(Arrival arrival) =>
        !record.HasGapAt(arrival.Time) && (arrival.State is not null || HasOwnRules(arrival));

    private bool HasOwnRules(Arrival arrival) =>
        JobsOf(arrival).ToList() is [_, ..] own && own.TrueForAll(job => job.Offsite.ContainsKey(target.Location));

    // Archived WAL arrives without a report.
    private IEnumerable<ScheduledJob> JobsOf(Arrival arrival) =>
        jobs.Where(job =>
            job.CopiesTo(target)
            && (
                arrival.State is null
                    ? job.Job.Kind == "database" && !arrival.IsRecovered
                    : arrival.Run?.Job == job.Name
            )
        );
}
