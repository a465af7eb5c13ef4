using System.Collections.Immutable;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Settings;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Etcd;
using Holdfast.Store.Postgres;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Lets the cluster go on when the majority of its voters is gone for good: this voter's copy of the store begins anew as another
/// store, with this node as its only voter (leases rule 17; docs/design/recovery.md). Until the last step nothing of the old store is changed.
/// </summary>
internal sealed class QuorumRecovery(
    LocalNode local, LocalMember etcdMember, LeaseKeeper keeper, LeftBehind leftBehind, NodeProbe probe,
    RecoverySurvey survey, StoreCopy copy,
    AgentOptions options, ILeash leash, EventJournal journal, INodeClock clock, TimeProvider time)
{
    /// <summary>How long the store must have been silent: an election, or a member that starts, must not look like the end.</summary>
    private static readonly TimeSpan SilentFor = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <summary>Recovers; <paramref name="tell"/> is given each step that was done.</summary>
    /// <param name="backup">What the new store is filled from instead of this voter's copy.</param>
    /// <exception cref="HoldfastException">Codes <c>recover.*</c>: why it must not be done, or not here.</exception>
    public async Task<string> RecoverAsync(Func<string, Task> tell, CancellationToken cancellationToken, BackupSource? backup = null)
    {
        if (local is { Identity.Store: StoreKind.Postgres, Keys: { } trusted }) return await RecoverDatabaseAsync(new PostgresOptions { Address = PostgresAddress.Parse(trusted.LoadStoreAddress()) }, tell, cancellationToken);
        var etcd = RequireEtcd(backup);
        survey.Announce(RecoveryPhase.Asking);
        try
        {
            var peers = await RequireFirstAsync(backup?.View, RecoveryPhase.Asking, cancellationToken);
            survey.Announce(RecoveryPhase.Running);
            await RequireBestSourceAsync(backup, peers, cancellationToken);
            await tell($"the store did not respond for {SilentFor.TotalSeconds:0} s");
            await EndIncarnationAsync(cancellationToken);
            await tell("confirmed that no resources are running on this node");
            return await RebuildAsync(etcd, backup, peers, tell, cancellationToken);
        }
        catch
        {
            survey.Announce(RecoveryPhase.None);
            throw;
        }
    }

    /// <summary>Makes the checks of <see cref="RecoverAsync"/>, and says what it would do.</summary>
    public async Task<string[]> PlanAsync(BackupSource? backup, CancellationToken cancellationToken)
    {
        if (local.Identity.Store == StoreKind.Postgres)
        {
            await RequireLostAsync(cancellationToken);
            return [];
        }

        RequireEtcd(backup);
        var peers = await RequireFirstAsync(backup?.View, RecoveryPhase.Asking, cancellationToken);
        await RequireBestSourceAsync(backup, peers, cancellationToken);
        var old = backup?.Records ?? await copy.ReadAsync(cancellationToken);
        var roster = RosterOf(await RequireClusterAsync(old, cancellationToken), backup, peers);
        List<string> plan = [$"Would use {backup?.Origin ?? OwnCopy(old.Revision)}."];
        if (backup is not null && copy.Exists && local.Identity.StoreId == old.StoreId
            && await copy.AskMemberAsync(cancellationToken) is { } revision && revision > old.Revision)
            plan.Add($"This node's own copy is newer (revision {revision}). To use it, omit --from.");
        if (roster.Lost.Count > 0)
            plan.Add($"Voters that would be evicted: {string.Join(", ", roster.Lost.Select(node => node.Name))}.");
        return [.. plan, .. roster.Notes(backup is not null)];
    }

    private EtcdSupervisor RequireEtcd(BackupSource? backup)
    {
        if ((backup is null ? etcdMember.Supervisor : etcdMember.Launcher) is not { } etcd)
            throw new HoldfastException(
                ErrorKind.Conflict, "recover.no-member", $"Node {local.Name} has no copy of the store.",
                $"Run this on a voter: {string.Join(", ", local.Identity.Voters)}."
                + " If none is left, use 'holdfast cluster recover --from BACKUP' on a member.");
        if (etcdMember.Supervisor is null)
            EtcdPrerequisites.Require(local.Name.Value, EtcdPrerequisites.Find(local.Identity.Address));
        return etcd;
    }

    /// <returns>The nodes that answer.</returns>
    private async Task<List<PeerRecoveryState>> RequireFirstAsync(
        ClusterView? source, RecoveryPhase yieldsTo, CancellationToken cancellationToken)
    {
        var peers = await survey.AskAsync(source, cancellationToken);
        RecoveryRules.RequireFirst(survey.Describe(), peers, yieldsTo);
        return peers;
    }

    /// <summary>Refuses while the store works, or while a reachable node has something newer.</summary>
    private async Task RequireBestSourceAsync(
        BackupSource? backup, List<PeerRecoveryState> peers, CancellationToken cancellationToken)
    {
        await RequireLostAsync(cancellationToken, emptyIsLost: backup is not null);
        if (await survey.AskCopiesAsync(peers, cancellationToken) is [_, ..] copies)
        {
            var origin = backup?.Origin ?? OwnCopy(await copy.FindRevisionAsync(cancellationToken) ?? 0);
            RecoveryRules.RequireNewest(origin, copies);
        }

        if (backup is not null)
            RecoveryRules.RequireCurrentKey(backup.KeyHash, [.. survey.Describe().Revoked, .. backup.Revoked], peers);
    }

    private RecoveryOrigin OwnCopy(long revision) =>
        new("this node's copy of the store", local.Identity.Generation, local.Identity.StoreId, revision);

    private async Task<ClusterView> RequireClusterAsync(StoreView old, CancellationToken cancellationToken)
    {
        var view = ViewBuilder.From(old);
        if (view.Settings is null)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "recover.empty",
                "This node's copy of the store contains no cluster.",
                "Recover on another voter, or create a new cluster and restore a backup into it.");
        }

        // Only now are the second addresses known.
        if (local.Feed.Current is null) await SurvivorCheck.RequireNoneAsync(probe, view, cancellationToken);
        return view;
    }

    private RecoveryRoster RosterOf(ClusterView source, BackupSource? backup, List<PeerRecoveryState> peers) => new(
        source, local.Feed.Current?.View, survey.Describe(), peers,
        node => local.Identity.Voters.Contains(node.Address) // The records may be older.
            || backup?.Replacements.ContainsKey(node.Name.Value) == true);

    private async Task<string> RebuildAsync(
        EtcdSupervisor etcd, BackupSource? backup, List<PeerRecoveryState> peers, Func<string, Task> tell,
        CancellationToken cancellationToken)
    {
        var keys = local.Keys!;
        await etcdMember.Turn.WaitAsync(cancellationToken); // Not given back when it succeeds: nobody may start a member of the old store any more.
        var ran = await etcd.IsRunningAsync(CancellationToken.None);
        await etcd.StopAsync(CancellationToken.None);
        var shutSince = clock.Now;
        var scratch = Path.Combine(options.StateDirectory, "recovery");
        try
        {
            var old = backup?.Records ?? await StoreCopy.ReadStoppedAsync(etcd, scratch, time, cancellationToken);
            var origin = backup?.Origin ?? OwnCopy(old.Revision);
            await tell($"read {origin.Name}, {old.Records.Count} records as of revision {old.Revision}");
            var view = await RequireClusterAsync(old, cancellationToken);

            var roster = RosterOf(view, backup, peers);
            var generation = Generations.Fresh(
                Math.Max(view.Settings!.Generation, local.Identity.Generation), time.GetUtcNow());
            var renewal = backup?.Renew(time.GetUtcNow());
            var revoked = Revoke(old, keys, backup?.ClusterKey ?? keys.LoadClusterKey(),
                [.. roster.Serials, .. renewal?.FormerSerials ?? []]);
            var rebirth = new StoreRebirth(local.Name, generation)
            {
                Lost = [.. roster.Lost.Concat(roster.Removed).Select(node => node.Name)],
                Replaced = ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty
                    .Add(RegistryKeys.Revoked, RegistryJson.Encode(revoked, RegistryJson.Default.RevocationRecord))
                    .AddRange(renewal?.Records ?? [AsVoter(view.Nodes[local.Name].Value)]),
            };

            var identity = FreshEtcd.IdentityOf(local.Identity, generation);
            await new FreshEtcd(options, leash, journal, time).FillAsync(identity, keys, keeper.Profile, rebirth, old, cancellationToken,
                beforeFilling: async () =>
                {
                    await WaitOutLeasesAsync(old, shutSince, tell, cancellationToken);

                    // A node that had just recovered was restarting its agent when it was first asked.
                    await RequireFirstAsync(view, RecoveryPhase.Running, cancellationToken);
                });
            renewal?.Install(keys);
            keys.InstallRevocations(revoked.List);
            identity.Save(options.StateDirectory); // From here on this is the store.
            var (lost, notes) = (RecoveryRoster.Names(roster.Lost), roster.Notes(backup is not null).ToList());
            journal.Add("cluster.recovered", string.Join(' ',
                [$"The cluster was recovered from {origin}, in generation {generation}, without {lost}.", .. notes]));
            if (roster.Lost.Count > 0) notes.Insert(0, $"{lost} {(roster.Lost.Count == 1 ? "is" : "are")} evicted.");
            if (roster.Lost.Count + roster.Unknown.Count > 0)
                notes.Add($"Before a node joins again, move the contents of its {options.StateDirectory} aside.");
            return string.Join(' ',
            [
                $"The cluster was recovered with {local.Name} as its only voter, in generation {generation},",
                $"from {origin}.", .. notes,
                "Roles that need manual fencing confirmation wait for 'holdfast node confirm-down'.",
            ]);
        }
        catch
        {
            await etcd.StopAsideAsync();
            if (ran) await etcd.EnsureRunningAsync(CancellationToken.None); // As if nothing had been asked.
            etcdMember.Turn.Release();
            throw;
        }
        finally
        {
            if (Directory.Exists(scratch)) Directory.Delete(scratch, recursive: true);
        }
    }

    /// <summary>A shared database that was promoted or restored begins anew as it is now: nobody is lost, but what it acknowledged may be.</summary>
    private async Task<string> RecoverDatabaseAsync(PostgresOptions database, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        await RequireLostAsync(cancellationToken);
        await tell($"the store was unavailable for {SilentFor.TotalSeconds:0} s");
        await EndIncarnationAsync(cancellationToken);
        await tell("confirmed that no resources are running on this node");

        var shutSince = clock.Now;
        var old = await PostgresDatabase.ReadRefusedAsync(database, cancellationToken);
        if (ViewBuilder.From(old).Settings is not { } settings)
            throw new HoldfastException(ErrorKind.Unavailable, "recover.empty", $"The database {database.Address} contains no cluster.", "Restore the database from a database backup, or create a new cluster and restore a configuration backup into it.");
        if (local.Feed.Current is null) await SurvivorCheck.RequireNoneAsync(probe, ViewBuilder.From(old), cancellationToken);
        var generation = Generations.Fresh(Math.Max(settings.Generation, local.Identity.Generation), time.GetUtcNow());
        if (local.Identity.Client && ViewBuilder.From(old).Leases.Values.Any(lease => lease.Value.Promisers is not null))
            throw new HoldfastException(ErrorKind.Conflict, "recover.no-member", $"Node {local.Name} is a client and cannot end failsafe mode on the members.", "Run this command on a member.");
        await WaitOutLeasesAsync(old, shutSince, tell, cancellationToken);

        await PostgresDatabase.AdoptAsync(database, old, new StoreRebirth(local.Name, generation).Records(old), cancellationToken);
        journal.Add("cluster.recovered", $"The cluster was recovered from the current contents of database {database.Address}, in generation {generation}.");
        return $"The cluster was recovered from the current database contents, in generation {generation}. Roles that need manual fencing confirmation wait for 'holdfast node confirm-down'.";
    }

    private async Task WaitOutLeasesAsync(StoreView old, ClockReading shutSince, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var shutFor = StoreRebirth.ShutFor(old, keeper.Profile);
        while (shutFor - clock.Now.ObservedSince(shutSince) is { Ticks: > 0 } left) await Task.Delay(left + Poll, time, cancellationToken);
        await tell($"waited {shutFor.TotalMilliseconds:0} ms for all leases to expire");
    }

    /// <param name="emptyIsLost">A sole voter that has lost its copy starts an empty store, which responds.</param>
    private async Task RequireLostAsync(CancellationToken cancellationToken, bool emptyIsLost = false)
    {
        if (CertificateExpiry.FindStoreProblem(local) is { } expiry) throw expiry; // No store would accept this node.
        var since = time.GetTimestamp();
        do
        {
            try
            {
                var settings = await local.Registry.Store.ReadAsync(RegistryKeys.Settings, cancellationToken);
                if (emptyIsLost && settings.Records.IsEmpty) break;
                throw new HoldfastException(ErrorKind.Conflict, "recover.not-needed", "The cluster store is available, so no recovery is needed.", "To remove a failed node, use 'holdfast node evict'.");
            }
            catch (StoreUnavailableException)
            {
                await Task.Delay(Poll, time, cancellationToken);
            }
        }
        while (time.GetElapsedTime(since) < SilentFor);

        // A node that is cut off from the store must not take the others for lost when only etcd's ports are in the way.
        var (answers, replacedAt) = await leftBehind.AskAsync(TimeSpan.FromSeconds(3), cancellationToken);
        if (answers.FirstOrDefault(answer => answer.Standing.Quorate).Address is { } quorate)
            throw new HoldfastException(ErrorKind.Conflict, "recover.cut-off", $"The voter at {quorate} still has quorum; this node is partitioned from it.", $"Restore connectivity to {quorate}, ports {EtcdAddress.ClientPort} and {EtcdAddress.PeerPort}.");
        if (leftBehind.Explain(replacedAt) is { } without)
            throw new HoldfastException(ErrorKind.Conflict, "recover.locked-out", without, "If that cluster no longer exists, shut down the node at that address and try again.");
        await SurvivorCheck.RequireNoneAsync(probe, local.Feed.Current?.View, cancellationToken);
    }

    private async Task EndIncarnationAsync(CancellationToken cancellationToken)
    {
        keeper.StopPromising(); // The other nodes' leases must run out while the store is shut (leases rule 17).
        var held = await leash.GetStateAsync(cancellationToken);
        if (held.Incarnation != 0 && !held.Expired) await leash.ExpireAsync(held.Incarnation, "the cluster is being recovered", cancellationToken);
        using var limit = new CancellationTokenSource(StartLimit, time);
        while (await leash.GetStateAsync(cancellationToken) is { Incarnation: not 0, Clean: false })
        {
            if (limit.IsCancellationRequested) throw new HoldfastException(ErrorKind.Conflict, "recover.not-clean", "A resource on this node could not be stopped.", "See 'holdfast events'; restart the machine and try again.");
            await Task.Delay(Poll, time, cancellationToken);
        }
    }

    private RevocationRecord Revoke(StoreView old, NodeKeys keys, byte[] clusterKey, IReadOnlyList<string> serials)
    {
        var before = old.Records.TryGetValue(RegistryKeys.Revoked, out var record) ? RegistryJson.Decode(record.Value, RegistryJson.Default.RevocationRecord) : null;
        var authority = keys.OpenAuthority(clusterKey, RegistryJson.Decode(old.Records[RegistryKeys.AuthorityKey].Value, RegistryJson.Default.SealedSecret));
        return authority.Revoke(before, serials.Except(before?.Serials ?? []), time.GetUtcNow());
    }

    // The copy may be from the moment in which this node gained or lost its vote.
    private static KeyValuePair<string, ReadOnlyMemory<byte>> AsVoter(NodeRecord node) => new(
        RegistryKeys.Node(node.Name),
        RegistryJson.Encode(node with { Voter = true, VoteOffer = null }, RegistryJson.Default.NodeRecord));
}
