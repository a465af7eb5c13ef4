using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Fleet;

/// <summary>Adds a policy's fleet machines to its preview and its status. Pure.</summary>
internal static class FleetPolicyReport
{
    private const string NoServer = "The cluster has no fleet server, so the fleet items protect nothing.";

    public static PolicyPreview Annotate(PolicyPreview preview, Policy policy, FleetView fleet) =>
        policy.Fleet is null || !preview.Problems.IsEmpty
            ? preview
            : preview with
            {
                Fleet = Matches(policy, fleet),
                Warnings = [.. preview.Warnings, .. Warnings(policy.Fleet, fleet)],
            };

    public static PolicyStatusInfo Annotate(PolicyStatusInfo status, Policy policy, FleetView fleet)
    {
        if (policy.Fleet is null)
            return status;
        if (Problem(policy, fleet) is var (found, reason) && found < status.Status)
            status = new(policy.Name, found, reason);
        return status with { Fleet = Matches(policy, fleet) };
    }

    /// <summary>Explains an update that a saved policy still waits for.</summary>
    public static PolicyProblem? Delay(FleetView fleet) =>
        (fleet.Error ?? fleet.JobsError) is { } error
            ? new("fleet", $"has not reached the fleet server yet, and is sent again every few seconds: {error}")
            : null;

    private static List<PolicyFleetMatch> Matches(Policy policy, FleetView fleet) =>
        [
            .. from item in policy.Fleet
            select new PolicyFleetMatch(
                FleetJobCompiler.NameOf(item),
                FleetJobCompiler.JobNameOf(policy, item),
                fleet.Error is null ? [.. MachinesOf(item, fleet).Select(machine => machine.Name)] : null
            ),
        ];

    private static IEnumerable<FleetMachine> MachinesOf(PolicyFleetItem item, FleetView fleet) =>
        fleet.Expected.Where(machine =>
            Pattern.Matches(item.Machines ?? "*", machine.Name)
            && (item.Label is null || machine.Settings.Labels?.Contains(item.Label) == true)
        );

    private static IEnumerable<PolicyProblem> Warnings(IReadOnlyList<PolicyFleetItem> items, FleetView fleet)
    {
        if (fleet.Server is null)
        {
            yield return new(
                "fleet",
                fleet.Exists
                    ? $"cannot be compared with the machines now: {fleet.Error}"
                    : "protects nothing until the cluster has a fleet server."
            );
            yield break;
        }

        foreach (var (index, item) in items.Index())
        {
            var machines = MachinesOf(item, fleet).ToList();
            if (machines.Count == 0)
                yield return new($"fleet[{index}]", "matches no machine yet, so it currently protects nothing.");

            var excluding = machines.FindAll(one =>
                one is { Os: "windows" or "macos", Settings.DefaultExcludes: not false }
            );
            if (excluding.Count > 0 && item is { Paths.IsEmpty: false, SqlServer: null })
                yield return new(
                    $"fleet[{index}]",
                    $"is subject to the default exclusions on {MachineNames.Of(excluding)}. See 'holdfast fleet show'."
                );

            var needsHoldfast = item is { Paths.IsEmpty: true, Command: null };
            if (machines.FindAll(machine => needsHoldfast && machine.Client == "restic") is [_, ..] unable)
                yield return new(
                    $"fleet[{index}]",
                    $"needs Holdfast on the machine, and fails on {MachineNames.Of(unable)}."
                );
        }
    }

    private static (PolicyStatus Status, string Reason)? Problem(Policy policy, FleetView fleet)
    {
        if (fleet.Error is { } error)
            return (PolicyStatus.Unreachable, $"The fleet server is unreachable. {error}");
        if (fleet.JobsError is { } refusal)
            return (PolicyStatus.Blocked, $"The fleet server does not have the current jobs. {refusal}");
        if (fleet.Server is null)
            return (PolicyStatus.Blocked, NoServer);

        if (With(FleetRunState.Failed) is [_, ..] failed)
            return (PolicyStatus.Failed, $"The last backup failed on {MachineNames.Of(failed)}.");

        var obstacles =
            from machine in fleet.Expected
            from job in machine.Jobs
            where job.Policy == policy.Name && job.Obstacle is not null
            select $"Machine {machine.Name} cannot run job {job.Job}: {job.Obstacle}";
        if (obstacles.FirstOrDefault() is { } first)
            return (PolicyStatus.Blocked, first);
        return With(FleetRunState.Incomplete) is [_, ..] incomplete
            ? (PolicyStatus.Incomplete, $"The last backup was incomplete on {MachineNames.Of(incomplete)}.")
            : null;

        List<FleetMachine> With(FleetRunState state) =>
            [
                .. fleet.Expected.Where(machine =>
                    machine.Jobs.Any(job => job.Policy == policy.Name && job.LastRun?.State == state)
                ),
            ];
    }
}
