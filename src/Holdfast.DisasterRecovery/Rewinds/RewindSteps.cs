using Holdfast.Cluster.Settings;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Model.Points;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>Restores a database beside its running server, and stops that only to swap the directories.</summary>
internal sealed class RewindSteps(RecoveryPlan plan)
{
    private readonly RewindOrder _order = RewindOrder.Of(plan);

    private delegate Task Work(DisasterRecoveryContext context, RoleServices role, CancellationToken stop);

    private PlannedPoint Point => _order.Restore.Point!;

    public IReadOnlyList<ScenarioStep> All()
    {
        var (role, services, logs) = (
            _order.Role,
            string.Join(", ", _order.Services),
            string.Join(", ", _order.LogJobs)
        );
        var protect = ClosingSteps.StartBackups(plan.ClusterId, _order.BaseJobs, role);
        return
        [
            Step("save", $"Save the newest log with {logs}", SaveAsync),
            // A partial restore may have filled the disk of the running server.
            Step("restore", _order.Restore.Description, RestoreAsync) with
            {
                FinalErrors = ["recover.blocked", "database.point-differs"],
            },
            Step("stop", $"Stop {services} of role {role}, and save the rest of the log", StopAsync),
            Step(
                "swap",
                $"Move {Point.Directory} to {_order.Aside}, and the restored directory into its place",
                SwapAsync
            ) with
            {
                WarningIfPending = $"The present data is still in {Point.Directory}, or already in {_order.Aside}.",
            },
            ClosingSteps.RecordForkWhile(plan.ClusterId, ForkAt(Point.Time!.Value), async (context, stop) =>
                await (await ConnectAsync(context, stop)).AreStoppedAsync(stop)
            ),
            Step("start", $"Start {services} of role {role}", (_, services, stop) => services.StartAsync(stop)),
            Step("check", Point.CheckDescription(), CheckAsync) with
            {
                WarningIfPending = $"'holdfast recover cancel' returns role {role} to its data from before the rewind.",
            },
            Step("finish", $"Delete job {_order.Restore.Name}", DeleteJobsAsync),
            Step(protect.Id, $"{protect.Description}, and wait for the first", (context, services, stop) =>
                ProtectAsync(context, services, protect, stop)
            ),
            ClosingSteps.StartBackups(plan.ClusterId, _order.LogJobs, role) with
            {
                Id = "protect-log",
            },
            new("report", "Report what is left to do", (context, _) =>
            {
                context.Say($"  {Kept()}");
                return Task.CompletedTask;
            }),
        ];
    }

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var role = await ConnectAsync(context, stop);
        var timeline = (await role.Jobs.FindPointAsync(_order.Restore, stop))?.NewTimeline;
        await DeleteJobsAsync(context, role, stop);
        if (IsDone("check"))
            return $"The database is rewound. Run its backups {string.Join(", ", _order.BaseJobs)}. {Kept()}";

        try
        {
            return await PutBackAsync(context, role, timeline, stop);
        }
        catch (HoldfastException error) when (error.Code is "role.failed" or "role.not-found")
        {
            return $"{error.Message} If {_order.Aside} exists, move it back to {Point.Directory}. Delete "
                + $"{_order.Restored}, and set {string.Join(", ", _order.Services)} to online.";
        }
    }

    private async Task<string> PutBackAsync(
        DisasterRecoveryContext context,
        RoleServices role,
        uint? timeline,
        CancellationToken stop
    )
    {
        var state = $"Role {_order.Role} has its data from before the rewind.";
        if (IsDone("stop"))
        {
            await role.StopAsync(stop);
            await role.Jobs.RunAndDeleteAsync(Swap("undo", "--undo"), stop);
        }

        // Only after that step can a server have written to the restored directory.
        if (IsDone("swap"))
        {
            await UndoForkAsync(context, role, stop);
            state += $" The restored directory is kept as {_order.Restored}. Delete it when you no longer need it.";
            if (Point.Timeline is not null && !await TryWithdrawAsync(context, role, timeline, stop))
                state += " If its server began a timeline, later restores ask which one to follow.";
        }
        else
        {
            await role.MountAsync(stop);
            await DiscardAsync(role, stop);
        }

        await role.ReleaseAsync(_order.WasStopped, stop);
        return IsDone("swap") ? $"{state} Run its backups {string.Join(", ", _order.BaseJobs)}." : state;
    }

    private string Kept() =>
        $"The former data directory is kept as {_order.Aside}. Delete it when you no longer need it.";

    private bool IsDone(string step) => plan.Steps.Any(one => one.Id == step && one.Done);

    private ScenarioStep Step(string id, string description, Work work) =>
        new(id, description, async (context, stop) => await work(context, await ConnectAsync(context, stop), stop));

    private async Task<RoleServices> ConnectAsync(DisasterRecoveryContext context, CancellationToken stop) =>
        new(context, await ClusterRoles.ConnectAsync(context, plan.ClusterId, stop), _order.Role, _order.Services);

    private RecoveryFork ForkAt(DateTimeOffset point) => new([ForkHistory.KeyOfHost(_order.Database)], point);

    // A fork to just before another one abandons that one.
    private async Task UndoForkAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        var forks = (await role.Api.CallAsync(DisasterRecoveryApi.GetLayout, stop)).Forks ?? [];
        var own = forks.FirstOrDefault(fork =>
            fork.Items.Contains(ForkHistory.KeyOfHost(_order.Database)) && !(fork.At <= _order.LastFork)
        );
        if (own is not null)
            await ClosingSteps.RecordFork(plan.ClusterId, ForkAt(own.At.AddMilliseconds(-1))).RunAsync(context, stop);
    }

    // The present directory is kept, so a server that is too damaged to save its log can still be rewound.
    private async Task SaveAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        await role.MountAsync(stop);
        foreach (var job in _order.LogJobs)
        {
            if (await role.Jobs.TryRunAsync(job, stop) is { } cause)
                context.Warn($"Job {job} did not complete, so the vault may lack the newest commits: {cause}");
        }
    }

    private async Task RestoreAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        await role.MountAsync(stop);
        await role.Jobs.RunAsync(_order.Restore, hint: null, stop);
        context.Say($"  {Point.Require(await ReadPointAsync(role, stop))}");
    }

    private async Task StopAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        var reached = await ReadPointAsync(role, stop);
        await role.StopAsync(stop);
        await SaveAsync(context, role, stop);
        if (reached.NewTimeline is not { } timeline)
            return;
        try
        {
            await RenewReservationAsync(context, timeline, withdraw: false, stop);
        }
        catch (HoldfastException error)
        {
            context.Warn($"Later restores may need --timeline {timeline}, because it is not reserved: {error.Message}");
        }
    }

    // The spool must be empty first, because WAL that arrives after the withdrawal puts the timeline back in use.
    private async Task<bool> TryWithdrawAsync(
        DisasterRecoveryContext context,
        RoleServices role,
        uint? timeline,
        CancellationToken stop
    )
    {
        if (timeline is null)
            return false;
        try
        {
            await SaveAsync(context, role, stop);
            await RenewReservationAsync(context, timeline.Value, withdraw: true, stop);
            return true;
        }
        catch (HoldfastException error)
        {
            context.Warn($"The vault does not record that timeline {timeline} is given up: {error.Message}");
            return false;
        }
    }

    private Task RenewReservationAsync(
        DisasterRecoveryContext context,
        uint timeline,
        bool withdraw,
        CancellationToken stop
    ) =>
        TimelineReservation.RenewAsync(
            context.Vault,
            _order.Database,
            _order.DatabaseId,
            timeline,
            withdraw,
            context.Time,
            stop
        );

    private async Task SwapAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        await role.StopAsync(stop);
        await role.Jobs.RunAndDeleteAsync(Swap("swap"), stop);
    }

    private async Task CheckAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        var check = Point.CheckJob(_order.Restore, await ReadPointAsync(role, stop), mayStayStopped: false);
        await role.StartAsync(stop);
        await role.Jobs.RunAndDeleteAsync(check, stop);
    }

    // A binary log is restorable only from a base backup of its own branch, so its job has to follow that.
    private async Task ProtectAsync(
        DisasterRecoveryContext context,
        RoleServices role,
        ScenarioStep start,
        CancellationToken stop
    )
    {
        var job = _order.BaseJobs[0];
        if (await role.Jobs.TryRunAsync(job, () => start.RunAsync(context, stop), stop) is { } cause)
            context.Warn($"New commits may not be restorable until job {job} completes: {cause}");
    }

    private async Task DeleteJobsAsync(DisasterRecoveryContext context, RoleServices role, CancellationToken stop)
    {
        var jobs = (await role.Api.CallAsync(JobApi.List, stop)).Select(job => job.Name);
        var own = jobs.Where(name => name.StartsWith(_order.Restore.Name, StringComparison.Ordinal));
        await role.Jobs.DeleteAsync([.. own], stop);
    }

    private Task DiscardAsync(RoleServices role, CancellationToken stop)
    {
        var remove = ItemJobs.Shell("""rm -rf --one-file-system -- "$1" && echo "Deleted $1." """, _order.Restored);
        return role.Jobs.RunAndDeleteAsync(Declare("discard", remove), stop);
    }

    private async Task<ReachedPoint> ReadPointAsync(RoleServices role, CancellationToken stop) =>
        await role.Jobs.FindPointAsync(_order.Restore, stop)
        ?? throw new HoldfastException(
            ErrorKind.Conflict,
            "recover.superseded",
            $"Job {_order.Restore.Name} no longer has the result of the restore."
        );

    private DeclaredJob Swap(string name, params string[] options) =>
        Declare(
            name,
            new([CommandJob.OwnProgram, "database", "swap", Point.Directory, _order.Restored, _order.Aside, .. options])
        );

    private DeclaredJob Declare(string name, CommandJob job) =>
        ItemOrder.Declare($"{_order.Restore.Name}-{name}", new(name, job), _order.Role);
}
