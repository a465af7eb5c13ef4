using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Voting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.Store;
using Holdfast.Store.Etcd;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>The cluster's side of joining and leaving: tokens, certificates, members of etcd.</summary>
internal sealed class Admission(
    LocalNode local, LocalMember etcdMember, ClusterOperations operations, ClusterKeyKeeper clusterKeys,
    NodeRemoval removal, EventJournal journal, TimeProvider time)
{
    /// <summary>Makes a token that one node can join with, once.</summary>
    public async Task<TokenResponse> IssueTokenAsync(TimeSpan lifetime, CancellationToken cancellationToken)
    {
        if (lifetime < TimeSpan.FromMinutes(1) || lifetime > TimeSpan.FromDays(7))
            throw new HoldfastException(ErrorKind.Invalid, "token.lifetime", $"A token lifetime of {lifetime} is out of range.", "Use from one minute to seven days.");
        var keys = RequireKeys();
        var token = JoinToken.Create(ClusterAuthority.FingerprintOf(keys.Authority()), local.Identity.Address, local.Identity.ApiPort);
        var expires = time.GetUtcNow() + lifetime;
        await RequireCommittedAsync(local.RetryingRegistry.PutAsync(RegistryKeys.Tokens + token.Id, token.ToRecord(expires), RegistryJson.Default.TokenRecord, 0, cancellationToken));
        return new TokenResponse(token.ToString(), expires);
    }

    /// <summary>
    /// Admits a node: its token is used up and its record written as one, then its etcd member is announced. What breaks off after
    /// that is repeated by the same machine with the same token (<see cref="TokenUse"/>).
    /// </summary>
    /// <exception cref="HoldfastException">Codes <c>token.*</c>, <c>node.exists</c>, <c>node.end-unknown</c>, <c>name.invalid</c>, <c>join.request-invalid</c>, <c>node.outdated</c>.</exception>
    public async Task<PeerJoinResponse> AdmitAsync(PeerJoinRequest request, CancellationToken cancellationToken)
    {
        var node = new NodeName(request.Node);
        var keys = RequireKeys();
        var etcdVersion = request.EtcdVersion is null ? null : await EtcdVersionAsync(cancellationToken);
        var (clusterKey, keyRevision) = await clusterKeys.CurrentAsync(cancellationToken);
        await local.Feed.RefreshAsync(cancellationToken); // Two nodes that join through different members must not get the same place.
        var view = operations.Situation().View;
        if (view.Settings is { } settings && request.Format < settings.Format)
            throw new HoldfastException(ErrorKind.Conflict, "node.outdated", $"Node {node} supports record formats up to {request.Format}, but this cluster uses format {settings.Format}.", $"Install {InstalledBuild.Own} or later on it, then join it.");
        var tokenKey = RegistryKeys.Tokens + request.TokenId;
        var token = await local.RetryingRegistry.FindAsync(tokenKey, RegistryJson.Default.TokenRecord, cancellationToken);
        var known = view.Nodes.GetValueOrDefault(node);
        var key = ClusterAuthority.KeyOf(request.CertificateRequest);
        var retired = view.Authority?.Value.Replaced ?? [];
        var used = TokenUse.By(node, token?.Value, request.TokenSecret, key, known.Value, retired, time.GetUtcNow());
        var others = view.Nodes.Values.Select(other => other.Value).Where(other => other.Name != node && other.Intent != NodeIntent.Evicted).ToList();
        if (others.FirstOrDefault(other => other.Address == request.Address) is { } same)
            throw new HoldfastException(ErrorKind.Conflict, "node.address-taken", $"Node {same.Name} already has the address {request.Address}.", "Give the address of the joining machine itself.");

        if (known.Value is { Intent: NodeIntent.Evicted } && PowerFencing.WaitingToHearOf(view, node) is { } waiting)
            throw new HoldfastException(ErrorKind.Conflict, "node.end-unknown", $"The previous node {node} has not been fenced, and role {waiting} is waiting for manual fencing confirmation.", $"Make sure that it is powered off, then: holdfast node confirm-down {node}. Or join this machine under another name.");

        var authority = await LoadAuthorityAsync(keys, clusterKey, cancellationToken);
        var publicKey = Convert.ToBase64String(key);
        using var certificate = authority.Sign(request.CertificateRequest, node, request.Address, time.GetUtcNow());
        var voters = others.Where(other => other.Voter).ToList();
        var shared = local.Identity.Store == StoreKind.Postgres;
        if (shared && request.Witness)
            throw new HoldfastException(ErrorKind.Conflict, "node.no-votes", "This cluster uses a database as its store, so it has no voters and needs no witness.", "Omit --witness to join as a member.");
        if (request is { Witness: true, Client: true })
            throw new HoldfastException(ErrorKind.Invalid, "join.request-invalid", $"Node {node} cannot be both a witness and a client.", "Join it with --witness or with --client.");
        // etcd allows one learner. During another change the node joins without a vote, and may be chosen later.
        var votes = !shared && !request.Client && others.All(other => other.VoteOffer is null)
            && (request.Witness || voters.Count < VoterRoster.Minimum);
        if (votes) EtcdPrerequisites.Require(node.Value, request.EtcdObstacle); // Before the token is used up.
        var mismatch = EtcdVersions.FindProblem(node.Value, EtcdVersions.Parse(request.EtcdVersion), etcdVersion);
        if (votes && mismatch is not null) throw mismatch;
        var record = new NodeRecord
        {
            Name = node, Kind = request.Witness ? NodeKind.Witness : request.Client ? NodeKind.Client : NodeKind.Member, Voter = votes, Address = request.Address, ApiPort = request.ApiPort,
            Intent = NodeIntent.Active, CertificateFingerprint = certificate.GetCertHashString(HashAlgorithmName.SHA256), CertificateSerial = certificate.SerialNumber, PublicKey = publicKey,
            Settings = known.Value is { Intent: not NodeIntent.Evicted } interrupted ? interrupted.Settings : null, // A machine that joins under the name of one that was evicted is another one.
        };
        // A repeated join is given a new certificate; the one before may have reached the machine all the same.
        var (revoked, unchanged, revoking) = await RevokeAsync(known.Value is { Intent: not NodeIntent.Evicted } before ? before.Serials() : [], authority, cancellationToken);
        await RequireCommittedAsync(local.RetryingRegistry.Store.CommitAsync(
            new(
                [new(tokenKey, token!.Value.Revision), new(RegistryKeys.Node(node), known.Revision), new(RegistryKeys.ClusterKey, keyRevision), new(RegistryKeys.Settings, view.SettingsRevision), new(RegistryKeys.Authority, view.Authority?.Revision ?? 0), .. unchanged], // A key that is rotated at this moment would be kept from it, a format raised at this moment might be none that it reads, and an authority that steps back at this moment would have signed for it.
                [new(tokenKey, RegistryJson.Encode(used, RegistryJson.Default.TokenRecord)), new(RegistryKeys.Node(node), RegistryJson.Encode(record, RegistryJson.Default.NodeRecord)), new(RegistryKeys.Trust(node), null), PlannerMark.Write(local.Name), .. revoking]), // So that who raises the format, or has an authority step back, at this moment judges this node too; and not by what another machine of its name said.
            cancellationToken));
        await local.Feed.RefreshAsync(cancellationToken);
        var initialCluster = votes ? await AnnounceMemberAsync(node, request.Address, cancellationToken) : null;
        return new PeerJoinResponse(
            local.Identity.ClusterId, local.Identity.ClusterName, view.Settings!.Profile, view.Authority is { } trusted ? NodeKeys.PemOf(trusted.Value) : authority.Certificate.ExportCertificatePem(), certificate.ExportCertificatePem(), clusterKey,
            votes, initialCluster, [.. voters.Select(voter => voter.Address).Append(votes ? request.Address : null).OfType<string>()], revoked?.List, shared ? keys.LoadStoreAddress() : null,
            view.Settings.Generation);
    }

    /// <summary>The version that etcd runs at; null without etcd, or when no member answers.</summary>
    public async Task<Version?> EtcdVersionAsync(CancellationToken cancellationToken) =>
        (await etcdMember.Voters.AskAsync(cancellationToken))?.OldestVersion;

    /// <summary>Replaces a node's member of etcd by one that knows nothing yet and learns before it votes.</summary>
    /// <exception cref="HoldfastException">Code <c>etcd.no-member</c>; or the store has no quorum without it.</exception>
    public async Task<PeerRejoinResponse> RejoinAsync(NodeName node, CancellationToken cancellationToken)
    {
        await local.Feed.RefreshAsync(cancellationToken);
        var view = operations.Situation().View;
        var record = operations.FindNode(node).Value;
        if (!record.Voter || record.Intent == NodeIntent.Evicted) throw new HoldfastException(ErrorKind.Conflict, "etcd.no-member", $"Node {node} is not a voter.", "Evict the node and join it again.");
        var voters = view.Nodes.Values.Select(other => other.Value).Where(other => other is { Voter: true, Intent: not NodeIntent.Evicted });
        return new(await AnnounceMemberAsync(node, record.Address, cancellationToken), [.. voters.Select(voter => voter.Address)]);
    }

    /// <summary>Lets a node's etcd member vote, as soon as it has caught up.</summary>
    public async Task PromoteAsync(NodeName node, CancellationToken cancellationToken)
    {
        using var etcd = new EtcdCluster(local.EtcdOptions!);
        var address = operations.FindNode(node).Value.Address;
        var member = await FindMemberAsync(etcd, address, cancellationToken);
        if (member is null) throw new HoldfastException(ErrorKind.NotFound, "etcd.no-member", $"Node {node} has no etcd member.", "Evict the node and join it again.");
        if (!member.IsLearner) return;
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30), time);
        while (true)
        {
            try
            {
                await etcd.PromoteAsync(member.Id, cancellationToken);
                return;
            }
            catch (HoldfastException) when (!limit.IsCancellationRequested)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), time, cancellationToken); // It has not caught up yet.
            }
        }
    }

    /// <summary>Sees to it that this node's own member votes, also when the join was broken off before it did.</summary>
    public async Task VoteAsync(CancellationToken cancellationToken)
    {
        // A member that does not vote answers nothing itself.
        var others = local.Identity.Voters.Where(address => address != local.Identity.Address).ToList();
        var isRecorded = local.Identity.Voters.Contains(local.Identity.Address); // Otherwise LocalVote promotes it.
        if (etcdMember.Supervisor is null || others.Count == 0 || !isRecorded) return;
        using var etcd = new EtcdCluster(LocalNode.OptionsFor(local.Identity with { Voter = false }, RequireKeys(), others));
        while (true)
        {
            try
            {
                if (await FindMemberAsync(etcd, local.Identity.Address, cancellationToken) is not { IsLearner: true } learner) return;
                await etcd.PromoteAsync(learner.Id, cancellationToken);
                journal.Add("node.votes", $"The etcd member of node {local.Name} has caught up and is now a voter.");
                return;
            }
            catch (HoldfastException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken); // It has not caught up yet, or nobody can be asked now.
            }
        }
    }

    /// <summary>
    /// Puts a node out of the cluster: condemned first, so that its roles end before anybody else may start them; then its vote
    /// and its right to speak are taken (leases rule 5).
    /// </summary>
    public Task<string> EvictAsync(NodeName node, CancellationToken cancellationToken) =>
        PutOutAsync(node, RevokeAsync, isUrgent: false, "", cancellationToken);

    /// <summary>
    /// Evicts a node that is no longer trusted: in the same commit the cluster key is rotated, so that what it copied opens no secret that is in
    /// the store from now on.
    /// </summary>
    public async Task<string> RevokeNodeAsync(NodeName node, CancellationToken cancellationToken)
    {
        RequireKeys();
        var secrets = (await local.RetryingRegistry.Store.ReadAsync(RegistryKeys.Secrets, cancellationToken)).Records;
        var hasExternalStore = local.Identity.Store == StoreKind.Postgres;
        return await PutOutAsync(
            node,
            async (record, stop) =>
            {
                var (unchanged, writes) = await RevokeAsync(record, stop);
                var (keyUnchanged, keyWrites) = await clusterKeys.RotateAsync(node, stop);
                return ([.. unchanged, .. keyUnchanged], [.. writes, .. keyWrites]);
            },
            isUrgent: true,
            RevokedSecrets.Describe(operations.Situation().View, [.. secrets.Keys], hasExternalStore),
            cancellationToken);
    }

    private async Task<string> PutOutAsync(
        NodeName node, Revocation revoke, bool isUrgent, string more, CancellationToken cancellationToken)
    {
        var voted = operations.FindNode(node).Value.Voter;
        if (node == local.Name) throw new HoldfastException(ErrorKind.Conflict, "node.self", $"Node {node} cannot evict itself.", "Run the command on another node.");
        if (local.EtcdOptions is null) await operations.CondemnAsync(node, revoke.Invoke, cancellationToken);
        else if (!await removal.RemoveAsync(node, revoke, isUrgent, cancellationToken))
        {
            if (isUrgent) throw StillVotes(node);
            more = $" Its etcd member is not removed yet, so keep it running for now.{more}";
        }

        if (operations.Situation().View.SyncsWith(endpoint => endpoint.Node == node) is { Count: > 0 } syncs) more = $" Remove its endpoints from these syncs: {string.Join(", ", syncs)}.{more}";
        var view = operations.Situation().View;
        var disks = DiskStatus.All(view);
        more = string.Concat(DiskNotes.ForEviction(disks, node.Value).Select(note => $" {note}")) + more;
        var naming = view
            .Roles.Values.Where(role => role.Value.PossibleOwners.Contains(node))
            .Select(role => role.Value.Name);
        if (string.Join(", ", naming) is { Length: > 0 } names)
            more = $" Remove it from these roles and jobs, or from their policies: {names}.{more}";
        if (voted)
            more = $" Voters: {string.Join(", ", new VoterRoster(view).Voters.Select(voter => voter.Name))}.{more}";
        var outcome = isUrgent ? "revoked" : "evicted";
        return $"Node {node} is {outcome}; its roles fail over when its lease expires.{more}";
    }

    /// <summary>A new certificate for this node.</summary>
    public async Task<X509Certificate2> SignAsync(byte[] certificateRequest, CancellationToken cancellationToken)
    {
        var authority = await LoadAuthorityAsync(RequireKeys(), (await clusterKeys.CurrentAsync(cancellationToken)).Key, cancellationToken);
        return authority.Sign(certificateRequest, local.Name, local.Identity.Address, time.GetUtcNow());
    }

    /// <summary>Changes which certificate a node may present, and revokes another of it in the same commit.</summary>
    /// <param name="revoked">The serial number to revoke, told from the record as it is; empty for none.</param>
    public async Task ReplaceCertificateAsync(NodeName node, Func<NodeRecord, NodeRecord> change, Func<NodeRecord, string> revoked, CancellationToken cancellationToken)
    {
        var authority = await LoadAuthorityAsync(RequireKeys(), (await clusterKeys.CurrentAsync(cancellationToken)).Key, cancellationToken);
        await local.Feed.RefreshAsync(cancellationToken);
        var record = operations.FindNode(node);
        var (_, unchanged, writes) = await RevokeAsync(revoked(record.Value) is { Length: > 0 } serial ? [serial] : [], authority, cancellationToken);
        await RequireCommittedAsync(local.RetryingRegistry.Store.CommitAsync(
            new([new(RegistryKeys.Node(node), record.Revision), .. unchanged], [new(RegistryKeys.Node(node), RegistryJson.Encode(change(record.Value), RegistryJson.Default.NodeRecord)), .. writes]), cancellationToken));
        await local.Feed.RefreshAsync(cancellationToken);
    }

    /// <summary>The certificate of the authority that vouches for this node, which anybody may see: a joining node compares it with its token's fingerprint.</summary>
    /// <param name="wanted">That fingerprint; null when none was told.</param>
    /// <exception cref="HoldfastException">Code <c>token.authority-replaced</c>.</exception>
    public string AuthorityPem(string? wanted)
    {
        var authority = RequireKeys().Authority();
        if (wanted is not null && wanted != ClusterAuthority.FingerprintOf(authority) && local.Feed.Current?.View.Authority is { } record && record.Value.Knows(wanted)) throw JoinToken.AuthorityReplaced();
        return authority.ExportCertificatePem();
    }

    private static async Task<EtcdMember?> FindMemberAsync(EtcdCluster etcd, string address, CancellationToken cancellationToken)
    {
        var url = new Uri(EtcdAddress.PeerUrl(address));
        return (await etcd.MembersAsync(cancellationToken)).FirstOrDefault(member => member.PeerAddresses.Contains(url));
    }

    /// <exception cref="HoldfastException">Code <c>cluster.single-node</c>.</exception>
    public NodeKeys RequireKeys() => local.Keys
        ?? throw new HoldfastException(ErrorKind.Conflict, "cluster.single-node", "Nodes cannot join a single-node cluster with an embedded store.", "Migrate the store with 'holdfast cluster move-store', or create a cluster with 'holdfast cluster create --address …'.");

    private async Task<(StoreCondition[] Unchanged, StoreWrite[] Writes)> RevokeAsync(NodeRecord node, CancellationToken cancellationToken)
    {
        if (local.Keys is not { } keys) return ([], []);
        var (_, unchanged, writes) = await RevokeAsync(node.Serials(), await LoadAuthorityAsync(keys, (await clusterKeys.CurrentAsync(cancellationToken)).Key, cancellationToken), cancellationToken);
        return (unchanged, writes);
    }

    /// <summary>What is revoked once these serial numbers are too, and what a commit of that compares and writes; nothing to write when there is none.</summary>
    private async Task<(RevocationRecord? Revoked, StoreCondition[] Unchanged, StoreWrite[] Writes)> RevokeAsync(IReadOnlyList<string> serials, ClusterAuthority authority, CancellationToken cancellationToken)
    {
        var found = await local.RetryingRegistry.FindAsync(RegistryKeys.Revoked, RegistryJson.Default.RevocationRecord, cancellationToken);
        if (serials.Count == 0) return (found?.Value, [], []);
        var next = authority.Revoke(found?.Value, serials, time.GetUtcNow());
        return (next, [new(RegistryKeys.Revoked, found?.Revision ?? 0)], [new(RegistryKeys.Revoked, RegistryJson.Encode(next, RegistryJson.Default.RevocationRecord))]);
    }

    private async Task<ClusterAuthority> LoadAuthorityAsync(NodeKeys keys, byte[] clusterKey, CancellationToken cancellationToken)
    {
        var secret = await local.RetryingRegistry.FindAsync(RegistryKeys.AuthorityKey, RegistryJson.Default.SealedSecret, cancellationToken)
            ?? throw new HoldfastException(ErrorKind.Unavailable, "trust.no-authority", "The certificate authority's key is missing from the cluster store.", "Restore the store from a backup.");
        return keys.OpenAuthority(clusterKey, secret.Value);
    }

    private async Task<string> AnnounceMemberAsync(NodeName node, string address, CancellationToken cancellationToken)
    {
        using var etcd = new EtcdCluster(local.EtcdOptions!);
        return await EtcdMembers.AnnounceAsync(etcd, node, address, cancellationToken);
    }

    private static HoldfastException StillVotes(NodeName node) => new(
        ErrorKind.Conflict,
        "node.revoked-still-votes",
        $"Node {node} is revoked, and the cluster key was rotated. But its etcd member could not be removed without "
            + "losing quorum, so that machine can still read and change the cluster store.",
        "Bring the other voters back online, or join a node; the member is then removed automatically. "
            + $"Otherwise disconnect {node}, and run 'holdfast cluster recover' on a voter.");

    private static async Task RequireCommittedAsync(Task<CommitOutcome> commit)
    {
        switch (await commit)
        {
            case CommitOutcome.Conflict:
                throw new HoldfastException(ErrorKind.Conflict, "store.conflict", "The record was modified concurrently.", "Try again.");
            case CommitOutcome.Unknown unknown:
                throw new StoreUnavailableException($"The change may or may not have been saved: {unknown.Reason}");
        }
    }
}
