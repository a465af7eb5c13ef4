using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>This node's part in etcd. Only a voter has a member of its own.</summary>
internal sealed class LocalMember(
    LocalNode local,
    NodeCondition condition,
    EtcdSupervisor? supervisor,
    CopyMark? mark,
    TimeProvider time
) : IDisposable
{
    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AskLimit = TimeSpan.FromMilliseconds(500);
    private readonly EtcdCluster? _cluster = local.EtcdOptions is { } options
        ? new(options) { Timeout = AskLimit }
        : null;

    public EtcdSupervisor? Supervisor => supervisor;

    public VoterSurvey Voters { get; } = new(local, time);

    /// <summary>Gets the mark of this voter's copy of the store.</summary>
    public CopyMark? Mark => mark;

    /// <summary>Gets the lock for starting and stopping the member. A recovery keeps it.</summary>
    public SemaphoreSlim Turn { get; } = new(1, 1);

    /// <summary>The mark to report in the lease: 0 without a copy, null while the copy may be stale.</summary>
    public long? ProvenMark() => condition.CopyProblem is null ? mark?.Own ?? 0 : null;

    /// <summary>The node whose member is the leader; null when there is none or it cannot be asked.</summary>
    public async Task<string?> LeaderAsync(CancellationToken cancellationToken)
    {
        if (_cluster is null || local.Feed.Current is null)
            return local.Identity.Store == StoreKind.Embedded ? local.Name.Value : null;
        try
        {
            var status = await _cluster
                .StatusAsync(local.EtcdOptions!.Endpoints[0], cancellationToken)
                .WaitAsync(TimeSpan.FromMilliseconds(200), time, cancellationToken);
            return status.LeaderId == 0
                ? null
                : (await _cluster.MembersAsync(cancellationToken))
                    .FirstOrDefault(member => member.Id == status.LeaderId)
                    ?.Name;
        }
        catch (Exception exception) when (exception is HoldfastException or TimeoutException)
        {
            return null;
        }
    }

    /// <summary>Refuses a member's restart if the leases show a quorum without it, but etcd does not.</summary>
    /// <exception cref="HoldfastException">Code <c>etcd.not-voting</c>.</exception>
    public async Task RequireSpareVoteAsync(ClusterView view, NodeName node, CancellationToken cancellationToken)
    {
        if (!HoldsQuorum(null))
            return; // The caller's own rules decide about nodes that are down, and about small clusters.
        var voters = await Voters.AskUntilAsync(HoldsQuorum, cancellationToken);
        if (HoldsQuorum(voters))
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "etcd.not-voting",
            string.Join(' ', [$"Restarting etcd on {node} would cost the quorum.", .. VoterRules.Describe(voters)]),
            VoterRules.Hint
        );

        bool HoldsQuorum(ObservedVoters? observed) =>
            StoreQuorum.Of(view with { ObservedVoters = observed }, node).Holds;
    }

    /// <summary>Saves a timing profile and restarts the member with it.</summary>
    /// <exception cref="HoldfastException">Code <c>store.unavailable</c>.</exception>
    public async Task UseProfileAsync(TimingProfile profile, CancellationToken cancellationToken)
    {
        local.Keep(known => known with { Profile = profile.Name });
        if (supervisor is null)
            return;
        supervisor.Profile = profile;

        // A stopped member is started again even if the caller has gone.
        await RestartAsync(
            $"with timing profile {profile.Name}",
            () => supervisor.EnsureRunningAsync(CancellationToken.None),
            cancellationToken
        );
    }

    /// <summary>
    /// Restarts the member and waits until it knows a leader. A member that is not running is not started: it waits
    /// for something, such as proof that its copy is current.
    /// </summary>
    /// <exception cref="HoldfastException">Code <c>store.unavailable</c>.</exception>
    public async Task RestartAsync(string purpose, Func<Task> restart, CancellationToken cancellationToken)
    {
        await Turn.WaitAsync(cancellationToken);
        try
        {
            if (!await supervisor!.IsRunningAsync(cancellationToken))
                throw new StoreUnavailableException(
                    $"The etcd member on {local.Name} is not running{(condition.MemberWaits is { } waits ? $": {waits}" : ".")}"
                );
            await restart();
        }
        finally
        {
            Turn.Release();
        }

        await WaitForLeaderAsync(purpose, cancellationToken);
    }

    public void Dispose()
    {
        Turn.Dispose();
        Voters.Dispose();
        _cluster?.Dispose();
    }

    private async Task WaitForLeaderAsync(string purpose, CancellationToken cancellationToken)
    {
        var own = local.EtcdOptions!.Endpoints[0];
        using var member = new EtcdCluster(local.EtcdOptions with { Endpoints = [own] }) { Timeout = AskLimit };
        using var limit = new CancellationTokenSource(StoreLimit, time);
        while (true)
        {
            try
            {
                if ((await member.StatusAsync(own, cancellationToken)).LeaderId != 0)
                    return;
            }
            catch (HoldfastException) when (!limit.IsCancellationRequested) { }

            if (limit.IsCancellationRequested)
                throw new StoreUnavailableException(
                    $"The etcd member on {local.Name} has not responded since it was restarted {purpose}."
                );
            await Task.Delay(TimeSpan.FromMilliseconds(50), time, cancellationToken);
        }
    }
}
