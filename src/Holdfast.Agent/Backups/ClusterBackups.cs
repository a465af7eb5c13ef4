using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Logins;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Resources;
using Holdfast.Agent.Resources.Management;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Backups;

/// <summary>Backs up and restores the cluster's configuration.</summary>
internal sealed class ClusterBackups(
    LocalNode local, ClusterOperations operations, Declaring declaring, EventJournal journal, TimeProvider time)
{
    /// <summary>Takes a backup now; the file's bytes.</summary>
    public async Task<byte[]> TakeAsync(CancellationToken cancellationToken) =>
        BackupFile.Write(ClusterBackup.Of(await local.RetryingRegistry.Store.ReadAsync("", cancellationToken), local.Name.Value, time.GetUtcNow()));

    /// <summary>
    /// Makes the configuration that of a backup: in place when it is of this cluster, or as the first configuration of another one.
    /// Everything is checked before anything changes; what is then written is compared with what was judged.
    /// </summary>
    /// <exception cref="HoldfastException">Codes <c>backup.*</c>, <c>restore.not-empty</c>, <c>restore.sealed</c>, <c>restore.sheet-unsaved</c>, <c>restore.interrupted</c>, <c>format.not-yet</c>, <c>store.unavailable</c>.</exception>
    public async Task<RestoreResponse> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken)
    {
        var backup = BackupFile.Read(request.Backup);
        var present = await local.RetryingRegistry.Store.ReadAsync("", cancellationToken);
        if (!present.Records.TryGetValue(RegistryKeys.Settings, out var settingsRecord))
            throw new StoreUnavailableException("The cluster store is not initialized yet.");
        var settings = RegistryJson.Decode(settingsRecord.Value, RegistryJson.Default.ClusterSettings);
        if (backup.Cluster.Format > settings.Format)
            throw new HoldfastException(ErrorKind.Conflict, "format.not-yet", $"The backup uses record format {backup.Cluster.Format}, but the cluster uses format {settings.Format}. Nothing was changed.", "Upgrade all nodes, run 'holdfast cluster upgrade --finish', then restore again.");
        var another = backup.Cluster.Id != settings.Id;
        var problems = another ? await CheckNodesAsync(backup, request.DryRun, cancellationToken) : null;
        if (problems is not null) (backup, problems) = RestoreTarget.SkipUnusableManagement(backup, problems);
        var guards = new RestoreGuards(backup.ToView(), present, another);
        backup = backup with { Records = guards.StopRoles(backup.Records) };
        if (another) RestoreTarget.RequireEmpty(backup, present);
        else RestoreTarget.RequireSameDatabases(backup.ToView(), operations.Situation().View);
        if (!another) RestoreTarget.RequireSafeStorage(backup.ToView(), operations.Situation().View);
        var wanted = another || !backup.IsSealedLike(present) ? Resealed(backup, request, present) : backup.Records;
        if (present.Records.TryGetValue(UnsavedSheets.Key, out var vaults)) UnsavedSheets.RequireKept(vaults.Value, wanted.GetValueOrDefault(UnsavedSheets.Key));
        var steps = RestorePlan.Steps(wanted, present, another);
        if (another) steps = steps.InsertRange(0, RestoredDisks.Steps(backup.ToView(), operations.Situation().View));
        var response = new RestoreResponse(backup.Cluster.Name, backup.TakenAt, backup.TakenBy, another, [.. steps.Select(step => new RestoreChange(step.Key, step.Action.ToString().ToLowerInvariant()))]);
        response = response with
        {
            StoppedRoles = [.. guards.StoppedRoles.Select(role => role.Name.Value)],
            PausedJobs = [.. guards.PausedJobs.Select(job => job.Name.Value)],
            Problems = problems,
            OpenServers = [.. ServerAccess.DescribeOpen(backup.ToView().Roles.Values.Select(role => role.Value))],
        };
        if (request.DryRun) return response;

        if (another && !steps.IsEmpty) await OutgrowAsync(settings, settingsRecord.Revision, backup.Cluster, cancellationToken);
        var guarded = guards.AddTo(steps, time.GetUtcNow()).ToList();
        var written = 0;
        foreach (var transaction in RestorePlan.Transactions(guarded, present))
        {
            var outcome = await local.RetryingRegistry.Store.CommitAsync(transaction, cancellationToken);
            if (outcome is not CommitOutcome.Committed) throw Interrupted(written, guarded.Count);
            written += transaction.Writes.Length;
        }

        await local.Feed.RefreshAsync(cancellationToken);
        await RestartManagementAsync(cancellationToken);
        journal.Add("backup.restored", $"The {backup.TakenAt:u} backup of cluster {backup.Cluster.Name} was restored: {steps.Length} record{(steps.Length == 1 ? "" : "s")} changed.");
        return response;
    }

    /// <summary>The management service reads its documents once, at its start. It is restarted also when none of them differed: a restore that was interrupted may have written them.</summary>
    private async Task RestartManagementAsync(CancellationToken cancellationToken)
    {
        if (!operations.Situation().View.Roles.ContainsKey(ManagementRole.Name)) return;
        await operations.UpdateRoleAsync(ManagementRole.Name, role => role with { Resources = [.. role.Resources.Select(resource => resource.Type == ManagementType.TypeName ? resource with { RestartRequests = resource.RestartRequests + 1 } : resource)] }, cancellationToken);
    }

    private async Task<List<RestoreProblem>> CheckNodesAsync(
        ClusterBackup backup, bool allRoles, CancellationToken cancellationToken)
    {
        var roles = backup.ToView().Roles.Values.Select(role => role.Value)
            .Where(role => allRoles ? !role.IsJobOnly() : role.Name == ManagementRole.Name);
        var problems = await declaring.CheckOnNodesAsync(operations.Situation().View, [.. roles], cancellationToken);
        return
        [
            .. from problem in problems
            let path = problem.Path.Split('.', 5)
            where path is ["roles", _, "resources", _, _]
            select new RestoreProblem(path[1], path[3], path[4], problem.Message),
        ];
    }

    /// <summary>The records of a backup with its secrets sealed with the present key, since they are sealed with another; or with those that are here, which then stay.</summary>
    private ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> Resealed(ClusterBackup backup, RestoreRequest request, StoreView present)
    {
        var secrets = backup.Records.Where(record => IsSecret(record.Key)).ToList();
        if (secrets.Count == 0 || request.WithoutSecrets)
            return backup.Records.RemoveRange(secrets.Select(secret => secret.Key)).AddRange(present.Records.Values.Where(record => IsSecret(record.Key)).Select(record => KeyValuePair.Create(record.Key, record.Value)));
        if (request.ClusterKey is not { } old)
            throw new HoldfastException(ErrorKind.Invalid, "restore.sealed", $"{secrets.Count} secrets in the backup are encrypted with a key of cluster {backup.Cluster.Name} that differs from the current cluster key.", "Pass that key with --cluster-key (trust/cluster.key from any node at the time of the backup), or skip the secrets with --without-secrets.");
        return backup.Records.SetItems(secrets.Select(secret => KeyValuePair.Create(secret.Key, Resealed(secret.Key, secret.Value, old))));
    }

    private static bool IsSecret(string key) => key.StartsWith(RegistryKeys.Secrets, StringComparison.Ordinal) && RestorePlan.Covers(key, intoAnother: true);

    private ReadOnlyMemory<byte> Resealed(string key, ReadOnlyMemory<byte> value, byte[] old)
    {
        var name = key[RegistryKeys.Secrets.Length..];
        try
        {
            var plain = NodeKeys.Open(old, RegistryJson.Decode(value, RegistryJson.Default.SealedSecret), name);
            return NodeKeys.SealedRecord(local.SealingKey, plain, name);
        }
        catch (Exception exception) when (exception is CryptographicException or JsonException or ArgumentException)
        {
            throw new HoldfastException(ErrorKind.Invalid, "restore.wrong-key", $"The key cannot decrypt the secret {name} in the backup.", "Use trust/cluster.key from a node of the original cluster.", exception);
        }
    }

    /// <summary>What the other cluster's roles wrote carries its epochs; those of this one must be greater from now on. Its snapshots become this one's.</summary>
    private async Task OutgrowAsync(ClusterSettings settings, long revision, ClusterSettings former, CancellationToken cancellationToken)
    {
        var next = settings.Succeeding(former, time.GetUtcNow()) with { Generation = Generations.Fresh(Math.Max(settings.Generation, former.Generation), time.GetUtcNow()) };
        if (await local.RetryingRegistry.PutAsync(RegistryKeys.Settings, next, RegistryJson.Default.ClusterSettings, revision, cancellationToken) is not CommitOutcome.Committed) throw Interrupted(0, 0);
    }

    private static HoldfastException Interrupted(int written, int all) => new(
        ErrorKind.Conflict, "restore.interrupted",
        written == 0 ? "The restore stopped at its first write: the configuration was changed concurrently, or the cluster store did not respond." : $"The restore stopped after {written} of {all} records: the configuration was changed concurrently, or the cluster store did not respond.",
        "Run the same command again to resume.");
}
