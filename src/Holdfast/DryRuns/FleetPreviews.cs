using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands that manage fleet machines.</summary>
internal static class FleetPreviews
{
    public static async Task<string[]> RevokeAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var machine = (await agent.CallAsync(FleetApi.GetMachine.At(name), stop)).Machine;
        return
        [
            $"Would revoke the credential of machine {name} ({Phrases.Word(machine.State)}).",
            $"Its backups ({SizeText.Format(machine.VaultBytes)}) would be kept.",
        ];
    }

    public static async Task<string[]> RevokeTokenAsync(NodeApiClient agent, string name, CancellationToken stop) =>
        (await agent.CallAsync(FleetApi.ListTokens, stop)).Tokens.FirstOrDefault(one => one.Name == name) is { } token
            ? [$"Would revoke token {name} ({token.Used} of {token.Count} used). Its machines would stay enrolled."]
            : throw FleetToken.NotFound(name);

    public static async Task<string[]> CancelAsync(NodeApiClient agent, string name, string job, CancellationToken stop)
    {
        var detail = await agent.CallAsync(FleetApi.GetMachine.At(name), stop);
        var found = new FleetCancelRequest(job).Select(name, detail.Activities ?? []);
        return [.. found.Select(one => $"Would cancel {one.Job} ({Phrases.Word(one.State)}). {one.Details}")];
    }

    public static async Task<string[]> AcceptAsync(NodeApiClient agent, string name, string id, CancellationToken stop)
    {
        var machine = (await agent.CallAsync(FleetApi.GetMachine.At(name), stop)).Machine;
        var clone = machine.Clones?.FirstOrDefault(one => one.Id == id) ?? throw FleetClone.NotFound(name, id);
        return [$"Would back up the computer at {clone.Address} as {name}, and cancel any run and waiting restore."];
    }

    public static async Task<string[]> DeleteAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var machine = (await agent.CallAsync(FleetApi.GetMachine.At(name), stop)).Machine;
        if (
            machine
            is { State: FleetMachineState.Damaged }
                or { State: not FleetMachineState.Revoked, Enrolled: not null }
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.not-revoked",
                $"Machine {name} is not revoked.",
                "Revoke it first."
            );
        return [$"Would delete machine {name} and all its backups ({SizeText.Format(machine.VaultBytes)})."];
    }

    public static async Task<string[]> ForgetAsync(
        NodeApiClient agent,
        string name,
        string id,
        CancellationToken stop
    ) => [$"Would delete {await DescribeSnapshotAsync(agent, name, id, minimumDigits: 8, stop)}."];

    public static async Task<string[]> PruneAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var all = (await agent.CallAsync(FleetApi.ListSnapshots.At(name), stop)).Snapshots;
        var expired =
            from one in all
            where one.Expired
            let period = Durations.Format(TimeSpan.FromSeconds(one.UndoSeconds))
            select $"{one.Id[..8]} {Phrases.Instant(one.Arrived)}"
                + (one.UndoSeconds > 0 ? $", once it has been expired for {period}" : "");
        return
        [
            $"Would delete the data that no snapshot of machine {name} needs, and its expired off-site copies.",
            .. DryRun.List("Would forget these snapshots, unless a restore or a pin needs them", [.. expired]),
        ];
    }

    public static async Task<string[]> RestoreAsync(
        NodeApiClient agent,
        string name,
        FleetRestoreRequest request,
        CancellationToken stop
    )
    {
        var planned = await agent.CallAsync(FleetApi.DescribeRestore.At(name), request, stop);
        var id = planned.Snapshot ?? request.Snapshot;
        return
        [
            $"Would restore {await DescribeSnapshotAsync(agent, name, id, minimumDigits: 4, stop)}.",
            $"It would overwrite existing files in {request.Target}, if the machine allows restores.",
            .. DryRun.List("Only these paths", request.Paths ?? []),
        ];
    }

    public static async Task<string[]> CompleteRecoveryAsync(NodeApiClient agent, CancellationToken stop) =>
        (await agent.CallAsync(FleetApi.Get, stop)).Server?.RetentionPausedSince is { } since
            ?
            [
                $"Would resume the fleet's retention, which has been paused since {Phrases.Instant(since)}.",
                "Prunes would then remove expired snapshots again, also off site.",
                "To list them, run 'holdfast fleet prune NAME --dry-run'.",
            ]
            : ["The fleet's retention is not paused."];

    public static async Task<string[]> ReplaceAsync(NodeApiClient agent, string credential, CancellationToken stop)
    {
        var fleet = await agent.CallAsync(FleetApi.Get, stop);
        var server = fleet.Server
            ?? throw new HoldfastException(ErrorKind.NotFound, "fleet.no-server", "The cluster has no fleet server.");
        return
        [
            $"Would replace the {credential} of {server.Url}, which serves {Phrases.Count(fleet.Machines.Count, "machine", "machines")}.",
        ];
    }

    private static async Task<string> DescribeSnapshotAsync(
        NodeApiClient agent,
        string machine,
        string id,
        int minimumDigits,
        CancellationToken stop
    )
    {
        var all = (await agent.CallAsync(FleetApi.ListSnapshots.At(machine), stop)).Snapshots;
        var matches = all.Where(one => one.Id.StartsWith(id, StringComparison.Ordinal));
        return id.Length >= minimumDigits && matches.ToList() is [var snapshot]
            ? $"snapshot {snapshot.Id[..8]} of machine {machine}, from {Phrases.Instant(snapshot.Arrived)}"
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.not-found",
                $"'{id}' does not identify one snapshot of machine {machine}.",
                $"Give at least {minimumDigits} digits of an ID from 'holdfast fleet snapshots {machine}'."
            );
    }
}
