using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>The steps of a rebuild. They only steer: each role's owner restores its data.</summary>
internal sealed class RebuildSteps(RebuildOrder order)
{
    public IEnumerable<ScenarioStep> All()
    {
        yield return new(
            "configuration",
            "Restore the configuration, with all roles stopped and all jobs paused",
            RestoreAsync
        );
        // While all jobs are certainly paused. A rebuild may be resumed after some were started by hand.
        if (order.Fork is { } fork)
            yield return ClosingSteps.RecordFork(order.ClusterId, fork);
        yield return new("vault", "Check that every node can read the vault", CheckVaultAsync);

        // After the restore, which starts a generation in which no existing copy counts as current.
        foreach (var disk in order.NewDisks ?? [])
            yield return disk.StepIn(order.ClusterId);
        foreach (var step in order.Volumes.SelectMany(StepsOf).Concat(StepsOfItems(needOtherRoles: false)))
            yield return step;
        if (order.StartFirst.Count > 0)
            yield return new(
                "start-data",
                $"Restore the databases, and start {string.Join(", ", order.StartFirst)}",
                (context, stop) => StartAsync(context, order.StartFirst, stop)
            );
        foreach (var step in StepsOfItems(needOtherRoles: true))
            yield return step;
        if (order.StartNext.Count > 0)
            yield return new("start-roles", $"Start {string.Join(", ", order.StartNext)}", (context, stop) =>
                StartAsync(context, order.StartNext, stop)
            );
        foreach (
            var step in order.Items.SelectMany(one => new ItemSteps(order.ClusterId, one).AfterStartOf(order.StartNext))
        )
            yield return step;
        if (order.Backups.Count > 0)
            yield return new("backups", $"Resume the backup jobs {string.Join(", ", order.Backups)}", ResumeAsync)
            {
                WarningIfPending = "Backups stay paused until the rebuild finishes, also for roles that already run.",
            };
        if (order.FirstBackups is [_, ..] first)
            yield return ClosingSteps.StartBackups(order.ClusterId, first);
        yield return new("report", "Report what is left to do", ReportAsync);
    }

    public async Task<string> CancelAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        List<string> state = [];
        foreach (var volume in order.Volumes)
            state.Add(await new VolumeSteps(volume).CancelAsync(context, cancellationToken));
        await DeleteItemJobsAsync(context, cancellationToken);
        state.AddRange(
            from items in order.Items
            where items.Offline.Count > 0
            select $"Role {items.Role} may lack data, and may have {string.Join(", ", items.Offline)} set to offline."
        );
        state.Add(
            "Any restored configuration stays, and so do stopped roles and paused jobs. To rebuild again, stop all "
                + "restored roles, and name those whose data is back in --skip."
        );
        return string.Join(' ', state);
    }

    private IEnumerable<ScenarioStep> StepsOfItems(bool needOtherRoles) =>
        order
            .Items.Where(items => items.NeedsOtherRoles == needOtherRoles)
            .SelectMany(items => new ItemSteps(order.ClusterId, items).All());

    private async Task DeleteItemJobsAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        foreach (var items in order.Items)
            await new ItemSteps(order.ClusterId, items).DeleteJobsAsync(context, cancellationToken);
    }

    private IEnumerable<ScenarioStep> StepsOf(RecoveryPlan volume)
    {
        var role = volume.Parameters[VolumePlanner.RoleKey];
        var disk = VolumePlanner.OrderOf(volume);
        var isEmpty = disk.Snapshot == order.Manifest;
        var isNew = order.NewDisks?.Any(one => one.Request.Name == DiskRecords.NameIn(disk.Device)) == true;

        // Reading a snapshot beforehand protects what is on the disk. Without --overwrite, the disk is blank.
        return from step in new VolumeSteps(volume).All
            where step.Id != SnapshotReadStep.Id || (disk.Overwrite && !isEmpty && !isNew)
            select step with
            {
                Id = $"{role}/{step.Id}",
                Description = step.Id switch
                {
                    "stop" => $"Hold role {role} so that it cannot start",
                    "start" => $"Release role {role}",
                    "write" when isEmpty => $"Create an empty file system on {disk.Device}",
                    _ => step.Description,
                },
            };
    }

    private async Task<Snapshot> FindManifestAsync(
        DisasterRecoveryContext context,
        CancellationToken cancellationToken
    ) =>
        (await context.SnapshotsAsync(cancellationToken)).FirstOrDefault(one => one.LastingId == order.Manifest)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "snapshot.not-found",
            $"The planned manifest {order.Manifest[..8]} is no longer in the vault."
        );

    private async Task RestoreAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var snapshot = await FindManifestAsync(context, cancellationToken);
        var manifest = (await ManifestStore.ReadAsync(context.Vault, snapshot, cancellationToken)).Open(
            context.RecoveryKeys
        );
        var cluster = await context.ConnectAsync(order.ClusterId, cancellationToken);
        await RetireEarlierRebuildAsync(context, cancellationToken);
        await RebuildRestore.RunAsync(cluster, manifest, order.Mapping, dryRun: false, cancellationToken);

        // The completed jobs of an earlier rebuild must not count for this one.
        await DeleteItemJobsAsync(context, cancellationToken);
    }

    private async Task RetireEarlierRebuildAsync(DisasterRecoveryContext context, CancellationToken token)
    {
        // A restore pauses only the jobs that it creates. Others would back up or prune while the data is replaced.
        var roles = await ClusterRoles.ConnectAsync(context, order.ClusterId, token);
        foreach (var job in await roles.Api.CallAsync(JobApi.List, token))
        {
            if (job.Status is not (JobStatus.Paused or JobStatus.Disabled) && job.Kind != RecoverJob.Kind.Name)
                await roles.Api.CallAsync(JobApi.Pause.At(job.Name), new("the cluster is rebuilt again"), token);
        }

        // The records of an earlier database would make its empty members refuse the restore.
        await roles.DeleteAsync([.. order.Mapping.Databases.Keys], token);
    }

    private async Task CheckVaultAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        var snapshot = await FindManifestAsync(context, cancellationToken);
        var cluster = await context.ConnectAsync(order.ClusterId, cancellationToken);
        if (
            await NodeVaultCheck.FindProblemAsync(cluster, order.Mapping, snapshot.Id, cancellationToken) is { } problem
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                problem,
                "Make the vault reachable on that node. If its password has changed since the manifest, cancel, run "
                    + "'holdfast vault set NAME vaultPassword=-', and start again with --vault NAME."
            );
    }

    private async Task StartAsync(
        DisasterRecoveryContext context,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        var roles = await ClusterRoles.ConnectAsync(context, order.ClusterId, cancellationToken);
        await roles.StartAsync(names, cancellationToken);
        foreach (var database in names.Where(order.Mapping.Databases.ContainsKey))
        {
            await new RoleWatch(context, roles.Api).UntilAsync(database, AcceptsWrites, cancellationToken);
            if (order.Points?.GetValueOrDefault(database) is { } point)
                Compare(
                    context,
                    point,
                    await roles.Api.CallAsync(ReplicatedDatabaseApi.Get.At(database), cancellationToken)
                );
        }

        // A synchronous primary is online before its first standby is cloned, but admits no clients until then.
        static bool AcceptsWrites(RoleSummary role) =>
            role.Desired == DesiredState.Offline || RoleWatch.RequireNotFailed(role).Health is "healthy" or "degraded";
    }

    private static void Compare(DisasterRecoveryContext context, ExpectedPrimary point, ReplicatedDatabase database)
    {
        if (database.Promotions is not [.., var first])
            context.Warn(
                $"Database {database.Name} was stopped before it was restored. It is restored when it starts."
            );
        else if (point.FindDifference(database.SystemId, first) is { } difference)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                $"Database {database.Name} is not at the planned point: {difference}.",
                "Run 'holdfast recover cancel', stop the restored roles, and rebuild again with --overwrite."
            );
        else
            context.Say($"  Database {database.Name} continues from {first.Lsn}, on timeline {first.Timeline}.");
    }

    private Task ResumeAsync(DisasterRecoveryContext context, CancellationToken cancellationToken) =>
        RebuildCompletion.ResumeAsync(context, order.ClusterId, order.Backups, cancellationToken);

    private Task ReportAsync(DisasterRecoveryContext context, CancellationToken cancellationToken)
    {
        foreach (var sentence in order.Remaining)
            context.Warn(sentence);
        return Task.CompletedTask;
    }
}
