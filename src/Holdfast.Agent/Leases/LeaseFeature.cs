using Holdfast.Agent.Etcd;
using Holdfast.Agent.Features;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Leases;

/// <summary>Keeps this node's lease, and kills its roles when the leash fails to.</summary>
internal sealed partial class LeaseFeature : IAgentFeature
{
    private static readonly TimeSpan SweepLimit = TimeSpan.FromSeconds(10);
    private readonly NodeContext _node;
    private readonly SecondKiller _secondKiller;

    public LeaseFeature(NodeContext node, EtcdFeature etcd, IFailsafeNetwork network)
    {
        _node = node;
        var profile = node.Local.Identity.Client ? TimingProfile.Client : node.Local.StoreProfile;
        Progress = new ProgressMonitor(node.Clock);
        Keeper = new LeaseKeeper(
            node.Name,
            node.Registry,
            node.Feed,
            node.Leash,
            profile,
            node.Clock,
            node.Time,
            Progress,
            node.Journal,
            node.Logger<LeaseKeeper>(),
            etcd.Member.ProvenMark
        )
        {
            Network = network,
        };
        _secondKiller = new SecondKiller(Keeper, node.Leash, node.Clock, node.Time, node.Journal, SweepWithoutLeash)
        {
            WasSuspendedAt = deadline => SuspensionMarker.Confirms(node.Options.RunDirectory, deadline.ToLeash()),
        };
    }

    public LeaseKeeper Keeper { get; }

    public ProgressMonitor Progress { get; }

    /// <summary>Ends the incarnation when the store goes back, or did so while this agent stood by (leases rule 17).</summary>
    public async Task WatchStoreAsync(long incarnation, CancellationToken cancellationToken)
    {
        _node.Feed.StoreWentBack += reason => _ = Keeper.AbandonAsync(reason, CancellationToken.None);
        if (_node.Local.Doubted is { } doubted && doubted.Incarnation == incarnation)
            await _node.Leash.ExpireAsync(incarnation, doubted.Reason, cancellationToken);
    }

    public void AddLoops(NodeLoops loops)
    {
        loops.AddCritical(Keeper.RunAsync);
        loops.AddCritical(_secondKiller.RunAsync);
        if (!_node.Local.Identity.Client)
            loops.Add("timing profile update", FollowProfileAsync);
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(AgentApi.GetLockGrant, _ => Grant());
        routes.Map(AgentApi.GetLockOwner, async http =>
        {
            var (party, cluster) = (http.Request.Query["party"].ToString(), _node.Feed.Current?.View.Settings?.Id);
            var ended = await LockOwners.FindEndedAsync(
                party,
                cluster,
                new(_node.Registry),
                _node.Time,
                http.RequestAborted
            );
            return new LockOwnerState(ended is not null);
        });
    }

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.Expired expired)
        {
            _secondKiller.OnExpired(expired.Incarnation);
        }
        else if (happened is LeashEvent.Clean clean)
        {
            _secondKiller.OnClean(clean.Incarnation);
            _node.Journal.Add(
                "lease.clean",
                $"All resources of incarnation {clean.Incarnation} were confirmed stopped {clean.Took.TotalMilliseconds:0} ms after its lease ended."
            );
        }
    }

    private LockGrant Grant()
    {
        var (standing, now) = (Keeper.Standing, _node.Clock.Now);
        if (!standing.RunsAt(now) || _node.Feed.Current?.View.Settings is not { } cluster)
            return new(null, 0);
        var left = standing.ArmedUntil!.Value.ObservedSince(now);
        var party = new LeaseName(cluster.Id, _node.Name, standing.Incarnation);
        return new(party.ToString(), Math.Min(left.TotalSeconds, LeaseName.LongestGrant.TotalSeconds));
    }

    /// <summary>Uses the cluster's timing profile from the next renewal.</summary>
    private async Task FollowProfileAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = _node.Feed.Current;
            if (
                state?.View.Settings is { } settings
                && settings.Profile != Keeper.Profile.Name
                && TimingProfile.All.FirstOrDefault(profile => profile.Name == settings.Profile) is { } profile
            )
            {
                _node.Journal.Add(
                    "profile.changed",
                    $"Leases of node {_node.Name} now use timing profile {profile.Name} instead of {Keeper.Profile.Name}."
                );
                Keeper.Profile = profile;
            }

            await _node.Feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    /// <summary>Ends every role without the leash, on a thread of its own because it blocks.</summary>
    private void SweepWithoutLeash() =>
        new Thread(() =>
        {
            // A hung leash holds its mounts open. Detached, their file systems would write old blocks under the next
            // owner when it continues, so it is killed within K. This agent ends with it, and its successor follows.
            var patience = LeashBackstop.Patience(_node.Options.RunDirectory, Keeper.KillTime);
            if (LeashBackstop.Sweep(_node.Options.RunDirectory, patience).Count > 0 && LeashBackstop.KillLeash())
                return;
            foreach (var left in LeashBackstop.Sweep(_node.Options.RunDirectory, SweepLimit))
                LogLeft(_node.Logger<LeaseFeature>(), left);
        }).Start();

    [LoggerMessage(2402, LogLevel.Critical, "{Left} could not be stopped after the lease ended")]
    private static partial void LogLeft(ILogger logger, string left);
}
