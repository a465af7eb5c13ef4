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
    private readonly Lock _gate = new();
    private (EtcdOptions Options, EtcdCluster Client)? _cluster;
    private CancellationTokenSource _tenure = new();

    /// <summary>Gets the supervisor of this node's member; null while it has none.</summary>
    public EtcdSupervisor? Supervisor => local.Identity.Voter ? supervisor : null;

    /// <summary>Gets the supervisor, also while there is no member; null if this node can never have one.</summary>
    public EtcdSupervisor? Launcher => supervisor;

    /// <summary>Gets a token that is cancelled when this node next gains or loses its member.</summary>
    public CancellationToken Tenure => _tenure.Token;

    public VoterSurvey Voters { get; } = new(local, time);

    /// <summary>Gets the mark of this node's copy of the store; null if it can never have one.</summary>
    public CopyMark? Mark => mark;

    /// <summary>Gets the lock for starting and stopping the member. A recovery keeps it.</summary>
    public SemaphoreSlim Turn { get; } = new(1, 1);

    /// <summary>The mark to report in the lease: 0 without a copy, null while the copy may be stale.</summary>
    public long? ProvenMark() =>
        Supervisor is null ? 0
        : condition.CopyProblem is null ? mark!.Own
        : null;

    /// <summary>Saves an identity with or without a member. The caller holds <see cref="Turn"/>.</summary>
    public void Become(Func<NodeIdentity, NodeIdentity> change)
    {
        local.Keep(change);
        supervisor!.Become(local.Identity);
        supervisor.Profile = local.StoreProfile;
        Interlocked.Exchange(ref _tenure, new()).Cancel();
        condition.CopyProblem = null;
    }

    /// <summary>Runs a loop whenever this node has a member, until cancelled.</summary>
    public async Task WhileMemberAsync(Func<CancellationToken, Task> loop, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(Tenure, cancellationToken);
            try
            {
                await (
                    Supervisor is null ? Task.Delay(Timeout.InfiniteTimeSpan, time, either.Token) : loop(either.Token)
                );
            }
            catch (OperationCanceledException) when (either.IsCancellationRequested) { }
        }
    }

    /// <summary>The node whose member is the leader; null when there is none or it cannot be asked.</summary>
    public async Task<string?> LeaderAsync(CancellationToken cancellationToken)
    {
        if (local.EtcdOptions is null || local.Feed.Current is null)
            return local.Identity.Store == StoreKind.Embedded ? local.Name.Value : null;
        try
        {
            var (options, cluster) = Connect();
            var status = await cluster
                .StatusAsync(options.Endpoints[0], cancellationToken)
                .WaitAsync(TimeSpan.FromMilliseconds(200), time, cancellationToken);
            return status.LeaderId == 0
                ? null
                : (await cluster.MembersAsync(cancellationToken))
                    .FirstOrDefault(member => member.Id == status.LeaderId)
                    ?.Name;
        }
        catch (Exception exception) when (exception is HoldfastException or TimeoutException or ObjectDisposedException)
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
        if (Supervisor is not { } running)
            return;
        running.Profile = profile;

        // A stopped member is started again even if the caller has gone.
        await RestartAsync(
            $"with timing profile {profile.Name}",
            () => running.EnsureRunningAsync(CancellationToken.None),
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
        _cluster?.Client.Dispose();
        _tenure.Dispose();
    }

    private (EtcdOptions Options, EtcdCluster Client) Connect()
    {
        lock (_gate)
        {
            var options = local.EtcdOptions!;
            if (_cluster is { } known && ReferenceEquals(known.Options, options))
                return known;
            _cluster?.Client.Dispose();
            _cluster = (options, new(options) { Timeout = AskLimit });
            return _cluster.Value;
        }
    }

    private async Task WaitForLeaderAsync(string purpose, CancellationToken cancellationToken)
    {
        var own = local.OwnMemberOptions!.Endpoints[0];
        using var member = new EtcdCluster(local.OwnMemberOptions) { Timeout = AskLimit };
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
