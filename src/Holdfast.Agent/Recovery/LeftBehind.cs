using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Access;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Notices that the cluster was recovered without this voter. Its member of etcd and those of other lost nodes could still make a
/// quorum of the old store among themselves, so before such a member is started, and every few seconds after, the other voters are
/// asked which store they follow. It is a net under the operator's word that lost nodes stay off, not a proof: who cannot be asked tells nothing.
/// </summary>
internal sealed partial class LeftBehind(LocalNode local, NodeCondition condition, LocalMember etcdMember, ILeash leash, EventJournal journal, TimeProvider time, ILogger<LeftBehind> logger)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>What this node says of itself, and of the node that asks.</summary>
    public PeerStanding StandingOf(string asking, X509Certificate2? certificate)
    {
        var state = local.Feed.Current;
        var (generation, store) = Known();
        var member = EntityName.IsValid(asking) && state is not null && state.View.Nodes.TryGetValue(new NodeName(asking), out var node) && node.Value.Intent != NodeIntent.Evicted;
        // What the store says of its mark, if it could be asked since this agent began; else what was noted beside this node's own copy.
        var mark = state is null ? etcdMember.Mark?.SeenOf(asking) : member && state.View.Leases.TryGetValue(new NodeName(asking), out var lease) ? lease.Value.CopyMark : null;
        // A replacement may have joined under the name of the machine that asks.
        var isSameMachine = Gate.NodeOf(state?.View, certificate)?.Value == asking;
        return new(local.Identity.ClusterId, generation, store, state is not null && local.Feed.Trouble is null,
            member && isSameMachine, mark ?? 0,
            member && isSameMachine ? local.Identity.Voters : null,
            Evicted: !member && EntityName.IsValid(asking) && state?.View.Nodes.ContainsKey(new(asking)) == true);
    }

    /// <summary>Whether an answer shows that the cluster began anew without this node. The same store in a later generation does not: this node reads it too, only later.</summary>
    public static bool Shows(PeerStanding answer, string clusterId, int generation, string? storeId) =>
        answer.ClusterId == clusterId && answer.Generation > generation && answer.StoreId is not null && answer.StoreId != storeId && !answer.Member;

    /// <summary>Goes on asking until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var kept = local.Keys is { } keys ? PeerClient.ForNode(keys, AskLimit) : null;
        while (!cancellationToken.IsCancellationRequested)
        {
            await time.PauseAsync(Period, cancellationToken);
            if (condition.LeftBehind is not null || cancellationToken.IsCancellationRequested) continue;
            if (local.Feed.Trouble is null && (etcdMember.Supervisor is null || await AllAgreeAsync(kept!, cancellationToken))) condition.LockedOut = null;
            else if (etcdMember.Supervisor is not null) await LookAsync(AskLimit, cancellationToken);
            else Hear(await AskAsync(AskLimit, cancellationToken));
        }
    }

    /// <summary>Asks every other voter that this node knows of.</summary>
    /// <returns>What those answered that it trusts, and one that says that the cluster's authority was replaced without this node, which nobody vouches for.</returns>
    public async Task<(IReadOnlyList<(string Address, PeerStanding Standing)> Answers, string? ReplacedAt)> AskAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        if (local.Keys is not { } keys) return ([], null);
        var others = OtherVoters();
        if (others.Count == 0) return ([], null);
        using var http = PeerClient.ForNode(keys, limit);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        var answers = await Task.WhenAll(others.Select(async address =>
        {
            // Both at once: a machine that has just booted is slow, and who waits for the one answer has no time left for the other.
            var isReplaced = PeerClient.SaysReplacedAsync(keys, DoorAddress.At(address, local.Identity.ApiPort), deadline.Token);
            var standing = await AskOneAsync(http, address, limit, cancellationToken);
            return (Address: address, Standing: standing, IsReplaced: await isReplaced && standing is null);
        }));
        cancellationToken.ThrowIfCancellationRequested();
        return ([.. from answer in answers where answer.Standing is not null select (answer.Address, answer.Standing)], answers.FirstOrDefault(answer => answer.IsReplaced).Address);
    }

    /// <summary>What to do about a voter that says that the cluster's authority was replaced without this node; null when none does.</summary>
    public string? Explain(string? replacedAt) => replacedAt is null ? null
        : $"Cluster {local.Identity.ClusterName} replaced its certificate authority without node {local.Name}, "
            + $"according to {replacedAt}. This node is no longer a member: {local.RejoinAdvice}.";

    /// <summary>Asks once, also before a member of etcd is started: one that runs was asked before, and an agent that restarts has no time for it.</summary>
    /// <returns>What was answered.</returns>
    public async Task<IReadOnlyList<(string Address, PeerStanding Standing)>> LookAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var heard = await AskAsync(limit, cancellationToken);
        Hear(heard);
        foreach (var (address, standing) in heard.Answers)
        {
            if (await LeaveIfShownAsync(address, standing, cancellationToken)) break;
        }

        return heard.Answers;
    }

    /// <summary>Leaves if the answer shows that this voter's member belongs to a store that was replaced.</summary>
    public async Task<bool> LeaveIfShownAsync(string address, PeerStanding answer, CancellationToken cancellationToken)
    {
        // The new store may list this node without a vote: it was filled from records older than that vote.
        var (generation, store) = Known();
        var relevant = store is null ? answer : answer with { Member = false };
        if (!Shows(relevant, local.Identity.ClusterId, generation, store)) return false;
        await LeaveAsync(
            $"Cluster {local.Identity.ClusterName} was recovered without this node: {address} is at generation "
                + $"{answer.Generation}, but this node's data is from generation {generation}.",
            cancellationToken);
        return true;
    }

    /// <summary>Ends this node's part in a store that the cluster has left: its vote, and its incarnation.</summary>
    private async Task LeaveAsync(string reason, CancellationToken cancellationToken)
    {
        condition.LeftBehind = reason;
        journal.Add("node.left-behind", reason);
        try
        {
            local.Keep(known => known with { LeftBehind = reason }); // Also when nobody can be asked at the next start.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Log.NotKept(logger, exception.Message); // Its vote ends all the same.
        }

        if (etcdMember.Supervisor is { } etcd) await etcd.StopAsync(cancellationToken);
        var held = await leash.GetStateAsync(cancellationToken);
        if (held.Incarnation != 0 && !held.Expired) await leash.ExpireAsync(held.Incarnation, "the cluster was recovered without this node", cancellationToken);
    }

    /// <summary>Whether every other voter follows the same store, as it is nearly always. Asked over connections that are kept: a whole look costs two handshakes for each.</summary>
    private async Task<bool> AllAgreeAsync(HttpClient kept, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(OtherVoters().Select(address => AskOneAsync(kept, address, AskLimit, cancellationToken)));
        return answers.All(answer => answer is not null && answer.StoreId == Known().StoreId);
    }

    private List<string> OtherVoters() => [.. local.Identity.Voters.Where(address => address != local.Identity.Address).Distinct()];

    private void Hear((IReadOnlyList<(string Address, PeerStanding Standing)> Answers, string? ReplacedAt) heard)
    {
        if (heard.ReplacedAt is not null || heard.Answers.Count > 0) condition.LockedOut = Explain(heard.ReplacedAt);
    }

    public Task<PeerStanding?> AskOneAsync(
        HttpClient http, string address, TimeSpan limit, CancellationToken cancellationToken)
    {
        var uri = new UriBuilder("https", address, local.Identity.ApiPort, "v1/peer/standing") { Query = $"node={Uri.EscapeDataString(local.Name.Value)}" }.Uri;
        return PeerClient.TryGetAsync(http, uri, PeerJson.Default.PeerStanding, limit, cancellationToken);
    }

    private (int Generation, string? StoreId) Known() =>
        local.Feed.Current is { View.Settings: { } settings } state ? (settings.Generation, state.StoreId) : (local.Identity.Generation, local.Identity.StoreId);

    private static partial class Log // Event ids 2400-2499: the node.
    {
        [LoggerMessage(2403, LogLevel.Warning, "Could not record that the cluster was recovered without this node; the next agent will check again: {Reason}")]
        public static partial void NotKept(ILogger logger, string reason);
    }
}
