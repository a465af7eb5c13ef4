using Holdfast.Agent.Etcd;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Trust;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Membership;

/// <summary>
/// Whom this voter's member of etcd trusts. It reads that when it starts and never again, so it is restarted when the cluster's authorities change, at the word of whoever sees to it that one
/// restarts at a time (<see cref="AuthorityChange"/>).
/// </summary>
internal sealed class MemberTrust(LocalNode local, LocalMember etcdMember, ClusterOperations operations)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(2);

    /// <summary>Has the member trust the authorities that this node trusts now, and answers when the member answers again. Nothing happens to one that does, or where none is.</summary>
    /// <exception cref="HoldfastException">Codes <c>authority.quorum</c>: the others could not do without it now; <c>store.unavailable</c>: it does not run, or does not answer.</exception>
    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        if (etcdMember.Supervisor is not { } etcd || local.Keys is not { } keys) return;
        await etcdMember.RestartAsync("to trust another certificate authority", async () =>
        {
            if (await etcd.TrustAsync(cancellationToken) == keys.Trust()) return;
            await RequireOthersAsync(cancellationToken);
            await etcd.EnsureRunningAsync(CancellationToken.None, trustAnew: true);
        }, cancellationToken);
    }

    /// <summary>
    /// What may be said of the member: that it trusts others than it did is true only once it answers, because the next one is restarted on that word.
    /// </summary>
    /// <param name="said">What was said of it last.</param>
    /// <param name="cancellationToken">Ends the asking.</param>
    public async Task<string?> TellAsync(string? said, CancellationToken cancellationToken)
    {
        if (etcdMember.Supervisor is not { } etcd) return null;
        var trusted = await etcd.TrustAsync(cancellationToken);
        return trusted == said || await CountAsync([local.Identity.Address], cancellationToken) == 1 ? trusted : said;
    }

    /// <summary>The last look before it is stopped: whoever asked for that judged by records, which are older.</summary>
    private async Task RequireOthersAsync(CancellationToken cancellationToken)
    {
        var others = operations.Situation().View.Nodes.Values.Select(node => node.Value).Where(node => node is { Voter: true, Intent: not NodeIntent.Evicted } && node.Name != local.Name).Select(node => node.Address).ToList();
        if (others.Count == 0) return; // The only one: its leases outlive its restart.
        var well = await CountAsync(others, cancellationToken);
        if (!new StoreQuorum(others.Count + 1, well).Holds)
            throw new HoldfastException(ErrorKind.Unavailable, "authority.quorum", $"The etcd member on {local.Name} was not restarted: only {well} of the {others.Count} other members respond{(well == 1 ? "s" : "")}, so quorum would be lost.", "Run 'holdfast doctor', fix the cause and run the command again. The cluster keeps running in the meantime.");
    }

    /// <summary>How many of these members answer and know a leader.</summary>
    private async Task<int> CountAsync(IReadOnlyList<string> addresses, CancellationToken cancellationToken)
    {
        var options = LocalNode.OptionsFor(local.Identity with { Voter = false }, local.Keys!, addresses);
        using var etcd = new EtcdCluster(options) { Timeout = AskLimit };
        return (await Task.WhenAll(options.Endpoints.Select(AnswersAsync))).Count(answers => answers);

        async Task<bool> AnswersAsync(Uri member)
        {
            try
            {
                return (await etcd.StatusAsync(member, cancellationToken)).LeaderId != 0;
            }
            catch (HoldfastException)
            {
                return false;
            }
        }
    }
}
