using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The steps of <c>recover storage</c>. None of them touches the lost disks.</summary>
internal sealed class StorageSteps(RecoveryPlan plan)
{
    private readonly List<StandIn> _standIns = PlanParameters.Volumes.Read(plan, StorageJson.Default.StandIn);

    // Whether this run has seen the roles stop. A resumed run must ask the cluster again.
    private bool _hasSeenStop;

    private List<string> Roles => [.. _standIns.Select(one => one.Volume.Role).Distinct()];

    /// <summary>The roles that were set to online when the plan was made.</summary>
    public static string[] StartedBy(RecoveryPlan plan) =>
        plan.Parameters[StoragePlanner.StartParameter].Split(',', StringSplitOptions.RemoveEmptyEntries);

    public IEnumerable<ScenarioStep> All()
    {
        // First, so that storage which returns during a long restore is neither used nor backed up.
        yield return new("stop", $"Stop {string.Join(", ", Roles)}{DescribePause()}", StopAsync);
        foreach (var one in _standIns)
        {
            var verb = one.IsImage || one.IsResumed ? "Serve" : "Restore and serve";
            yield return new($"serve:{one.Volume.Id}", $"{verb} {one.Volume.Id} at {one.Url}", (context, stop) =>
                ServeAsync(context, one, stop)
            );
        }

        yield return new("switch", "Change the disks' declarations", SwitchAsync);
        if (ClosingSteps.ForkIn(plan) is { } fork)
            yield return ClosingSteps.RecordForkWhile(plan.ClusterId, fork, AreStoppedAsync);
        if (StartedBy(plan) is [_, ..] roles)
            yield return new("start", $"Start {string.Join(", ", roles)}", async (context, stop) =>
                await (await ClusterRoles.ConnectAsync(context, plan.ClusterId, stop)).StartAsync(roles, stop)
            );
    }

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);
        if (await IsSwitchedAsync(cluster, cancellationToken))
            return "The disks are on the appliance. Start the roles with 'holdfast role start'.";

        // An overlay that an earlier recovery left may hold data, so nothing is deleted.
        foreach (var job in _standIns.SelectMany(one => one.PausedJobs))
            await cluster.CallIfPresentAsync(JobApi.Resume.At(job), cancellationToken);
        foreach (var one in _standIns)
            await new StandInTarget(context, one).StopAsync(cancellationToken);
        return $"The declarations are unchanged, and {string.Join(", ", Roles)} may be stopped. To free the appliance's "
            + $"space, run 'holdfast recovery discard' there, then delete {string.Join(", ", _standIns.Select(one => one.Directory))}.";
    }

    private string DescribePause() =>
        _standIns.SelectMany(one => one.PausedJobs).ToList() is [_, ..] jobs
            ? $", and pause the image jobs {string.Join(", ", jobs)}"
            : "";

    private async Task StopAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);
        var pause = new JobPauseRequest("its disk is lost, and the appliance stands in");
        foreach (var job in _standIns.SelectMany(one => one.PausedJobs))
            await cluster.Api.CallAsync(JobApi.Pause.At(job), pause, cancellationToken);

        // A stop can take as long as the initiator waits for the lost disk, so only the switch waits for it.
        foreach (var role in Roles)
            await cluster.Api.CallAsync(RoleApi.Stop.At(role), cancellationToken);
    }

    private async Task ServeAsync(DisasterRecoveryContext context, StandIn standIn, CancellationToken cancellationToken)
    {
        StandInFiles.Create(standIn);
        var target = new StandInTarget(context, standIn);
        if (standIn.IsResumed)
            await target.ReturnToOverlayAsync(cancellationToken);

        // An earlier release has served the files from a vault of their own, on which this overlay is based.
        if (Directory.Exists(standIn.ImageVault) && await target.IsBegunAsync(cancellationToken))
        {
            await target.DeclareAsync(standIn.ImageVault, standIn.SecretFile, "latest", cancellationToken);
            return;
        }

        var snapshot = await FindAsync(context, standIn, cancellationToken);
        if (!standIn.IsImage)
            await new StandInImage(context, standIn).EnsureAsync(snapshot, cancellationToken);
        var passwordFile = plan.Parameters[StoragePlanner.PasswordParameter];
        await target.DeclareAsync(context.VaultLocation, passwordFile, snapshot.Id, cancellationToken);
    }

    private static async Task<Snapshot> FindAsync(
        DisasterRecoveryContext context,
        StandIn standIn,
        CancellationToken stop
    ) =>
        (await context.SnapshotsAsync(stop)).FirstOrDefault(one => one.LastingId == standIn.Snapshot.Id)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "vault.snapshot-missing",
            $"The vault no longer has snapshot {standIn.Snapshot.Id[..8]} of {standIn.Volume.Id}."
        );

    private async Task<bool> AreStoppedAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        if (_hasSeenStop)
            return true;
        var cluster = await context.ConnectAsync(plan.ClusterId, cancellationToken);
        var roles = await cluster.CallAsync(RoleApi.List, cancellationToken);
        return roles.Where(role => Roles.Contains(role.Name)).All(role => role.Desired == DesiredState.Offline);
    }

    private async Task<bool> IsSwitchedAsync(ClusterRoles cluster, CancellationToken cancellationToken) =>
        (await cluster.ReadDiskAsync(_standIns[0].Volume, cancellationToken)).Disk.Device == _standIns[0].Url;

    private async Task SwitchAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);

        // The targets are starting meanwhile.
        var (first, disk) = await cluster.ReadDiskAsync(_standIns[0].Volume, cancellationToken);
        await new ClusterRoles(context.LocalAgent!, context).StartAsync(
            _standIns.Select(one => one.Name),
            cancellationToken
        );
        if (disk.Device != _standIns[0].Url)
        {
            List<(LayoutVolume, DiskDeclaration)> disks = [];
            foreach (var one in _standIns)
                disks.Add((one.Volume, await new StandInTarget(context, one).OfferAsync(cluster, cancellationToken)));

            // Somebody may have started a role since the first step.
            foreach (var role in Roles.Where(one => one != first.Name || first.Desired != DesiredState.Offline))
                await cluster.Api.CallAsync(RoleApi.Stop.At(role), cancellationToken);
            await cluster.WaitUntilStoppedAsync(Roles, cancellationToken);
            await cluster.DeclareAsync(disks, dryRun: false, cancellationToken);
            _hasSeenStop = true;
        }

        await DeleteDiscardedAsync(context, cancellationToken);

        // Not earlier: until now, a backup would have saved old data as the volume's newest snapshot.
        foreach (var one in _standIns.Where(one => one.BackupSchedule is not null))
            await new StandInTarget(context, one).DeclareBackupsAsync(
                one.BackupSchedule!,
                plan.Parameters[StoragePlanner.PasswordParameter],
                cancellationToken
            );
    }

    // 'holdfast recovery discard' leaves a volume's record and its backup job.
    private async Task DeleteDiscardedAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        foreach (var former in StandInFiles.List(await context.RequireApplianceAsync(cancellationToken)))
        {
            if (!former.IsDiscarded || _standIns.All(one => one.Volume.Device != former.Url))
                continue;
            await new StandInTarget(context, former).DiscardAsync(cancellationToken);
            context.Say($"  Deleted the directory and any backup job of the discarded {former.Recovery}.");
        }
    }
}
