using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Trust;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Upgrades;

/// <summary>
/// Replaces the cluster's certificate authority while everything runs, step by step (<see cref="AuthorityChange"/>). Where it stands is in the store, so it may be interrupted and asked for again, on any node.
/// </summary>
internal sealed class AuthorityReplacement(LocalNode local, LocalMember etcdMember, ClusterOperations operations, PeerClient? peerClient, ClusterKeyKeeper clusterKeys, MemberTrust memberTrust, Fleet fleet, EventJournal journal, TimeProvider time)
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);

    /// <summary>How long nodes that are up may take for their part, and the store for an answer.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>Which authorities there are, and who has still to follow.</summary>
    /// <exception cref="HoldfastException">Code <c>cluster.single-node</c>.</exception>
    public AuthorityStatus Status()
    {
        var (keys, view) = (RequireKeys(), fleet.View);
        var record = view.Authority?.Value ?? new AuthorityRecord { Present = new(ClusterAuthority.FingerprintOf(keys.Authority()), keys.Authority().ExportCertificatePem()) };
        return new(InfoOf(record.Present), record.Next is { } next ? InfoOf(next) : null, record.Former is { } former ? InfoOf(former) : null, [.. AuthorityChange.Behind(view).Select(node => node.Value)]);
    }

    /// <summary>Goes on with a replacement that was begun, or begins one; and ends when the old authority is trusted no more.</summary>
    /// <param name="tell">Is given each step that was done.</param>
    /// <param name="cancellationToken">Ends it between two steps.</param>
    /// <exception cref="HoldfastException">Codes <c>authority.*</c>, <c>cluster.single-node</c>, <c>node.unreachable</c>, <c>store.unavailable</c>.</exception>
    public async Task<string> RunAsync(Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var keys = RequireKeys();
        if (CertificateExpiry.FindStoreProblem(local) is { } expiry) throw expiry;
        // After an extension the members trust different certificates of one CA, which is no unfinished replacement.
        var isDue = fleet.View.Authority?.Value is { Next: null, Former: null }
            && keys.Authority().NotAfter - time.GetUtcNow() < ClusterAuthority.ReplacementPeriod;
        var isResumed = !isDue && AuthorityChange.IsUnderWay(fleet.View);
        await tell(isResumed ? "resuming the unfinished replacement" : await BeginAsync(keys, cancellationToken));
        var since = time.GetTimestamp();
        while (true)
        {
            try
            {
                if (await StepAsync(tell, time.GetElapsedTime(since), cancellationToken) is not { } isStep) break;
                if (isStep) since = time.GetTimestamp();
            }
            catch (HoldfastException trouble) when (trouble.Kind == ErrorKind.Unavailable && time.GetElapsedTime(since) < Limit)
            {
                // An election, or a node that goes at this moment. Also when it is unknown whether a commit came through: what is so then is judged anew, and the next commit compares it.
                await Task.Delay(Look, time, cancellationToken);
            }
        }

        journal.Add("cluster.authority-replaced", "The cluster's certificate authority was replaced; certificates issued by the old one are now rejected.");
        return $"The cluster has a new certificate authority, valid until {keys.Authority().NotAfter.ToUniversalTime():yyyy-MM-dd}. Certificates and join tokens issued by the old one are now rejected.{Late(AuthorityChange.Behind(fleet.View))}";
    }

    /// <summary>Does what comes next. Returns whether something was done; null when nothing is left to do.</summary>
    private async Task<bool?> StepAsync(Func<string, Task> tell, TimeSpan waited, CancellationToken cancellationToken)
    {
        var view = fleet.View;
        switch (AuthorityChange.Next(view, await etcdMember.LeaderAsync(cancellationToken) is { } leader ? new NodeName(leader) : null))
        {
            case AuthorityStep.Member member:
                if (!await TryRestartMemberAsync(member.Node, view.Authority!.Value, cancellationToken)) return false;
                await tell($"{member.Node}: its etcd member trusts {(view.Authority.Value.Value.Trusted().Count() == 1 ? "only the new authority" : "both")}");
                return true;
            case AuthorityStep.Advance advance:
                if (!await TryAdvanceAsync(view, advance.Record, cancellationToken)) return false;
                await tell(advance.Record.Former is null ? "every node has a new certificate; the old authority is no longer trusted" : "every node trusts both authorities; the new one now issues certificates");
                return true;
            case AuthorityStep.Wait wait:
                RequireProgress(wait, view.Authority!.Value.Value, waited);
                await Task.Delay(Look, time, cancellationToken);
                return false;
            default:
                return null;
        }
    }

    /// <summary>Makes the new authority, which signs nothing yet.</summary>
    private async Task<string> BeginAsync(NodeKeys keys, CancellationToken cancellationToken)
    {
        var view = fleet.View;
        foreach (var voter in fleet.Nodes.Where(node => node.Voter)) AuthorityChange.RequireSpare(view, voter.Name); // Before there is anything to be finished.
        foreach (var voter in fleet.Nodes.Where(node => node.Voter))
            await etcdMember.RequireSpareVoteAsync(view, voter.Name, cancellationToken);
        var (clusterKey, keyRevision) = await clusterKeys.CurrentAsync(cancellationToken);
        var present = await FindKeyAsync(RegistryKeys.AuthorityKey, cancellationToken);
        var next = ClusterAuthority.Create(local.Identity.ClusterName, time.GetUtcNow());
        var record = (view.Authority?.Value ?? new AuthorityRecord { Present = keys.OpenAuthority(clusterKey, present.Value).Described }) with { Next = next.Described, Restarting = null };
        var isBegun = await TryCommitAsync(
            [new(RegistryKeys.Authority, view.Authority?.Revision ?? 0), new(RegistryKeys.ClusterKey, keyRevision), new(RegistryKeys.AuthorityKey, present.Revision)],
            [
                new(RegistryKeys.Authority, RegistryJson.Encode(record, RegistryJson.Default.AuthorityRecord)),
                new(RegistryKeys.NextAuthorityKey, NodeKeys.SealedRecord(clusterKey, next.ExportKey(), RegistryKeys.NextAuthorityName)),
                // Written as it is: whoever rotates the cluster key at this moment compares the secrets that it knows, and would leave the new one sealed with the old key.
                new(RegistryKeys.AuthorityKey, RegistryJson.Encode(present.Value, RegistryJson.Default.SealedSecret)),
            ],
            cancellationToken);
        return isBegun ? "created the new certificate authority (not yet active)" : throw new HoldfastException(ErrorKind.Conflict, "store.conflict", "The certificate authority settings were modified concurrently. This command changed nothing.", "Try again.");
    }

    /// <summary>Commits the next record, if everything that it was judged by still is so. What nodes said of themselves only goes forward, but for one that is admitted at this moment, which advances the planner's key.</summary>
    private async Task<bool> TryAdvanceAsync(ClusterView view, AuthorityRecord record, CancellationToken cancellationToken)
    {
        List<StoreCondition> judged = [new(RegistryKeys.Authority, view.Authority!.Value.Revision), new(RegistryKeys.Planner, view.PlannerRevision)];
        List<StoreWrite> writes = [new(RegistryKeys.Authority, RegistryJson.Encode(record, RegistryJson.Default.AuthorityRecord))];
        if (view.Authority.Value.Value.Next is not null)
        {
            var (clusterKey, keyRevision) = await clusterKeys.CurrentAsync(cancellationToken);
            var next = await FindKeyAsync(RegistryKeys.NextAuthorityKey, cancellationToken);
            var key = NodeKeys.Open(clusterKey, next.Value, RegistryKeys.NextAuthorityName);
            judged.AddRange([new(RegistryKeys.ClusterKey, keyRevision), new(RegistryKeys.NextAuthorityKey, next.Revision)]);
            writes.AddRange([new(RegistryKeys.AuthorityKey, NodeKeys.SealedRecord(clusterKey, key, RegistryKeys.AuthorityName)), new(RegistryKeys.NextAuthorityKey, null)]);
        }

        return await TryCommitAsync([.. judged], [.. writes], cancellationToken);
    }

    private async Task<bool> TryCommitAsync(StoreCondition[] judged, StoreWrite[] writes, CancellationToken cancellationToken)
    {
        var outcome = await local.RetryingRegistry.Store.CommitAsync(new([.. judged], [.. writes]), cancellationToken);
        if (outcome is CommitOutcome.Unknown unknown) throw new StoreUnavailableException($"The change may or may not have been saved: {unknown.Reason}");
        await local.Feed.RefreshAsync(cancellationToken);
        return outcome is CommitOutcome.Committed;
    }

    private async Task<Versioned<SealedSecret>> FindKeyAsync(string key, CancellationToken cancellationToken) => await local.RetryingRegistry.FindAsync(key, RegistryJson.Default.SealedSecret, cancellationToken)
        ?? throw new HoldfastException(ErrorKind.Unavailable, "trust.no-authority", "The certificate authority's key is missing from the cluster store.", "Restore the store from a backup.");

    /// <summary>Restarts a member of etcd, unless somebody else begins with another one at the same moment.</summary>
    private async Task<bool> TryRestartMemberAsync(NodeName node, Versioned<AuthorityRecord> authority, CancellationToken cancellationToken)
    {
        await etcdMember.RequireSpareVoteAsync(fleet.View, node, cancellationToken);
        var record = authority.Value with { Restarting = node };
        if (authority.Value.Restarting != node && !await TryCommitAsync([new(RegistryKeys.Authority, authority.Revision)], [new(RegistryKeys.Authority, RegistryJson.Encode(record, RegistryJson.Default.AuthorityRecord))], cancellationToken)) return false;
        if (node == local.Name) await memberTrust.RenewAsync(cancellationToken);
        else if (peerClient is { } peers) await peers.UseStoreTrustAsync(operations.FindNode(node).Value, cancellationToken);
        else throw Fleet.Unreachable(node);
        await fleet.UntilAsync(() => Task.FromResult(fleet.View.Trusts.TryGetValue(node, out var said) && said.Value.Member == record.Trust()), Limit, () => NotFollowed([node]), cancellationToken);
        return true;
    }

    /// <summary>Gives up when only nodes that are down are waited for; those that are up do their part first, so that as little as possible is left to be done.</summary>
    private void RequireProgress(AuthorityStep.Wait wait, AuthorityRecord record, TimeSpan waited)
    {
        var up = wait.Nodes.Where(node => fleet.IsUp(node, patience: true)).ToList();
        if (up.Count > 0)
        {
            if (waited > Limit) throw NotFollowed(up);
            return;
        }

        var down = wait.Nodes;
        var (names, isOne) = (string.Join(", ", down), down.Length == 1);
        var open = record switch
        {
            { Next: not null } => $"{(isOne ? "does" : "do")} not trust the new authority yet",
            { Former: not null } => $"{(isOne ? "has" : "have")} no certificate from the new authority yet",
            _ => "would still trust the old authority",
        };
        throw new HoldfastException(ErrorKind.Conflict, "authority.node-down", $"{names} {(isOne ? "is" : "are")} down and {open}.",
            $"Bring {names} back online, or evict permanently failed nodes ('holdfast node evict'), then run the command again. The cluster keeps running in the meantime.");
    }

    private static HoldfastException NotFollowed(IEnumerable<NodeName> nodes) => new(
        ErrorKind.Unavailable, "authority.not-followed", $"{string.Join(", ", nodes)} did not complete the current step within {Limit.TotalSeconds:0} s. Their certificates remain valid.",
        "Check 'holdfast events' and that they run this version of Holdfast, then run the command again.");

    private static string Late(IReadOnlyCollection<NodeName> away) => away.Count == 0 ? "" : $" {string.Join(", ", away)} will be updated when back online.";

    private static AuthorityInfo InfoOf(Authority authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority.Certificate);
        return new(authority.Fingerprint, certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
    }

    private NodeKeys RequireKeys() => local.Keys ?? throw new HoldfastException(ErrorKind.Conflict, "cluster.single-node", "A single-node cluster with an embedded store has no certificate authority.", "No action is needed.");
}
