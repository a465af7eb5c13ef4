using System.Text;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Voting;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Asks the other nodes where the store is. The votes may have moved while this node was away, or the cluster may have
/// been recovered on a node that did not vote.
/// </summary>
internal sealed class StoreSearch(
    LocalNode local,
    NodeCondition condition,
    AgentOptions options,
    EventJournal journal,
    TimeProvider time,
    LeftBehind leftBehind
)
{
    private const string Header = "version 1";
    private const int AskedAtOnce = 8;
    private const int RoundsPerHealthyLook = 10;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstAskLimit = TimeSpan.FromSeconds(1);

    private readonly string _path = Path.Combine(options.StateDirectory, "peers");
    private int _next;

    /// <summary>Gets the addresses of the members and witnesses, as last known.</summary>
    public string[] Peers
    {
        get => field ??= File.Exists(_path) && File.ReadAllLines(_path) is [Header, .. var known] ? known : [];
        private set;
    }

    /// <summary>Asks the nodes that do not vote, before a voter starts its member. It asks the voters itself.</summary>
    public async Task LookOnceAsync(CancellationToken cancellationToken)
    {
        if (!NonVoters().Any())
            return;
        using var http = PeerClient.ForNode(local.Keys!, FirstAskLimit);
        await LookAsync(http, NonVoters(), FirstAskLimit, cancellationToken);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var http = PeerClient.ForNode(local.Keys!, AskLimit);
        for (var round = 1; ; round++)
        {
            await Task.Delay(Period, time, cancellationToken);
            if (condition.LeftBehind is not null)
                continue;
            if (local.Feed.Trouble is not null)
            {
                await LookAsync(http, local.Identity.Voters.Union(Peers), AskLimit, cancellationToken);
                continue;
            }

            if (local.Identity.Voter && round % RoundsPerHealthyLook == 0)
                await LookAsync(http, NonVoters(), AskLimit, cancellationToken);
        }
    }

    /// <summary>Saves the addresses of the other nodes for the next start, until cancelled.</summary>
    public async Task FollowPeersAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = local.Feed.Current;
            string[] peers = state is null ? [] : [.. new VoterRoster(state.View).Nodes.Select(peer => peer.Address)];
            if (peers.Length > 0 && !peers.SequenceEqual(Peers))
            {
                var text = Encoding.UTF8.GetBytes(string.Join('\n', [Header, .. peers, ""]));
                DurableFile.Write(_path, text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
                Peers = peers;
            }

            await local.Feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    private IEnumerable<string> NonVoters() => Peers.Except(local.Identity.Voters);

    private async Task LookAsync(
        HttpClient http,
        IEnumerable<string> addresses,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var others = addresses.Where(address =>
            address != local.Identity.Address && System.Net.IPAddress.TryParse(address, out _)
        );
        if (others.Chunk(AskedAtOnce).ToList() is not [_, ..] groups)
            return;
        var answers = await Task.WhenAll(
            groups[_next++ % groups.Count]
                .Select(async address =>
                    (address, await leftBehind.AskOneAsync(http, address, limit, cancellationToken))
                )
        );
        foreach (var (address, standing) in answers)
        {
            if (standing is null)
                continue;
            if (local.Identity.Voter && await leftBehind.LeaveIfShownAsync(address, standing, cancellationToken))
                return;
            if (standing.Quorate && standing.ClusterId == local.Identity.ClusterId)
                condition.Excluded = ExplainExclusion(address, standing);
            if (local.Feed.Trouble is not null && Follow(address, standing))
                return;
        }
    }

    private string? ExplainExclusion(string address, PeerStanding standing)
    {
        var known = local.Identity;
        var cause =
            standing.Evicted ? $"Node {local.Name} was evicted from cluster {known.ClusterName}"
            : LeftBehind.Shows(standing, known.ClusterId, known.Generation, known.StoreId)
                ? $"Cluster {known.ClusterName} was recovered without node {local.Name}"
            : null;
        return cause is null ? null : $"{cause}, according to {address}. To use it again, {local.RejoinAdvice}.";
    }

    private bool Follow(string address, PeerStanding standing)
    {
        var known = local.Identity;
        if (standing is not { Quorate: true, Member: true, Voters: [_, ..] voters })
            return false;
        if (standing.ClusterId != known.ClusterId || standing.Generation < known.Generation)
            return false;
        if (voters.Order().SequenceEqual(known.Voters.Order()))
            return true;
        local.UseVoters(voters);
        local.Keep(before => before with { Voters = voters });
        journal.Add(
            "node.voters-found",
            $"Node {local.Name} has learned from {address} that the voters are at {string.Join(", ", voters)}."
        );
        return true;
    }
}
