using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.Agent.Api;
using Holdfast.Agent.Doors;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Hosting;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Notices that the cluster was recovered without this voter. Its member of etcd and those of other lost nodes could still make a
/// quorum of the old store among themselves, so before such a member is started, and every few seconds after, the other voters are
/// asked which store they follow. It is a net under the operator's word that lost nodes stay off, not a proof: who cannot be asked tells nothing.
/// </summary>
internal sealed class LeftBehind(NodeRuntime runtime, TimeProvider time)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets that the cluster replaced its certificate authority without this node, which can neither speak to it nor believe it since; null when nobody says so. Whoever says it cannot prove it, so it is a reason
    /// to wait and to tell, and for nothing that could not be taken back. Silence does not take it back.
    /// </summary>
    public string? LockedOut { get; private set; }

    /// <summary>What this node says of itself, and of the node that asks.</summary>
    public static PeerStanding StandingOf(NodeRuntime runtime, string asking)
    {
        var state = runtime.Feed.Current;
        var (generation, store) = Known(runtime);
        var member = EntityName.IsValid(asking) && state is not null && state.View.Nodes.TryGetValue(new NodeName(asking), out var node) && node.Value.Intent != NodeIntent.Evicted;
        // What the store says of its mark, if it could be asked since this agent began; else what was noted beside this node's own copy.
        var mark = state is null ? runtime.Mark?.SeenOf(asking) : member && state.View.Leases.TryGetValue(new NodeName(asking), out var lease) ? lease.Value.CopyMark : null;
        return new(runtime.Identity.ClusterId, generation, store, state is not null && runtime.Feed.Trouble is null, member, mark ?? 0);
    }

    /// <summary>Whether an answer shows that the cluster began anew without this node. The same store in a later generation does not: this node reads it too, only later.</summary>
    public static bool Shows(PeerStanding answer, string clusterId, int generation, string? storeId) =>
        answer.ClusterId == clusterId && answer.Generation > generation && answer.StoreId is not null && answer.StoreId != storeId && !answer.Member;

    /// <summary>Goes on asking until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var kept = runtime.Keys is { } keys ? PeerClient.ForNode(keys, AskLimit) : null;
        while (!cancellationToken.IsCancellationRequested)
        {
            await time.PauseAsync(Period, cancellationToken);
            if (runtime.LeftBehind is not null || cancellationToken.IsCancellationRequested) continue;
            if (runtime.Feed.Trouble is null && (runtime.Etcd is null || await AllAgreeAsync(kept!, cancellationToken))) LockedOut = null;
            else if (runtime.Etcd is not null) await LookAsync(AskLimit, cancellationToken);
            else Hear(await AskAsync(runtime, AskLimit, cancellationToken));
        }
    }

    /// <summary>Asks every other voter that this node knows of.</summary>
    /// <returns>What those answered that it trusts, and one that says that the cluster's authority was replaced without this node, which nobody vouches for.</returns>
    public static async Task<(IReadOnlyList<(string Address, PeerStanding Standing)> Answers, string? ReplacedAt)> AskAsync(NodeRuntime runtime, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (runtime.Keys is not { } keys) return ([], null);
        var others = OtherVoters(runtime);
        if (others.Count == 0) return ([], null);
        using var http = PeerClient.ForNode(keys, limit);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        var answers = await Task.WhenAll(others.Select(async address =>
        {
            // Both at once: a machine that has just booted is slow, and who waits for the one answer has no time left for the other.
            var isReplaced = PeerClient.SaysReplacedAsync(keys, DoorAddress.At(address, runtime.Identity.ApiPort), deadline.Token);
            var standing = await AskOneAsync(http, runtime, address, deadline.Token);
            return (Address: address, Standing: standing, IsReplaced: await isReplaced && standing is null);
        }));
        cancellationToken.ThrowIfCancellationRequested();
        return ([.. from answer in answers where answer.Standing is not null select (answer.Address, answer.Standing)], answers.FirstOrDefault(answer => answer.IsReplaced).Address);
    }

    /// <summary>What to do about a voter that says that the cluster's authority was replaced without this node; null when none does.</summary>
    public static string? Explain(NodeRuntime runtime, string? replacedAt) => replacedAt is null ? null
        : $"Cluster {runtime.Identity.ClusterName} replaced its certificate authority without node {runtime.Node}, according to {replacedAt}. This node is no longer a member: clear its state directory and join it again.";

    /// <summary>Asks once, also before a member of etcd is started: one that runs was asked before, and an agent that restarts has no time for it.</summary>
    /// <returns>What was answered.</returns>
    public async Task<IReadOnlyList<(string Address, PeerStanding Standing)>> LookAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var (generation, store) = Known(runtime);
        var heard = await AskAsync(runtime, limit, cancellationToken);
        Hear(heard);
        foreach (var (address, standing) in heard.Answers)
        {
            if (!Shows(standing, runtime.Identity.ClusterId, generation, store)) continue;
            await runtime.LeaveBehindAsync($"Cluster {runtime.Identity.ClusterName} was recovered without this node: {address} is at generation {standing.Generation}, but this node's data is from generation {generation}.", cancellationToken);
            break;
        }

        return heard.Answers;
    }

    /// <summary>Whether every other voter follows the same store, as it is nearly always. Asked over connections that are kept: a whole look costs two handshakes for each.</summary>
    private async Task<bool> AllAgreeAsync(HttpClient kept, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(AskLimit);
        var answers = await Task.WhenAll(OtherVoters(runtime).Select(address => AskOneAsync(kept, runtime, address, deadline.Token)));
        return answers.All(answer => answer is not null && answer.StoreId == Known(runtime).StoreId);
    }

    private static List<string> OtherVoters(NodeRuntime runtime) => [.. runtime.Identity.Voters.Where(address => address != runtime.Identity.Address).Distinct()];

    private void Hear((IReadOnlyList<(string Address, PeerStanding Standing)> Answers, string? ReplacedAt) heard)
    {
        if (heard.ReplacedAt is not null || heard.Answers.Count > 0) LockedOut = Explain(runtime, heard.ReplacedAt);
    }

    private static async Task<PeerStanding?> AskOneAsync(HttpClient http, NodeRuntime runtime, string address, CancellationToken cancellationToken)
    {
        try
        {
            var uri = new UriBuilder("https", address, runtime.Identity.ApiPort, "v1/peer/standing") { Query = $"node={Uri.EscapeDataString(runtime.Node.Value)}" }.Uri;
            return await http.GetFromJsonAsync(uri, PeerJson.Default.PeerStanding, cancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException or OperationCanceledException)
        {
            return null;
        }
    }

    private static (int Generation, string? StoreId) Known(NodeRuntime runtime) =>
        runtime.Feed.Current is { View.Settings: { } settings } state ? (settings.Generation, state.StoreId) : (runtime.Identity.Generation, runtime.Identity.StoreId);
}
