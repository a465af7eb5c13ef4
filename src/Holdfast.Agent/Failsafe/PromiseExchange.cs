using System.Security.Cryptography;
using System.Text;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Failsafe;

/// <summary>
/// Failsafe mode: asks the other nodes for promises while renewals are overdue, and answers their requests
/// (leases rules 21 to 25).
/// </summary>
internal sealed class PromiseExchange(
    NodeName node,
    ClusterFeed feed,
    LeaseKeeper keeper,
    INodeClock clock,
    TimeProvider time
)
{
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    /// <summary>Gets why the last round of requests failed; null when it did not.</summary>
    public string? Problem { get; private set; }

    // A watch can hang without an error, so an overdue renewal counts as well.
    private bool ReachesStore => feed.Trouble is null && !(keeper.Promises.OverdueIn(clock.Now) <= TimeSpan.Zero);

    /// <summary>Asks for promises whenever they are needed, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        feed.StoreWentBack += _ => keeper.Promises.OnStoreReplaced();
        while (true)
        {
            var pause = keeper.Promises.OverdueIn(clock.Now) ?? keeper.RenewInterval;
            if (pause > TimeSpan.Zero)
            {
                Problem = null;
            }
            else
            {
                _ = AskAllAsync(cancellationToken); // Rounds overlap, so a lost datagram delays nothing.
                pause = FailsafeRules.AskInterval(keeper.Profile);
            }

            await Task.Delay(pause + TimerResolution, time, cancellationToken);
        }
    }

    /// <summary>Answers an authenticated request.</summary>
    public PromiseAnswer Answer(NodeName sender, FailsafeRequest request) =>
        request.Kind switch
        {
            FailsafeRequestKind.Ping => PromiseAnswer.Granted,
            FailsafeRequestKind.Quorum => ReachesStore ? PromiseAnswer.StoreAvailable : PromiseAnswer.Granted,
            FailsafeRequestKind.Promise when HasEnded(sender, request.Incarnation) => PromiseAnswer.Ended,
            FailsafeRequestKind.Promise => Promise(sender, request.Roster),
            FailsafeRequestKind.Replace => keeper.Promises.TryAllowReplacement(
                sender,
                request.Revision,
                request.Silence,
                clock.Now
            )
                ? PromiseAnswer.Granted
                : PromiseAnswer.PromiseRunning,
            _ => PromiseAnswer.None,
        };

    private static string? Describe(NodeName peer, PromiseAnswer answer) =>
        answer switch
        {
            PromiseAnswer.Granted => null,
            PromiseAnswer.StoreAvailable => $"{peer} still reaches the store",
            PromiseAnswer.TakeoverPending => $"{peer} has started a failover",
            PromiseAnswer.Restarted => $"{peer} restarted or has no lease",
            PromiseAnswer.RosterDiffers => $"{peer} has seen a membership change",
            PromiseAnswer.Ended => $"{peer} reports that this node's lease has ended",
            _ => $"{peer} does not answer",
        };

    private bool HasEnded(NodeName owner, long incarnation) =>
        incarnation > 0
        && feed.Current?.View.Leases.GetValueOrDefault(owner).Value is { } lease
        && (lease.Incarnation > incarnation || (lease.Incarnation == incarnation && lease.State == LeaseState.Ended));

    private PromiseAnswer Promise(NodeName owner, string digest)
    {
        var terms = keeper.Terms;
        var roster = terms is null ? null : RosterOf(terms);
        var answer = keeper.Promises.Promise(owner, roster?.Leases ?? [], clock.Now);
        return answer != PromiseAnswer.Granted ? answer
            : terms is null ? PromiseAnswer.Restarted
            : roster?.Digest != digest ? PromiseAnswer.RosterDiffers
            : PromiseAnswer.Granted;
    }

    private async Task AskAllAsync(CancellationToken cancellationToken)
    {
        if (keeper is not { Terms: { Promisers: not null } terms, Network: { } network })
            return;
        if (RosterOf(terms) is not { } roster)
        {
            // No answer can extend the lease, but a request restarts the others' wait (leases rule 28).
            Problem = "a node was already down";
            foreach (var peer in terms.PromiserNames())
                _ = AskAsync(network, peer, terms, digest: "", cancellationToken);
            return;
        }

        var askedAt = clock.Now;
        var own = Describe(node, Promise(node, roster.Digest)); // This node may have sent a takeover too.
        var others = await Task.WhenAll(
            terms
                .PromiserNames()
                .Select(async peer =>
                    Describe(peer, await AskAsync(network, peer, terms, roster.Digest, cancellationToken))
                )
        );
        var problem = Problem = own ?? others.FirstOrDefault(refusal => refusal is not null);
        if (problem is not null)
            return;
        try
        {
            await keeper.ExtendAsync(terms, askedAt, cancellationToken);
        }
        catch (LeashRefusedException refused)
        {
            Problem = refused.Message;
        }
    }

    private async Task<PromiseAnswer> AskAsync(
        IFailsafeNetwork network,
        NodeName peer,
        LeaseRecord terms,
        string digest,
        CancellationToken cancellationToken
    )
    {
        var request = new FailsafeRequest(FailsafeRequestKind.Promise)
        {
            Roster = digest,
            Incarnation = terms.Incarnation,
        };
        var answer = await network.AskAsync(peer, request, terms.Duration, cancellationToken);
        if (answer == PromiseAnswer.Ended)
            await keeper.EndLostAsync(terms, $"node {peer} reports that its lease has ended", cancellationToken);
        return answer;
    }

    /// <summary>The leases of this node and its promisers; null unless all are live (leases rule 24).</summary>
    private Roster? RosterOf(LeaseRecord terms)
    {
        if (feed.Current is not { } state)
            return null;
        List<Versioned<LeaseRecord>> leases = [];
        foreach (var name in terms.PromiserNames().Append(node).Order())
        {
            if (!state.View.Leases.TryGetValue(name, out var lease) || lease.Value.State != LeaseState.Live)
                return null;
            if (name == node && lease.Value.Incarnation != terms.Incarnation)
                return null;
            leases.Add(lease);
        }

        var members = string.Join(',', leases.Select(lease => $"{lease.Value.Node}:{lease.Value.Incarnation}"));
        return new(leases, Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{state.StoreId}/{members}"))));
    }

    private sealed record Roster(IReadOnlyList<Versioned<LeaseRecord>> Leases, string Digest);
}
