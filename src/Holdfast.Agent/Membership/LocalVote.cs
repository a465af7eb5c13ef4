using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>Starts this node's etcd member when it is offered a vote, and discards it when the vote is gone.</summary>
internal sealed class LocalVote(
    LocalNode local,
    NodeCondition condition,
    LocalMember member,
    EtcdMembers members,
    VoterChanges changes,
    ClusterOperations operations,
    EventJournal journal,
    TimeProvider time
)
{
    private static readonly TimeSpan Changing = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestRecheck = TimeSpan.FromHours(1);

    // It doubles with every recovery, so that a node that keeps failing as a learner is tried ever more rarely.
    private TimeSpan _recheck = TimeSpan.FromSeconds(15);
    private long? _problemSince;
    private bool _isChecked;

    private MemberDirectory Data => new(member.Launcher!.DataDirectory);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = local.Feed.Current;
            TimeSpan? pause = Retry;
            try
            {
                if (
                    state is not null
                    && local.Feed.Trouble is null
                    && condition is { LeftBehind: null, Suspended: null }
                )
                    pause = await StepAsync(state.View, cancellationToken);
            }
            catch (StoreUnavailableException)
            {
                // Every step is repeated from the state that it left.
            }

            if (pause is { } longest)
                await Task.Delay(longest, time, cancellationToken);
            else
                await local.Feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    /// <returns>When to look again; null for at the next change.</returns>
    private async Task<TimeSpan?> StepAsync(ClusterView known, CancellationToken cancellationToken)
    {
        // An evicted node keeps its copy, which may be all that is left of the cluster.
        if (OwnRecord(known) is not { } recorded || !new VoterRoster(known).IsManaged)
            return null;
        if (recorded.Voter == local.Identity.Voter && recorded.VoteOffer is null)
            return recorded.Voter ? null : await CheckAsSpareAsync(recorded, cancellationToken);

        var view = await changes.ObserveAsync(cancellationToken);
        if (view.ObservedVoters is not { } observed || OwnRecord(view) is not { } own)
            return Retry;
        var listed = observed.MemberOf(local.Name);
        if (!local.Identity.Voter && own.Voter)
        {
            // The machine was restored to a time before it voted.
            if (StoreQuorum.Of(view, local.Name).SurvivesRemoval)
                await changes.TryAsync(
                    view,
                    new VoterStep.Release(own.Name, "it has no etcd member"),
                    cancellationToken
                );
            return Retry;
        }

        if (!local.Identity.Voter && own.VoteOffer is not null)
            await StartAsync(view, cancellationToken);
        else if (local.Identity.Voter && !own.Voter && listed is null)
            await DiscardAsync(cancellationToken); // Not before: etcd counts on the member until it is removed.
        else if (own.VoteOffer is not null && listed is { IsLearner: true })
            await PromoteAsync(view, listed, cancellationToken);
        else if (own.VoteOffer is null)
            return Retry;
        return Changing;
    }

    private NodeRecord? OwnRecord(ClusterView view) =>
        view.Nodes.GetValueOrDefault(local.Name).Value is { Intent: not NodeIntent.Evicted } own ? own : null;

    /// <summary>Tells the cluster whether this node could vote, before it has to.</summary>
    private async Task<TimeSpan?> CheckAsSpareAsync(NodeRecord own, CancellationToken cancellationToken)
    {
        if (own.VoteProblem is null)
        {
            if (!_isChecked && FindObstacle() is { } obstacle)
                await ReportAsync(obstacle, cancellationToken);
            (_isChecked, _problemSince) = (true, null);
            return null;
        }

        _problemSince ??= time.GetTimestamp();
        if (time.GetElapsedTime(_problemSince.Value) < _recheck)
            return Retry;
        _problemSince = null;
        var problem = FindObstacle()
            ?? await FindMismatchAsync(await members.AskAsync(cancellationToken), cancellationToken);
        await ReportAsync(problem, cancellationToken);
        if (problem is null && _recheck < LongestRecheck)
            _recheck *= 2;
        return Retry;
    }

    private Task ReportAsync(string? problem, CancellationToken cancellationToken) =>
        operations.UpdateNodeAsync(local.Name, node => node with { VoteProblem = problem }, cancellationToken);

    private string? FindObstacle() =>
        EtcdPrerequisites.Find(local.Identity.Address) switch
        {
            EtcdObstacle.NotInstalled => "the package etcd-server is not installed there",
            EtcdObstacle.PortInUse => "another program, such as etcd.service, uses port 2379 or 2380 there",
            _ => null,
        };

    private async Task<string?> FindMismatchAsync(ObservedVoters? observed, CancellationToken cancellationToken)
    {
        var installed = EtcdVersions.Parse(await EtcdVersions.InstalledAsync(time, cancellationToken));
        return installed is null ? "'etcd --version' fails there"
            : EtcdVersions.FindProblem(local.Name.Value, installed, observed?.OldestVersion) is null ? null
            : $"it has etcd {installed}, which cannot join a cluster that runs etcd {observed!.OldestVersion}";
    }

    private async Task StartAsync(ClusterView view, CancellationToken cancellationToken)
    {
        if ((FindObstacle() ?? await FindMismatchAsync(view.ObservedVoters, cancellationToken)) is { } problem)
        {
            await changes.TryAsync(view, new VoterStep.Release(local.Name, problem, problem), cancellationToken);
            return;
        }

        // The member must start with the present revocations.
        var json = RegistryJson.Default.RevocationRecord;
        if (await local.Registry.FindAsync(RegistryKeys.Revoked, json, cancellationToken) is { } revoked)
            local.Keys!.InstallRevocations(revoked.Value.List);

        await member.Turn.WaitAsync(cancellationToken);
        try
        {
            Clear();
            using var etcd = members.Connect(view);
            var peers = await EtcdMembers.AnnounceAsync(etcd, local.Name, local.Identity.Address, cancellationToken);
            member.Mark!.Raise(new Dictionary<string, long>(), time.GetUtcNow());
            member.Become(known =>
                known with
                {
                    Voter = true,
                    EtcdInitialCluster = peers,
                    EtcdInitialState = "existing",
                    Profile = view.Settings!.Profile,
                }
            );
            await member.Launcher!.EnsureRunningAsync(CancellationToken.None);
        }
        finally
        {
            member.Turn.Release();
        }
    }

    private async Task PromoteAsync(ClusterView view, ObservedMember learner, CancellationToken cancellationToken)
    {
        using var etcd = members.Connect(view);
        try
        {
            await etcd.PromoteAsync(learner.Id, cancellationToken);
        }
        catch (HoldfastException)
        {
            // It has not caught up yet. The coordinator limits how long that may take.
        }
    }

    private async Task DiscardAsync(CancellationToken cancellationToken)
    {
        await member.Turn.WaitAsync(cancellationToken);
        try
        {
            await member.Launcher!.StopAsync(CancellationToken.None);

            // Before the data goes: the founder's member would create a new store in an empty directory.
            member.Become(known => known with { Voter = false, EtcdInitialCluster = null, EtcdInitialState = null });
            Clear();
            journal.Add("etcd.stopped", $"Node {local.Name} is no longer a voter, and has stopped its etcd member.");
        }
        finally
        {
            member.Turn.Release();
        }
    }

    private void Clear()
    {
        if (Data.Clear(time.GetUtcNow()) is { } kept)
            journal.Add("etcd.damage-kept", $"The damaged etcd data of node {local.Name} is kept in {kept}.");
    }
}
