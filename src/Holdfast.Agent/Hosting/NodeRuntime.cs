using System.Collections.Immutable;
using Holdfast.Agent.Api;
using Holdfast.Agent.Backups;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Fencing;
using Holdfast.Agent.Health;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Logins;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Probes;
using Holdfast.Agent.Recovery;
using Holdfast.Agent.Rehearsals;
using Holdfast.Agent.Resources.Names;
using Holdfast.Agent.Roles;
using Holdfast.Agent.Tracing;
using Holdfast.Agent.Trust;
using Holdfast.Agent.Upgrades;
using Holdfast.Cluster;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Tracing;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Embedded;
using Holdfast.Store.Etcd;
using Holdfast.Store.Postgres;
using Holdfast.Store.Registry;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Hosting;

/// <summary>Everything that a node of a cluster runs, wired together; made when the machine has an identity.</summary>
internal sealed partial class NodeRuntime : IAsyncDisposable
{
    private static readonly TimeSpan SweepLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(30);
    private readonly AgentOptions _options;
    private readonly ILeash _leash;
    private readonly StoreFollower _follower;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly INodeClock _clock = NodeClock.Instance;
    private readonly EventJournal _journal;
    private readonly ILogger _logger;
    private readonly ProbeRunner _probes;
    private readonly PeerClient? _takeoverPeers;
    private readonly ProgressMonitor _progress;
    private readonly EtcdCluster? _leaderAsk;
    private readonly SecondKiller _secondKiller;
    private readonly LeftBehind _leftBehind;
    private readonly UdpFailsafeNetwork _failsafeNetwork;
    private readonly PromiseExchange _promises;
    private readonly MemberStart? _memberStart;
    private readonly JobSpool _spool;

    /// <summary>Takes over what was followed so far, and disposes it in the end.</summary>
    public NodeRuntime(StoreFollower follower, AgentOptions options, ILeash leash, EventJournal journal, ILoggerFactory loggers)
    {
        (_follower, _options, _leash, _journal) = (follower, options, leash, journal);
        var identity = follower.Identity;
        _logger = loggers.CreateLogger<NodeRuntime>();
        Node = new NodeName(identity.Node);
        journal.Node = identity.Node;
        var own = identity.Client ? TimingProfile.Client : TimingProfile.Find(identity.Profile);
        if (follower is { Keys: { } keys, EtcdOptions: { } etcd })
        {
            _leaderAsk = new EtcdCluster(etcd) { Timeout = TimeSpan.FromMilliseconds(500) };
            if (identity.Voter)
            {
                Etcd = new EtcdSupervisor(identity, keys, options.StateDirectory, own, leash, _time, journal);
                Mark = new CopyMark(Etcd.DataDirectory, options.RunDirectory);
            }
        }

        Registry = new ClusterRegistry(Traces.IsOn ? new TracedStore(follower.Store) : follower.Store);
        _progress = new ProgressMonitor(_clock);
        _failsafeNetwork = new UdpFailsafeNetwork(Node, name => Feed.Current?.View.Nodes.GetValueOrDefault(name).Value, _time);
        Keeper = new LeaseKeeper(Node, Registry, Feed, leash, own, _clock, _time, _progress, journal, loggers.CreateLogger<LeaseKeeper>(), ProvenMark) { Network = _failsafeNetwork };
        _promises = new PromiseExchange(Node, Feed, Keeper, _clock, _time);
        _failsafeNetwork.Handler = _promises.Answer;
        FailsafePaths = Keys is null ? null : new FailsafePathMonitor(Node, _failsafeNetwork, Feed, Keys, _time, journal);
        LeaseMode = new LeaseModeReporter(Node, Keeper, _promises, leash, _clock, _time, journal);
        _secondKiller = new SecondKiller(Keeper, leash, _clock, _time, journal, SweepWithoutLeash) { WasSuspendedAt = deadline => SuspensionMarker.Confirms(options.RunDirectory, deadline.ToLeash()) };
        Planner = new PlannerLoop(Node, Registry, Feed, Keeper, _clock, _time, _progress, journal, loggers.CreateLogger<PlannerLoop>()) { OnlyWatches = identity.Client };
        Peers = PeersWithin(PeerClient.InquiryLimit);
        _takeoverPeers = PeersWithin(PeerClient.TakeoverLimit);
        _probes = new ProbeRunner(_time);
        var ledgers = new JobRegistry(Registry);
        var files = new JobFiles(options.StateDirectory, options.RunDirectory);
        _spool = new JobSpool(files.Spool, ledgers, journal, _time);
        Jobs = new JobDesk(new JobDeskContext(ledgers, Feed, leash, _spool, files, Path.Combine(options.StateDirectory, "log"), Environment.ProcessPath!, journal, _time, (places, token) => Logins!.FindAsync(places, token)));
        Freezes = new DiskFreezes(Node, Feed, leash, journal, _time);
        var context = new RoleRunContext(Node, leash, _takeoverPeers is null ? LonelyPeers.Instance : _takeoverPeers, _probes, Path.Combine(options.StateDirectory, "log"), _clock, _time, journal, loggers.CreateLogger<RoleRun>(), Jobs, options.RunDirectory, Freezes) { WasSuspendedSince = Keeper.WasSuspendedSince };
        Runner = new RoleRunner(Registry, Feed, Keeper, Planner, context, _progress, loggers.CreateLogger<RoleRunner>());
        Operations = new ClusterOperations(Node, Registry, Feed, Planner, journal, _time);
        Declaring = new Declaring(Node, Operations, leash, Peers is null ? LonelyPeers.Instance : Peers, Peers, options.JudgeJob);
        Admission = new Admission(this, journal, _time);
        LeftBehind = identity.LeftBehind;
        _leftBehind = new LeftBehind(this, _time);
        if (Mark is { } copy) _memberStart = new MemberStart(this, _leftBehind, copy, journal, _time);
        Backups = new ClusterBackups(this, journal, _time);
        ClusterKey = new ClusterKeyKeeper(this, _time);
        PowerSwitches = Keys is null ? null : new FenceAgents(Registry, Feed, ClusterKey.CurrentAsync, _time);
        Logins = new VaultLogins(Registry, cancellationToken => Keys is null ? Task.FromResult((KeyHere, 0L)) : ClusterKey.CurrentAsync(cancellationToken));
        Certificates = new CertificateKeeper(this, journal, _time);
        MemberTrust = new MemberTrust(this);
        Stage = new RehearsalStage(this, options);
    }

    public NodeIdentity Identity => _follower.Identity;

    public NodeName Node { get; }

    /// <summary>Gets the timing of this node's leases: the cluster's, as soon as that is known.</summary>
    public TimingProfile Profile => Keeper.Profile;

    /// <summary>Gets the timing of this node's member of etcd; between the steps of a change it may be another one than that of the leases.</summary>
    public TimingProfile StoreProfile => TimingProfile.Find(Identity.Profile);

    /// <summary>Gets this node's keys; null with the embedded store, which speaks to nobody.</summary>
    public NodeKeys? Keys => _follower.Keys;

    public EtcdOptions? EtcdOptions => _follower.EtcdOptions;

    public EtcdSupervisor? Etcd { get; }

    /// <summary>Gets the mark of this voter's copy of the store; null when it has none.</summary>
    public CopyMark? Mark { get; }

    /// <summary>Gets whose turn it is to say whether this voter's member of etcd runs: it is started by one at a time, and not while the cluster is recovered here.</summary>
    public SemaphoreSlim MemberTurn { get; } = new(1, 1);

    /// <summary>Gets why this voter's member of etcd is not started, or why no node's is that this one could speak to; null when neither is known to be so.</summary>
    public string? MemberWaits => _leftBehind.LockedOut ?? _memberStart?.Waits;

    public ClusterRegistry Registry { get; }

    public ClusterFeed Feed => _follower.Feed;

    public LeaseKeeper Keeper { get; }

    public LeaseModeReporter LeaseMode { get; }

    /// <summary>Gets what tests the paths to the other nodes; null with the embedded store.</summary>
    public FailsafePathMonitor? FailsafePaths { get; }

    public PlannerLoop Planner { get; }

    public RoleRunner Runner { get; }

    public PeerClient? Peers { get; }

    public JobDesk Jobs { get; }

    public ClusterOperations Operations { get; }

    public Declaring Declaring { get; }

    public Admission Admission { get; }

    public ClusterBackups Backups { get; }

    public ClusterKeyKeeper ClusterKey { get; }

    public VaultLogins Logins { get; }

    /// <summary>Gets the key that secrets are sealed with, as this node has it: the cluster's, or of a cluster of one machine its own.</summary>
    public byte[] KeyHere => Keys?.LoadClusterKey() ?? OwnKey.Of(_options.StateDirectory);

    public CertificateKeeper Certificates { get; }

    public MemberTrust MemberTrust { get; }

    /// <summary>Gets what switches the other nodes off; null on a machine that is a cluster by itself.</summary>
    public IPowerSwitches? PowerSwitches { get; }

    public RehearsalStage Stage { get; }

    public DiskFreezes Freezes { get; }

    public ILeash Leash => _leash;

    /// <summary>Gets why this node is no part of the cluster any more, which went on without it; null when it is one.</summary>
    public string? LeftBehind { get; private set; }

    /// <summary>Gets or sets why the node API is not listening; null when the machine has its cluster address.</summary>
    public HoldfastException? AddressProblem { get; set; }

    /// <summary>Gets why nobody may change anything through this node now; null when anybody may.</summary>
    public string? Suspended { get; private set; }

    /// <summary>Takes no more requests, until the next agent.</summary>
    public void Suspend(string why) => Suspended = why;

    /// <summary>Ends this node's part in a store that the cluster has left: its vote, and its incarnation.</summary>
    public async Task LeaveBehindAsync(string reason, CancellationToken cancellationToken)
    {
        LeftBehind = reason;
        _journal.Add("node.left-behind", reason);
        try
        {
            _follower.Keep(known => known with { LeftBehind = reason }, _options.StateDirectory); // Also when nobody can be asked at the next start.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Log.NotKept(_logger, exception.Message); // Its vote ends all the same.
        }

        if (Etcd is { } etcd) await etcd.StopAsync(cancellationToken);
        var held = await _leash.GetStateAsync(cancellationToken);
        if (held.Incarnation != 0 && !held.Expired) await _leash.ExpireAsync(held.Incarnation, "the cluster was recovered without this node", cancellationToken);
    }

    /// <summary>Has this node's member of etcd begin anew as the others announced it, and vote once it has caught up.</summary>
    public void JoinAgain(PeerRejoinResponse given)
    {
        _follower.Keep(known => known with { EtcdInitialCluster = given.EtcdInitialCluster, EtcdInitialState = "existing", Voters = given.Voters }, _options.StateDirectory);
        Etcd!.Become(Identity);
        _ = Admission.VoteAsync(CancellationToken.None);
    }

    /// <summary>Runs until cancelled; then hands its roles over before it ends.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var ending = new CancellationTokenSource();
        if (_memberStart is { } start) await start.BeginAsync(stopping);
        Feed.StoreWentBack += reason => _ = Keeper.AbandonAsync(reason, CancellationToken.None);
        var held = await _leash.GetStateAsync(stopping);
        Runner.Adopt(held.Units);
        await RehearsalStage.ClearAsync(_leash, held.Units, stopping);
        if (_follower.Doubted is { } doubted && doubted.Incarnation == held.Incarnation) await _leash.ExpireAsync(held.Incarnation, doubted.Reason, stopping);
        var housekeeping = new Housekeeping(_journal, _time);
        Task KeepAsync(string what, Func<CancellationToken, Task> loop) => housekeeping.KeepAsync(what, loop, ending.Token);
        // An agent whose lease, plans or roles stand still has to end, so that the next one goes on; nothing else is worth that.
        List<Task> loops =
        [
            Keeper.RunAsync(ending.Token), Planner.RunAsync(ending.Token), Runner.RunAsync(ending.Token), _secondKiller.RunAsync(ending.Token),
            _promises.RunAsync(ending.Token), KeepAsync("lease events", LeaseMode.RunAsync),
            KeepAsync("membership check", _leftBehind.RunAsync), KeepAsync("voter list update", FollowVotersAsync), KeepAsync("timing profile update", FollowProfileAsync), KeepAsync("reactivation after restart", ActivateAsync),
            KeepAsync("evicted node cleanup", new EvictionKeeper(this, _journal, _time).RunAsync),
            KeepAsync("health monitoring", new HealthMonitor(Node, Registry, Feed, Keeper, LookAtMachine, _time, _journal).RunAsync),
            KeepAsync("cluster key update", ClusterKey.RunAsync), KeepAsync("certificate renewal", Certificates.RunAsync), KeepAsync("certificate authority update", new AuthorityKeeper(this, _journal, _time).RunAsync),
            KeepAsync("version reporting", new BuildKeeper(this, _journal, _time).RunAsync),
            KeepAsync("job result delivery", _spool.RunAsync), KeepAsync("unreadable record check", new RecordWatch(Feed, _journal).RunAsync),
        ];
        if (FailsafePaths is { } paths) loops.Add(KeepAsync("the failsafe network", paths.RunAsync));
        if (PowerSwitches is { } switches && !Identity.Client)
        {
            loops.Add(KeepAsync("power fencing", new PowerKeeper(Node, Registry, Feed, Keeper, Planner, switches, _time, _journal).RunAsync));
            loops.Add(KeepAsync("fence device monitoring", new PowerWatch(Node, Keeper, Planner, Operations, switches, _time, _journal).RunAsync));
            var nodeSettings = new NodeSettingsOperations(Operations, Registry, _journal, ClusterKey.CurrentAsync);
            loops.Add(KeepAsync("fencing settings from older builds", new FencingMigration(Node, Feed, Operations, nodeSettings, _journal, _time).RunAsync));
        }

        if (!Identity.Client) loops.Add(KeepAsync("daily configuration backup", new BackupKeeper(Node, Registry.Store, _options.StateDirectory, _journal, _time).RunAsync));
        if (!Identity.Client && _follower.Store is PostgresClusterStore database && PostgresAddress.Parse(Keys!.LoadStoreAddress()) is { IsFenced: true } address)
            loops.Add(KeepAsync("store database monitoring", new PromotedDatabase(database, new PostgresOptions { Address = address }, () => Feed.Current is null ? null : Feed.Position, stop => new ClusterRecovery(this, _options, _leash, _journal, _clock, _time).RecoverAsync(_ => Task.CompletedTask, stop), _journal, _time).RunAsync));
        if (Etcd is not null) loops.Add(KeepAsync("etcd maintenance", new UpkeepKeeper(new EtcdUpkeep(EtcdOptions!), _journal, _time).RunAsync));
        if (Mark is { } mark) loops.Add(KeepAsync("store copy tracking", new MarkKeeper(this, mark, _time).RunAsync));
        // The node's own names are a machine's matter; who only tries the product out leaves it as it is.
        if (Environment.IsPrivilegedProcess) loops.Add(KeepAsync("/etc/hosts", new HostsFile("/etc/hosts", Feed, _logger).RunAsync));
        _ = Admission.VoteAsync(ending.Token); // After the keeper has begun: it reads keys and makes a connection, and the lease does not wait.
        if (!Identity.Client && held.Units.All(unit => unit.Role is null)) _ = Runner.WarmUpAsync(); // Adopting a role has the same effect.
        var failed = await Task.WhenAny([.. loops, _follower.Following, Task.Delay(Timeout.InfiniteTimeSpan, _time, stopping)]);
        if (stopping.IsCancellationRequested) await new NodeShutdown(Node, Operations, Feed, Keeper, Runner, _time, _logger).RunAsync(hasPeers: Identity.Store != StoreKind.Embedded);
        await ending.CancelAsync();
        foreach (var loop in loops)
        {
            try
            {
                await loop;
            }
            catch (OperationCanceledException)
            {
            }
        }

        if (!stopping.IsCancellationRequested) await failed;
    }

    /// <summary>The node whose member leads the store; null when there is none, or it cannot be asked.</summary>
    public async Task<string?> StoreLeaderAsync(CancellationToken cancellationToken)
    {
        if (_leaderAsk is not { } etcd || Feed.Current is null) return Identity.Store == StoreKind.Embedded ? Node.Value : null;
        try
        {
            var status = await etcd.StatusAsync(EtcdOptions!.Endpoints[0], cancellationToken).WaitAsync(TimeSpan.FromMilliseconds(200), _time, cancellationToken);
            return status.LeaderId == 0 ? null : (await etcd.MembersAsync(cancellationToken)).FirstOrDefault(member => member.Id == status.LeaderId)?.Name;
        }
        catch (Exception exception) when (exception is HoldfastException or TimeoutException)
        {
            return null;
        }
    }

    /// <summary>What the leash tells without being asked.</summary>
    public void On(LeashEvent happened)
    {
        switch (happened)
        {
            case LeashEvent.UnitExited { Unit: EtcdSupervisor.Unit } exited when Etcd is { } etcd:
                _ = etcd.OnExitAsync(exited.ExitCode, MemberTurn, () => LeftBehind is not null, CancellationToken.None);
                break;
            case LeashEvent.UnitExited exited:
                Runner.OnExit(exited);
                Jobs.OnExit(exited);
                break;
            case LeashEvent.Expired expired:
                _secondKiller.OnExpired(expired.Incarnation);
                Runner.OnExpired(expired.Incarnation);
                Jobs.OnExpired();
                Keeper.OnExpired(expired.Incarnation, expired.Reason);
                break;
            case LeashEvent.Clean clean:
                _secondKiller.OnClean(clean.Incarnation);
                _journal.Add("lease.clean", $"All resources of incarnation {clean.Incarnation} were confirmed stopped {clean.Took.TotalMilliseconds:0} ms after its lease ended.");
                break;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _probes.Dispose();
        _failsafeNetwork.Dispose();
        MemberTurn.Dispose();
        _leaderAsk?.Dispose();
        Peers?.Dispose();
        _takeoverPeers?.Dispose();
        await _follower.DisposeAsync();
    }

    /// <summary>Keeps the list of voters that the store is reached through, and which store it is, also for the next start.</summary>
    private async Task FollowVotersAsync(CancellationToken cancellationToken)
    {
        while (Identity.Store != StoreKind.Embedded)
        {
            var state = Feed.Current;
            if (state is not null && LeftBehind is null)
            {
                var voters = state.View.Nodes.Values.Where(node => node.Value is { Voter: true, Intent: not NodeIntent.Evicted }).Select(node => node.Value.Address).Order(StringComparer.Ordinal).ToArray();
                var known = Identity;
                var isSame = voters.Length == 0 || voters.SequenceEqual(known.Voters.Order(StringComparer.Ordinal));
                if (!isSame) _follower.UseVoters(voters);
                var generation = state.View.Settings?.Generation ?? known.Generation;
                if (!isSame || generation != known.Generation || state.StoreId != known.StoreId)
                    _follower.Keep(before => before with { Voters = isSame ? before.Voters : voters, Generation = generation, StoreId = state.StoreId }, _options.StateDirectory);
            }

            await Feed.WaitForNewsAsync(state, cancellationToken);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _time, cancellationToken);
    }

    /// <summary>Leases have the timing that the cluster's settings name, from the next renewal after it was seen.</summary>
    private async Task FollowProfileAsync(CancellationToken cancellationToken)
    {
        while (!Identity.Client) // That has a timing of its own.
        {
            var state = Feed.Current;
            if (state?.View.Settings is { } settings && settings.Profile != Keeper.Profile.Name && TimingProfile.All.FirstOrDefault(profile => profile.Name == settings.Profile) is { } profile)
            {
                _journal.Add("profile.changed", $"Leases of node {Node} now use timing profile {profile.Name} instead of {Keeper.Profile.Name}.");
                Keeper.Profile = profile;
            }

            await Feed.WaitForNewsAsync(state, cancellationToken);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _time, cancellationToken);
    }

    /// <summary>Has this node's member of etcd run with another timing: remembered for the next start, then restarted, until it answers again.</summary>
    /// <exception cref="HoldfastException">Code <c>store.unavailable</c>: it does not run, or does not answer.</exception>
    public async Task UseStoreProfileAsync(TimingProfile profile, CancellationToken cancellationToken)
    {
        _follower.Keep(known => known with { Profile = profile.Name }, _options.StateDirectory);
        if (Etcd is not { } etcd) return;
        etcd.Profile = profile;
        await RestartMemberAsync($"with timing profile {profile.Name}", () => etcd.EnsureRunningAsync(CancellationToken.None), cancellationToken); // Once stopped it is started, whoever no longer waits.
    }

    /// <summary>Lets this node's member of etcd be restarted, and waits until it answers and knows a leader. One that does not run is not started: it waits for something, such as proof of its copy.</summary>
    /// <param name="why">What it is restarted for, for the error.</param>
    /// <exception cref="HoldfastException">Code <c>store.unavailable</c>: it does not run, or does not answer.</exception>
    public async Task RestartMemberAsync(string why, Func<Task> restart, CancellationToken cancellationToken)
    {
        await MemberTurn.WaitAsync(cancellationToken);
        try
        {
            if (!await Etcd!.IsRunningAsync(cancellationToken)) throw new StoreUnavailableException($"The etcd member on {Node} is not running{(MemberWaits is { } waits ? $": {waits}" : ".")}");
            await restart();
        }
        finally
        {
            MemberTurn.Release();
        }

        await UntilMemberAnswersAsync(why, cancellationToken);
    }

    private async Task UntilMemberAnswersAsync(string restarted, CancellationToken cancellationToken)
    {
        using var member = new EtcdCluster(EtcdOptions! with { Endpoints = [EtcdOptions.Endpoints[0]] }) { Timeout = TimeSpan.FromMilliseconds(500) };
        using var limit = new CancellationTokenSource(StoreLimit, _time);
        while (true)
        {
            try
            {
                if ((await member.StatusAsync(EtcdOptions!.Endpoints[0], cancellationToken)).LeaderId != 0) return;
            }
            catch (HoldfastException) when (!limit.IsCancellationRequested)
            {
            }

            if (limit.IsCancellationRequested) throw new StoreUnavailableException($"The etcd member on {Node} has not responded since it was restarted {restarted}.");
            await Task.Delay(TimeSpan.FromMilliseconds(50), _time, cancellationToken);
        }
    }

    /// <summary>The mark of this node's copy of the store: 0 when it has no copy, null while that may be an old one.</summary>
    private long? ProvenMark() => _memberStart?.Waits is null ? Mark?.Own ?? 0 : null;

    /// <summary>Ends every role without the leash, on a thread of its own because it blocks.</summary>
    private void SweepWithoutLeash() => new Thread(() =>
    {
        // A leash that stands still holds its mounts open: detached, their file systems live on, and write their old blocks under the next owner when it goes on.
        // What holds them ends with it, within K; this agent too, which its successor follows.
        if (LeashBackstop.Sweep(_options.RunDirectory, Keeper.KillTime / 2).Count > 0 && LeashBackstop.KillLeash()) return;
        foreach (var left in LeashBackstop.Sweep(_options.RunDirectory, SweepLimit)) Log.Left(_logger, left);
    }).Start();

    /// <summary>For what only a node with a lease does: waits for news, and while it has none for any change, since its own first renewal is what gives it one.</summary>
    /// <param name="seen">What is known.</param>
    /// <param name="holds">Whether the node had a lease when that was looked at.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task WaitForTurnAsync(FeedState? seen, bool holds, CancellationToken cancellationToken) =>
        holds ? Feed.WaitForNewsAsync(seen, cancellationToken) : Feed.WaitForChangeAsync(seen, cancellationToken);

    /// <summary>After an orderly shutdown the node had drained itself: back, it may host roles again.</summary>
    private async Task ActivateAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var (state, holds) = (Feed.Current, Keeper.Holds);
            if (holds && state is not null && state.View.Nodes.TryGetValue(Node, out var record))
            {
                if (record.Value is { ShuttingDown: false, StoppingSince: null }) break;
                await Operations.UpdateNodeAsync(Node, node => node with { ShuttingDown = false, StoppingSince = null, Intent = node.ShuttingDown ? NodeIntent.Active : node.Intent }, cancellationToken);
            }

            await WaitForTurnAsync(state, holds, cancellationToken);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _time, cancellationToken);
    }

    private HealthSample LookAtMachine()
    {
        var (disk, memory) = (MachineGauge.Disk(_options.StateDirectory), MachineGauge.Memory());
        return new(disk.Free, disk.Size, memory.Free, memory.Size, StoreTook: null);
    }

    private PeerClient? PeersWithin(TimeSpan limit) => Keys is { } keys ? new PeerClient(Node, keys, () => Feed.Current, _clock, limit) : null;

    private static partial class Log // Event ids 2400-2499: the node.
    {
        [LoggerMessage(2403, LogLevel.Warning, "Could not record that the cluster was recovered without this node; the next agent will check again: {Reason}")]
        public static partial void NotKept(ILogger logger, string reason);

        [LoggerMessage(2402, LogLevel.Critical, "{Left} could not be stopped after the lease ended")]
        public static partial void Left(ILogger logger, string left);
    }
}
