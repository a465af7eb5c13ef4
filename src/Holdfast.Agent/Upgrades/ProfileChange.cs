using System.Collections.Immutable;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Agent.Upgrades;

/// <summary>Takes the cluster from one timing profile to another, step by step (<see cref="TimingChange"/>). Where it stands is told from the settings and from the nodes, so it may be interrupted and asked for again.</summary>
internal sealed class ProfileChange(LocalNode local, LocalMember etcdMember, ClusterOperations operations, PeerClient? peerClient, Fleet fleet, TimingCheck timing, EventJournal journal)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LapseLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeaseLimit = TimeSpan.FromMinutes(1);

    /// <summary>Changes the profile.</summary>
    /// <param name="name">The profile.</param>
    /// <param name="tell">Is given each step that was done.</param>
    /// <param name="cancellationToken">Ends it between two steps.</param>
    /// <exception cref="HoldfastException">Codes <c>profile.*</c>, <c>node.unreachable</c>, and what a step ends with.</exception>
    public async Task<string> RunAsync(string name, Func<string, Task> tell, CancellationToken cancellationToken)
    {
        var target = TimingProfile.Find(name);
        target.RequireFormat(operations.Format);
        if (target.BrokenRules() is [var broken, ..]) throw new HoldfastException(ErrorKind.Invalid, "profile.impossible", broken, "Choose another profile.");
        var misfits = await RequireFitAsync(target, cancellationToken);
        await tell(misfits.Count == 0 ? $"every node is fast enough for profile {name}" : $"warning: {string.Join(" ", misfits)}");
        while (true)
        {
            await RequireAllUpAsync(cancellationToken);
            var members = await MembersAsync(cancellationToken);
            switch (TimingChange.Next(LeasesNow(), members, target))
            {
                case TimingStep.Leases:
                    await operations.UseProfileAsync(target.Name, cancellationToken);
                    await UntilLeasesAsync(target, cancellationToken);
                    await tell($"every node's lease duration is {target.LeaseDuration.TotalMilliseconds:0} ms");
                    break;
                case TimingStep.Member member:
                    await RestartMemberAsync(member.Node, target, cancellationToken);
                    await tell($"{member.Node}: its etcd member runs with a heartbeat of {target.EtcdHeartbeat.TotalMilliseconds:0} ms and an election timeout of {target.EtcdElection.TotalMilliseconds:0} ms");
                    break;
                default:
                    journal.Add("cluster.profile-changed", $"The cluster's timing profile is {name}.");
                    return $"The cluster's timing profile is {name}.";
            }
        }
    }

    /// <summary>What makes a profile unfit for this node, from what is measured now.</summary>
    public async Task<IReadOnlyList<string>> MisfitsHereAsync(string name, CancellationToken cancellationToken) =>
        TimingFit.Misfits(TimingProfile.Find(name), await timing.MeasureAsync( cancellationToken));

    private TimingProfile LeasesNow() => TimingProfile.Find(fleet.View.Settings?.Profile ?? local.Identity.Profile);

    private async Task<List<string>> RequireFitAsync(TimingProfile target, CancellationToken cancellationToken)
    {
        List<string> misfits = [];
        // One node after the other: together they would measure each other.
        foreach (var node in fleet.Nodes)
        {
            var found = node.Name == local.Name ? await MisfitsHereAsync(target.Name, cancellationToken)
                : peerClient is { } peers ? await peers.TryAskAsync(node, $"v1/peer/timing?profile={target.Name}", PeerJson.Default.IReadOnlyListString, AskLimit, cancellationToken) : null;
            misfits.AddRange((found ?? throw Fleet.Unreachable(node.Name)).Select(misfit => $"{node.Name}: {misfit}"));
        }

        // A slower profile is the remedy for a slow node, even if it does not fit either.
        if (misfits.Count == 0 || target.LeaseDuration >= LeasesNow().LeaseDuration) return misfits;
        throw new HoldfastException(ErrorKind.Conflict, "profile.unfit", $"The cluster is too slow for timing profile {target.Name}. This command changed nothing. {string.Join(" ", misfits)}", "Reduce the load on the nodes and network and try again, or choose a slower profile.");
    }

    /// <summary>A voter that is down would come back with the old timing, at any moment. A short lease that lapses for a moment is waited for: a slower profile is its remedy.</summary>
    private Task RequireAllUpAsync(CancellationToken cancellationToken)
    {
        List<NodeName> down = [];
        return fleet.UntilAsync(() => Task.FromResult((down = [.. fleet.Nodes.Select(node => node.Name).Where(node => !fleet.IsUp(node, patience: true))]).Count == 0), LapseLimit,
            () => new HoldfastException(ErrorKind.Conflict, "profile.node-down", $"{string.Join(", ", down)} {(down.Count == 1 ? "is" : "are")} down. All nodes must be up to change the timing profile.", "Bring all nodes back online, or evict permanently failed ones, then run the command again."), cancellationToken);
    }

    private async Task<ImmutableArray<(NodeName Node, TimingProfile Profile)>> MembersAsync(CancellationToken cancellationToken)
    {
        var leader = await etcdMember.LeaderAsync(cancellationToken);
        var members = ImmutableArray.CreateBuilder<(NodeName, TimingProfile)>();
        foreach (var node in fleet.Nodes.Where(node => node.Voter && local.EtcdOptions is not null).OrderBy(node => node.Name.Value == leader).ThenBy(node => node.Name))
        {
            var build = await fleet.BuildOfAsync(node, cancellationToken) ?? throw Fleet.Unreachable(node.Name);
            members.Add((node.Name, TimingProfile.Find(build.StoreProfile)));
        }

        return members.ToImmutable();
    }

    private async Task RestartMemberAsync(NodeName node, TimingProfile target, CancellationToken cancellationToken)
    {
        if (StoreQuorum.Of(fleet.View, node) is { Holds: false, Voters: > 1 } quorum)
            throw new HoldfastException(ErrorKind.Conflict, "profile.quorum", $"The etcd member on {node} cannot be restarted now: without it {quorum}", "Start the voters that are down, then run the command again.");
        await etcdMember.RequireSpareVoteAsync(fleet.View, node, cancellationToken);
        if (node == local.Name) await etcdMember.UseProfileAsync(target, cancellationToken);
        else if (peerClient is { } peers) await peers.UseStoreProfileAsync(operations.FindNode(node).Value, target.Name, cancellationToken);
        else throw Fleet.Unreachable(node);
    }

    private Task UntilLeasesAsync(TimingProfile target, CancellationToken cancellationToken)
    {
        return fleet.UntilAsync(() => Task.FromResult(Others().Count == 0), LeaseLimit, () => new HoldfastException(ErrorKind.Unavailable, "profile.not-followed",
            $"{string.Join(", ", Others())} did not switch to timing profile {target.Name}. The change has stopped.", "Run the command again when those nodes are healthy."), cancellationToken);

        List<NodeName> Others() => [.. fleet.View.Leases.Values.Select(lease => lease.Value).Where(lease => lease.State == LeaseState.Live && !fleet.View.IsClient(lease.Node) && lease.Duration != target.LeaseDuration).Select(lease => lease.Node)];
    }
}
