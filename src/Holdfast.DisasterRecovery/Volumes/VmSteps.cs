using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Patterns;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The steps of a VM's recovery (ADR 170). The VM runs on until its new files are verified.</summary>
internal sealed class VmSteps(RecoveryPlan plan, VmOrder order)
{
    private const string StopId = "stop";
    private const string ReplaceId = "replace";

    private readonly VmJobs _jobs = new(plan.ClusterId, order);
    private readonly string _role = order.Role;

    public IReadOnlyList<ScenarioStep> All => VolumeClosing.Around(plan, [.. Own()], _role, IsStoppedAsync);

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, plan.ClusterId, stop);
        var isReplaced = IsDone(ReplaceId) || await _jobs.HasCompletedAsync(context, _jobs.Replace, stop);
        await _jobs.DeleteAsync(context, stop);
        if (isReplaced)
        {
            if (All.FirstOrDefault(step => step.Id == VolumeClosing.ForkStepId && !IsDone(step.Id)) is { } fork)
                await fork.RunAsync(context, stop);
            return $"VM {_role} has the recovered files. If it is stopped, run 'holdfast role start {_role}'."
                + (order.IsUndoable ? $" Its former files are in {_jobs.ListOf(order.Kept!)}." : "");
        }

        var mayBeChanged = IsDone(StopId) && (order.Kept is null || await MayHaveKeptAsync(roles.Api, stop));
        if (!mayBeChanged && order.Restart && plan.Steps.TakeWhile(step => step.Id != StopId).All(step => step.Done))
            await roles.CallIfPresentAsync(RoleApi.Start.At(_role), stop);
        var state = mayBeChanged
            ? $"Files of VM {_role} may be missing, so it stays stopped. Run the recovery again, and then start it."
                + (order.IsUndoable ? $" Its former files are in place or in {_jobs.ListOf(order.Kept!)}." : "")
            : $"The files of VM {_role} are unchanged.";
        return order.Restore is null ? state : $"{state} {await DiscardAsync(context, roles.Api, stop)}";
    }

    private IEnumerable<ScenarioStep> Own()
    {
        var stop = new ScenarioStep(StopId, $"Stop VM {_role}", StopAsync);
        var restores = _jobs.Restores.Select((job, index) => StepOf($"restore-{index + 1}", job));
        ScenarioStep[] first = order.Kept is null
            ? [ReadStep(), stop, StepOf("erase", _jobs.Erase), .. restores]
            : [.. restores, stop];
        return
        [
            .. first,
            new(ReplaceId, _jobs.Replace.Description, ReplaceAsync)
            {
                FindUndoAsync = (context, _) =>
                    Task.FromResult(order.IsUndoable ? UndoCommand.OfVm(context, _role, order.Kept!) : null),
                WarningIfPending = $"If VM {_role} was stopped, it stays so until you resume or cancel the recovery.",
            },
            new(
                VolumeClosing.StartStepId,
                order.Restart ? $"Start VM {_role}" : $"Leave VM {_role} stopped",
                StartAsync
            ),
            new("clean", "Delete the jobs of this recovery", CleanAsync),
        ];
    }

    private ScenarioStep ReadStep() =>
        SnapshotReadStep.For([.. order.Files.Select(file => (plan.Snapshots[0].Id, file))]);

    private ScenarioStep StepOf(string id, DeclaredJob job) =>
        new(id, job.Description, (context, stop) => _jobs.RunAsync(context, job, stop));

    private bool IsDone(string id) => plan.Steps.Any(step => step.Id == id && step.Done);

    private async Task StopAsync(DisasterRecoveryContext context, CancellationToken stop) =>
        await (await ClusterRoles.ConnectAsync(context, plan.ClusterId, stop)).StopAsync([_role], stop);

    private async Task<bool> IsStoppedAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var cluster = await context.ConnectAsync(plan.ClusterId, stop);
        return (await cluster.CallAsync(RoleApi.Get.At(_role), stop)).Summary.Desired == DesiredState.Offline;
    }

    private async Task ReplaceAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        if (await _jobs.HasCompletedAsync(context, _jobs.Replace, stop))
            return;
        await StopAsync(context, stop); // Somebody may have started it while the recovery was interrupted.
        await _jobs.RunAsync(context, _jobs.Replace, stop);
    }

    private async Task StartAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        if (!order.Restart)
            return;
        var cluster = await context.ConnectAsync(plan.ClusterId, stop);
        var watch = new RoleWatch(context, cluster);
        await cluster.CallAsync(RoleApi.Start.At(_role), stop);
        var role = await watch.UntilAsync(_role, HasSettled, stop);

        // A disk that was still blank in the snapshot looks like one that has lost its data.
        if (
            role.Phase == PlacementPhase.Failed
            && role.DataProblems?.FirstOrDefault(one => one.Resource == order.Resource) is { Node: { } node } problem
            && problem.Expected.Except(problem.Found).Select(PathParts.Clean).ToList() is [_, ..] blank
            && blank.TrueForAll(order.Files.Contains)
            && (await InspectAsync(cluster, node, blank, stop)).All(file => file.Kind == PathKind.File)
        )
        {
            await cluster.CallAsync(RoleApi.AcceptData.At(_role, order.Resource), new(node), stop);
            context.Warn($"{string.Join(", ", blank)} had no data at the recovered point, which is now accepted.");
        }

        if ((await watch.UntilStartedAsync(_role, stop)).Desired == DesiredState.Offline)
            context.Warn($"VM {_role} was stopped by another request. Start it with 'holdfast role start {_role}'.");

        static bool HasSettled(RoleSummary role) =>
            role.State == "online" || role.Phase == PlacementPhase.Failed || role.Desired == DesiredState.Offline;
    }

    private async Task CleanAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        await _jobs.DeleteAsync(context, stop);
        if (order.IsUndoable)
            context.Warn(
                $"The former files of VM {_role} are in {_jobs.ListOf(order.Kept!)}. Delete them when you no longer "
                    + "need to undo the recovery."
            );
    }

    private async Task<bool> MayHaveKeptAsync(IClusterClient cluster, CancellationToken stop)
    {
        if (!await IsNodeUpAsync(cluster, stop))
            return true;
        List<string> kept = VmFiles.DirectoriesOf(order.Files, order.Kept!);
        return (await InspectAsync(cluster, order.Node, kept, stop)).Any(one => one.Kind != PathKind.Missing);
    }

    private async Task<string> DiscardAsync(
        DisasterRecoveryContext context,
        IClusterClient cluster,
        CancellationToken stop
    )
    {
        var manually = $"Delete the unused files in {_jobs.ListOf(order.Source)}.";
        if (!await IsNodeUpAsync(cluster, stop))
            return manually;
        try
        {
            await _jobs.RunAsync(context, _jobs.Discard, stop);
            return "The restored files were deleted.";
        }
        catch (HoldfastException error) when (error.Code == "recover.blocked")
        {
            return $"{error.Message} {manually}";
        }
        finally
        {
            await _jobs.DeleteAsync(context, stop);
        }
    }

    private async Task<bool> IsNodeUpAsync(IClusterClient cluster, CancellationToken stop) =>
        (await cluster.CallAsync(ClusterApi.Get, stop)).Nodes.Any(node =>
            node.Name == order.Node && node.State == "up"
        );

    private static async Task<IReadOnlyList<PathFacts>> InspectAsync(
        IClusterClient cluster,
        string node,
        List<string> paths,
        CancellationToken stop
    ) => (await cluster.CallAsync(DisasterRecoveryApi.InspectPaths.At(node), new(paths), stop)).Paths;
}
