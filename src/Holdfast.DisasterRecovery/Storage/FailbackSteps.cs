using Holdfast.Blocks.Overlays;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The steps of a storage failback. The roles are stopped only from the switch to their start.</summary>
internal sealed class FailbackSteps(RecoveryPlan plan, IFailbackDisks? targets = null)
{
    private readonly ExportingDisks _targets = new(targets ?? new FailbackDisks(), plan.ClusterId);
    private readonly List<VolumeFailback> _volumes = PlanParameters.Volumes.Read(
        plan,
        StorageJson.Default.VolumeFailback
    );

    private List<string> Roles => [.. _volumes.Select(one => one.StandIn.Volume.Role).Distinct()];

    public IEnumerable<ScenarioStep> All()
    {
        foreach (var one in _volumes)
        {
            var id = one.StandIn.Volume.Id;
            yield return new($"check:{id}", $"Check {one.Target} again", (c, stop) => CheckAsync(c, one, stop));
            foreach (
                var save in SafetyCopyStep.For(plan, id, (context, stop) => _targets.AttachAsync(context, one, stop))
            )
                yield return save;
            yield return new($"copy:{id}", $"Copy {id} to it while the role runs", (context, stop) =>
                CopyAsync(context, one, stop)
            );
        }

        yield return new("switch", $"Stop {string.Join(", ", Roles)} and switch to the copies", SwitchAsync);
        if (StorageSteps.StartedBy(plan) is [_, ..] started)
            yield return new("start", $"Start {string.Join(", ", started)}", StartAsync)
            {
                FinalErrors = ClusterRoles.StartErrors,
            };
        yield return new("clean-up", "Delete the appliance's copies", CleanUpAsync);
        foreach (var role in Roles)
        {
            if (FailbackPlanner.BackupsOf(plan, role) is [_, ..] jobs)
                yield return ClosingSteps.StartBackups(plan.ClusterId, jobs, role) with
                {
                    Id = $"protect:{role}",
                };
        }
    }

    /// <summary>Returns each role to the appliance, unless it runs on its repaired disks.</summary>
    public Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken) =>
        TakeBackAsync(
            context,
            mayHaveStopped: plan.Steps.TakeWhile(step => step.Id != "switch").All(step => step.Done),
            cancellationToken
        );

    private async Task<string> TakeBackAsync(
        DisasterRecoveryContext context,
        bool mayHaveStopped,
        CancellationToken cancellationToken
    )
    {
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);
        var hasRun = plan.Steps.Any(step => step is { Id: "start", Done: true });
        List<string> states = [];
        foreach (var volumes in _volumes.GroupBy(one => one.StandIn.Volume.Role))
        {
            var (role, isStarted) = (volumes.Key, StorageSteps.StartedBy(plan).Contains(volumes.Key));
            var device = (await cluster.ReadDiskAsync(volumes.First().StandIn.Volume, cancellationToken)).Disk.Device;
            var isKept = volumes.All(one => StandInFiles.HasRecovery(one.StandIn.StateDirectory));
            var isSwitched = device != volumes.First().StandIn.Url;
            if (
                isSwitched
                && (!isKept || (hasRun && isStarted) || await cluster.IsRunningAsync(role, cancellationToken))
            )
                states.Add(
                    $"Role {role} has run on its repaired disks, and stays there. Resume its image jobs, and "
                        + "delete the appliance's outdated copies with 'holdfast recovery discard'."
                );
            else if (!isKept)
                states.Add($"A stand-in of role {role} was discarded. Run 'holdfast recover storage' again.");
            else
                states.AddRange(
                    await new FailbackReversal(context, cluster, _targets, [.. volumes]).RunAsync(
                        isStarted && mayHaveStopped,
                        cancellationToken
                    )
                );
        }

        return string.Join(' ', states);
    }

    private async Task StartAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        // An interrupted cancel may have returned the roles to the appliance.
        await SwitchAsync(context, cancellationToken);
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);
        await cluster.StartAndSettleAsync(StorageSteps.StartedBy(plan), cancellationToken);
    }

    private async Task CheckAsync(
        DisasterRecoveryContext context,
        VolumeFailback one,
        CancellationToken cancellationToken
    )
    {
        var device = await _targets.AttachAsync(context, one, cancellationToken);
        if (!StandInTarget.HasMoved(one.StandIn))
            await _targets.RequireAsync(device, FailbackPlanner.CheckOf(one), cancellationToken);
    }

    /// <summary>Returns when the mirror is in step. It starts one if there is none, as after a restart.</summary>
    private async Task CopyAsync(
        DisasterRecoveryContext context,
        VolumeFailback one,
        CancellationToken cancellationToken
    )
    {
        if (StandInTarget.HasMoved(one.StandIn))
            return;
        var target = new StandInTarget(context, one.StandIn);
        var device = await _targets.AttachAsync(context, one, cancellationToken);
        await target.PauseBackupsAsync(cancellationToken);
        try
        {
            await target.Mirror.CopyAsync(device, () => ClearReservation(device, one), cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == OverlayDisk.MirrorFailedCode)
        {
            await target.ResumeBackupsAsync(cancellationToken);
            throw;
        }
    }

    // The role could not release the disk that it lost, and that reservation would refuse the copy's writes.
    private void ClearReservation(string device, VolumeFailback one)
    {
        if (!_targets.TryClearReservation(device, one.StandIn.Volume.Role))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.target-refused",
                $"{one.Target} is reserved by another role, cluster or program.",
                $"See 'sg_persist --in --read-keys {device}'."
            );
        }
    }

    private async Task<bool> IsSwitchedAsync(ClusterRoles cluster, CancellationToken cancellationToken)
    {
        foreach (var one in _volumes)
        {
            var device = (await cluster.ReadDiskAsync(one.StandIn.Volume, cancellationToken)).Disk.Device;
            if (device != one.StandIn.Url && !(device == one.Declared.Device && StandInTarget.HasMoved(one.StandIn)))
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recover.volume-changed",
                    $"The device of {one.StandIn.Volume.Id} was changed to {device} before the copy was finished.",
                    $"The appliance has the current data. Change the device back to {one.StandIn.Url}."
                );
            }

            if (device == one.StandIn.Url)
                return false;
        }

        return true;
    }

    /// <summary>Sets or removes the key that keeps the lost disks from being declared. No role restarts for it.</summary>
    private async Task GuardOriginalsAsync(ClusterRoles cluster, bool isGuarded, CancellationToken cancellationToken)
    {
        List<(LayoutVolume, DiskDeclaration)> disks = [];
        foreach (var standIn in _volumes.Select(one => one.StandIn))
        {
            var present = (await cluster.ReadDiskAsync(standIn.Volume, cancellationToken)).Disk;
            disks.Add((standIn.Volume, present with { Replaces = isGuarded ? standIn.Replaces : null }));
        }

        await cluster.DeclareAsync(disks, dryRun: false, cancellationToken);
    }

    // One step, so that a resumed run stops the roles again if somebody has started them.
    private async Task SwitchAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);
        if (await IsSwitchedAsync(cluster, cancellationToken))
            return;

        List<(LayoutVolume Volume, DiskDeclaration Disk)> disks = [];
        foreach (var one in _volumes)
        {
            await CopyAsync(context, one, cancellationToken);
            var secret = one.SealsSecret ? StandInFiles.ReadSecret(one.SecretFile!) : null;
            var file = secret is null
                ? one.Declared.ChapSecretFile
                : await cluster.SealAsync(one.StandIn, secret, cancellationToken);
            disks.Add((one.StandIn.Volume, one.Declared with { ChapSecretFile = file }));
        }

        await TryDeclarationsAsync(cluster, disks, cancellationToken);
        await cluster.StopAsync(Roles, cancellationToken);
        try
        {
            await MoveAsync(context, cluster, disks, cancellationToken);
        }
        catch (HoldfastException error) when (!Retry.IsOutage(error))
        {
            // The service must not wait for somebody to read this.
            var state = await TakeBackAsync(context, mayHaveStopped: true, cancellationToken);
            throw new HoldfastException(error.Kind, error.Code, $"{error.Message} {state}", error.Hint, error);
        }
    }

    private async Task MoveAsync(
        DisasterRecoveryContext context,
        ClusterRoles cluster,
        List<(LayoutVolume Volume, DiskDeclaration Disk)> disks,
        CancellationToken cancellationToken
    )
    {
        foreach (var one in _volumes.Where(one => !StandInTarget.HasMoved(one.StandIn)))
            await new StandInTarget(context, one.StandIn).Mirror.EndAsync(cancel: false, cancellationToken);

        // The appliance must not remain a second way to the repaired disks.
        var appliance = new ClusterRoles(context.LocalAgent!, context);
        await appliance.StopAsync(_volumes.Select(one => one.StandIn.Name), cancellationToken);
        foreach (var one in _volumes.Where(one => one.Export is not null))
            await _targets.DetachAsync(context, one, cancellationToken);

        // Not earlier: until a mirror is finished, it can fail and leave its target outdated.
        await GuardOriginalsAsync(cluster, isGuarded: false, cancellationToken);
        await cluster.DeclareAsync(disks, dryRun: false, cancellationToken);
    }

    /// <summary>Finds out before the outage whether the nodes accept the repaired LUNs.</summary>
    private async Task TryDeclarationsAsync(
        ClusterRoles cluster,
        List<(LayoutVolume Volume, DiskDeclaration Disk)> disks,
        CancellationToken cancellationToken
    )
    {
        // Nodes refuse a path while its file system is mounted.
        var luns = disks.Where(one => DiskSource.Parse(one.Disk.Device) is DiskSource.Iscsi).ToList();
        if (luns.Count == 0)
            return;
        await GuardOriginalsAsync(cluster, isGuarded: false, cancellationToken);
        try
        {
            await cluster.DeclareAsync(luns, dryRun: true, cancellationToken);
        }
        finally
        {
            await GuardOriginalsAsync(cluster, isGuarded: true, CancellationToken.None);
        }
    }

    private async Task CleanUpAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var cluster = await ClusterRoles.ConnectAsync(context, plan.ClusterId, cancellationToken);
        foreach (var one in _volumes)
        {
            var standIn = one.StandIn;
            if (!File.Exists(standIn.SecretFile))
                continue;

            var target = new StandInTarget(context, standIn);
            var isFinal =
                !StandInFiles.HasRecovery(standIn.StateDirectory)
                || await cluster.IsRunningAsync(standIn.Volume.Role, cancellationToken);

            // The cluster refuses this while a role still uses the appliance's LUN, and then nothing is deleted.
            var secret = ClusterRoles.ReferenceOf(standIn, StandInFiles.ReadSecret(standIn.SecretFile));
            await cluster.Api.CallAsync(NodeVaultApi.DeletePassword, new(secret), cancellationToken);
            foreach (var job in one.Declared.Device == standIn.Original.Device ? standIn.PausedJobs : [])
                await cluster.CallIfPresentAsync(JobApi.Resume.At(job), cancellationToken);
            await _targets.DetachAsync(context, one, cancellationToken);
            if (isFinal)
            {
                await target.DiscardAsync(cancellationToken);
                continue;
            }

            await target.DeleteBackupsAsync(cancellationToken);
            context.Warn(
                $"Role {standIn.Volume.Role} is not running, so the appliance keeps its copy of {standIn.Volume.Id}. "
                    + $"Once the role runs on {one.Declared.Device}, run 'holdfast recovery discard "
                    + $"{standIn.Recovery}'. If it does not start there, 'holdfast recover storage --volumes "
                    + $"{standIn.Volume.Id}' returns to that copy."
            );
        }
    }
}
