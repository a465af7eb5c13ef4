using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Alerts;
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
        var slow = input.Now - fleet.LastKnown?.At <= CopyRules.GracePeriod ? fleet.LastKnown : null;
        var copies = new FleetCopies(input, slow?.At + CopyRules.GracePeriod);
        var known = slow?.View ?? fleet;
        var items = known.Error is { } error
            ? [Unknown(error)]
            : known.Expected.Select(machine => ItemOf(machine, copies, input));
        return report with
        {
            Items = [.. report.Items, .. items.Select(WithAcceptance)],
            Notices =
            [
                .. report.Notices,
                .. from machine in known.Expected
                from job in machine.Jobs
                let changed = job.LastRun?.ChangedFiles
                where changed is not null
                select ChangedFilesText.Notice($"{Kind}:{machine.Name}", changed),
            ],
            Warnings = slow is null
                ? report.Warnings
                : [.. report.Warnings, CopyRules.SlowWarning("The fleet server", slow.At)],
        };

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

    /// <summary>One signal for all machines without a recent backup. A stated RPO has the fleet's own alert.</summary>
    public static IEnumerable<AlertSignal> Signals(CoverageReport report, IReadOnlySet<string> open)
    {
        const string Subject = $"{CoverageSignals.Prefix}fleet";
        var isUnknown = report.Items.Any(IsUnknown);
        var names = (
            from item in report.Items
            where item.Kind == Kind
            from gap in item.Gaps
            where gap.Accepted is null
            where
                gap.Kind == CoverageGap.NoRestorePoint
                || (gap.Kind == CoverageGap.RpoMissed && item.Copies[0].RpoSeconds != item.RpoSeconds)
            select item.Name
        ).ToList();
        if (isUnknown ? open.Contains(Subject) : names.Count > 0)
            yield return new()
            {
                Trigger = AlertTrigger.CoverageGap,
                Subject = Subject,
                Sentence = "Some fleet machines have no recent, usable restore point.",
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

    private static CoverageItem ItemOf(FleetMachine machine, FleetCopies copies, CoverageInput input)
    {
        var names = machine.Jobs.Select(job => job.Policy).Distinct().ToList();
        var item = new CoverageItem(Kind, machine.Name)
        {
            Gaps = [],
            Policies = names,
            Jobs = [.. machine.Jobs.Select(job => job.Job)],
            RpoSeconds = input
                .Policies.Where(policy => names.Contains(policy.Name))
                .Min(policy => policy.Rpo)
                ?.TotalSeconds,
            Copies = copies.Of(machine),
        };
        return item with { Gaps = [.. GapsOf(machine, item, input)] };
    }

    private static IEnumerable<CoverageGap> GapsOf(FleetMachine machine, CoverageItem item, CoverageInput input)
    {
        if (machine.State == FleetMachineState.Damaged || item.Copies.Count == 0)
        {
            yield return NoRestorePoint(machine);
            yield break;
        }

        foreach (var (kind, reason) in CopyRules.GapsOf(item, input))
            yield return new(kind, reason, $"holdfast fleet backup {machine.Name}");
        if (machine.Jobs.FirstOrDefault(job => job.Suspicion is not null) is { } suspect)
            yield return new(
                CoverageGap.SuspectChange,
                $"In job {suspect.Job}, {suspect.Suspicion}. Retention keeps it until you accept the change.",
                $"holdfast fleet accept-change {machine.Name}"
            );
        if (machine.CheckFailed || machine.Jobs.Any(job => job.Copies?.Any(copy => copy.CheckFailed) == true))
            yield return new(
                CoverageGap.CheckFailed,
                $"A check found {(machine.CheckFailed ? "its vault" : "an off-site copy of its vault")} damaged.",
                $"holdfast fleet check {machine.Name}"
            );
    }

    private static CoverageGap NoRestorePoint(FleetMachine machine)
    {
        var oldest = machine.Jobs.MinBy(job => job.LastBackup ?? DateTimeOffset.MinValue);
        var run = $"holdfast fleet backup {machine.Name}";
        if (machine.State == FleetMachineState.Damaged)
            return new(CoverageGap.NoRestorePoint, "Its record is damaged.", $"holdfast fleet show {machine.Name}");
        if (machine.State == FleetMachineState.Pending && oldest?.LastBackup is null)
            return new(CoverageGap.NoRestorePoint, "It has not enrolled yet.", $"holdfast fleet show {machine.Name}");
        if (oldest is null)
            return new(CoverageGap.NoRestorePoint, "No policy matches it.", PolicyCommand(machine));
        return machine.CheckFailed
            ? new(CoverageGap.NoRestorePoint, "A check found its vault damaged.", run)
            : new(CoverageGap.NoRestorePoint, $"Job {oldest.Job} has no complete backup of it.", run);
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
            + "schedule: every 24h, rpo: 3d, retention: {keep: {within: 30d}, delay: 7d}}' | holdfast apply -f -";
    }
}
