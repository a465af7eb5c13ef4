using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Coverage;

namespace Holdfast.Management.Fleet;

/// <summary>Finds a fleet machine's restore points, on the fleet server and off site. Pure.</summary>
/// <param name="unconfirmedUntil">Null while the fleet server answers.</param>
internal sealed class FleetCopies(CoverageInput input, DateTimeOffset? unconfirmedUntil)
{
    private readonly Dictionary<string, (TimeSpan? Rpo, JobSpec? Schedule)> _policies = input
        .Policies.Where(policy => policy.Fleet is not null)
        .ToDictionary(
            policy => policy.Name,
            policy => (policy.Rpo, FleetJobCompiler.ReadSchedule(FleetJobCompiler.KeysOf(policy.Schedule), out _))
        );

    public IReadOnlyList<CoverageCopy> Of(FleetMachine machine)
    {
        var locations = machine.Jobs.SelectMany(job => job.Copies ?? []).Select(copy => copy.Location).Distinct();
        CoverageCopy?[] copies =
        [
            machine.CheckFailed ? null : In($"fleet:{machine.Name}", machine, job => job.LastBackup),
            .. locations.Select(location => Offsite(location, machine)),
        ];
        return [.. copies.OfType<CoverageCopy>().OrderByDescending(copy => copy.Time)];
    }

    private CoverageCopy? Offsite(string location, FleetMachine machine)
    {
        var vault = input.Vaults.FirstOrDefault(vault => vault.Location == location)?.At(input.Now);
        if (vault?.Problem is not null)
            return null;

        var copy = In(vault?.Name ?? VaultPlace.Split(location).Place, machine, job =>
            job.Copies?.FirstOrDefault(copy => copy.Location == location && !copy.CheckFailed)?.LastBackup
        );

        // The server does not report the ID that a snapshot has there.
        return copy is null ? null : copy with { Snapshot = "" };
    }

    /// <summary>A machine is restored from all of its jobs, so the worst of their backups counts.</summary>
    private CoverageCopy? In(string vault, FleetMachine machine, Func<FleetJobStatus, DateTimeOffset?> timeOf) =>
        machine.Jobs.Any(job => timeOf(job) is null)
            ? null
            : machine
                .Jobs.Select(job => CopyOf(vault, job, timeOf(job)!.Value))
                .MinBy(copy => (!copy.Stale, copy.Time));

    private CoverageCopy CopyOf(string vault, FleetJobStatus job, DateTimeOffset time)
    {
        var (rpo, schedule) = _policies.GetValueOrDefault(job.Policy);
        var copy = new CoverageCopy(
            vault,
            job.LastRun is { State: FleetRunState.Completed, Snapshot: { } snapshot } ? snapshot : "",
            time,
            SnapshotRow.UnknownConsistency,
            Listed: null,
            OffNode: true,
            OffStorage: null,
            OffSite: null,
            Immutable: null
        )
        {
            UnconfirmedUntil = unconfirmedUntil,
        };
        rpo ??= ImpliedRpo.After(time, [schedule], input.Calendars);
        return CopyRules.WithRpo(copy, RpoIn(vault, job.Policy, time, rpo), input.Now);
    }

    /// <summary>A copy may have its own RPO, or else lag by its schedule and window.</summary>
    private TimeSpan? RpoIn(string vault, string policyName, DateTimeOffset time, TimeSpan? ofBackups)
    {
        var policy = input.Policies.FirstOrDefault(one => one.Name == policyName);
        if (policy?.CopyTo(vault) is not { } copy || copy is { Rpo: null, Schedule: null, Window.IsEmpty: true })
            return ofBackups;
        var (backup, schedule) = (
            ofBackups ?? ImpliedRpo.Unscheduled,
            FleetJobCompiler.ReadSchedule(policy, copy, out _)
        );
        return copy.Rpo ?? backup + (ImpliedRpo.After(time + backup, [schedule], input.Calendars) ?? TimeSpan.Zero);
    }
}
