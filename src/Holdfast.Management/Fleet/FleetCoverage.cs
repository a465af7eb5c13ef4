using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;

namespace Holdfast.Management.Fleet;

/// <summary>Fleet machines as coverage items. Pure.</summary>
internal static class FleetCoverage
{
    public const string Kind = "fleet-machine";

    /// <summary>The item that stands for all machines while the fleet server does not answer.</summary>
    private const string AllMachines = "*";

    public static CoverageReport Extend(CoverageReport report, FleetView fleet, CoverageInput input)
    {
        var accepted = input.Acceptances.ToLookup(acceptance => acceptance.Item);
        var items = fleet.Error is { } error
            ? [Unknown(error)]
            : fleet.Expected.Select(machine => ItemOf(machine, input.Policies, input.Now));
        return report with { Items = [.. report.Items, .. items.Select(WithAcceptance)] };

        CoverageItem WithAcceptance(CoverageItem item) =>
            item with
            {
                Gaps =
                [
                    .. from gap in item.Gaps
                    select gap with
                    {
                        Accepted = accepted[item.Id].FirstOrDefault(one => one.Gaps.Contains(gap.Kind))?.Details,
                    },
                ],
            };
    }

    /// <summary>Whether an item may be missing from a report only because the fleet server did not answer.</summary>
    public static bool MayHide(CoverageReport report, string item) =>
        item.StartsWith($"{Kind}:", StringComparison.Ordinal) && report.Items.Any(IsUnknown);

    /// <summary>One signal for all machines without a backup. A missed RPO has the fleet's own alert.</summary>
    public static IEnumerable<AlertSignal> Signals(CoverageReport report, IReadOnlySet<string> open)
    {
        const string Subject = $"{CoverageSignals.Prefix}fleet";
        var isUnknown = report.Items.Any(IsUnknown);
        var names = (
            from item in report.Items
            where item is { Kind: Kind, Gaps: [{ Kind: CoverageGap.NoRestorePoint, Accepted: null }] }
            select item.Name
        ).ToList();
        if (isUnknown ? open.Contains(Subject) : names.Count > 0)
            yield return new()
            {
                Trigger = AlertTrigger.CoverageGap,
                Subject = Subject,
                Sentence = "Some fleet machines have no usable restore point.",
                Because = isUnknown ? "The fleet server does not answer." : $"This affects {MachineNames.Of(names)}.",
                Hint = "Run 'holdfast coverage' for the commands that close the gaps.",
            };
    }

    private static bool IsUnknown(CoverageItem item) => item is { Kind: Kind, Name: AllMachines };

    private static CoverageItem Unknown(string error) =>
        new(Kind, AllMachines)
        {
            Gaps =
            [
                new(
                    CoverageGap.NoRestorePoint,
                    $"The backups of fleet machines cannot be confirmed: {error}",
                    "holdfast cluster status"
                ),
            ],
            Policies = [],
            Jobs = [],
            Copies = [],
        };

    private static CoverageItem ItemOf(FleetMachine machine, IReadOnlyList<Policy> policies, DateTimeOffset now)
    {
        var names = machine.Jobs.Select(job => job.Policy).Distinct().ToList();

        // A machine is restored from all of its jobs, so the oldest backup counts.
        var oldest = machine.Jobs.MinBy(job => job.LastBackup ?? DateTimeOffset.MinValue);
        return new(Kind, machine.Name)
        {
            Gaps = GapOf(machine, oldest, now) is { } gap ? [gap] : [],
            Policies = names,
            Jobs = [.. machine.Jobs.Select(job => job.Job)],
            RpoSeconds = policies.Where(policy => names.Contains(policy.Name)).Min(policy => policy.Rpo)?.TotalSeconds,
            Copies = oldest?.LastBackup is { } time
                ?
                [
                    new(
                        $"fleet:{machine.Name}",
                        oldest.LastRun is { State: FleetRunState.Completed, Snapshot: { } snapshot } ? snapshot : "",
                        time,
                        SnapshotRow.UnknownConsistency,
                        Listed: null,
                        OffNode: true,
                        OffStorage: null,
                        OffSite: null,
                        Immutable: null
                    ),
                ]
                : [],
        };
    }

    private static CoverageGap? GapOf(FleetMachine machine, FleetJobStatus? oldest, DateTimeOffset now)
    {
        var run = $"holdfast fleet backup {machine.Name}";
        if (machine.State == FleetMachineState.Damaged)
            return new(CoverageGap.NoRestorePoint, "Its record is damaged.", $"holdfast fleet show {machine.Name}");
        if (machine.State == FleetMachineState.Pending && oldest?.LastBackup is null)
            return new(CoverageGap.NoRestorePoint, "It has not enrolled yet.", $"holdfast fleet show {machine.Name}");
        if (oldest is null)
            return new(CoverageGap.NoRestorePoint, "No policy matches it.", PolicyCommand(machine));
        if (oldest.LastBackup is null)
            return new(CoverageGap.NoRestorePoint, $"Job {oldest.Job} has no complete backup of it.", run);
        return machine.Jobs.FirstOrDefault(job => job.RpoMet == false) is { LastBackup: { } last } late
            ? new(CoverageGap.RpoMissed, $"The last backup of job {late.Job} is {Words.Span(now - last)} old.", run)
            : null;
    }

    // Only the validated name reaches the command. The system that the machine claims merely selects a constant.
    private static string PolicyCommand(FleetMachine machine)
    {
        var path = machine.Os switch
        {
            "windows" => @"C:\Users",
            "macos" => "/Users",
            _ => "/etc, /home",
        };
        var name = ProtectionPolicy.ShortName(machine.Name, $"{Kind}:{machine.Name}");
        return $"printf %s '{{kind: Policy, name: {name}, fleet: [{{machines: {machine.Name}, paths: [{path}]}}], "
            + "schedule: every 24h}' | holdfast apply -f -";
    }
}
