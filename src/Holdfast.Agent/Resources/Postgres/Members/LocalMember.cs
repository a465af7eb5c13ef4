using System.Collections.Immutable;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>One member's server, what was last seen of it, and the configuration that it should have.</summary>
/// <param name="heldTag">The tag of a postmaster that an earlier agent started.</param>
internal sealed class LocalMember(ResourceContext context, MemberServices services, string? heldTag) : IAsyncDisposable
{
    private const string RequestedRestart = "the requested restart";

    // A busy member's report is stored every second.
    private const int MostDiverged = 20;

    // Replay leaves its wait for a moment at each commit.
    private static readonly TimeSpan DelayMemory = TimeSpan.FromSeconds(5);

    private readonly CatalogMonitor _catalogs = new(context.Time);
    private IPostgresServer? _server;
    private string? _bin;
    private ImmutableArray<LogicalSlot> _slots = [];
    private (bool IsRead, WalPosition? Position) _shutdown;
    private long? _delayingAt;
    private ClockReading _observed;
    private IReadOnlyList<string> _rejected = [];
    private SpoolKeeper? _spool;
    private string? _restartTag = heldTag;
    private bool _hasReachedEndOfWal;
    private long _configuredRevision;
    private long _sampledRevision;

    // Even looking at a file could hang.
    private bool IsDiskSuspect => Disk.IsHanging || _server?.IsStuck == true;

    public IPostgresServer Server => _server ?? throw new InvalidOperationException("The member is not open.");

    public SpoolKeeper Spool => _spool ?? throw new InvalidOperationException("The member is not open.");

    public MemberCredentials Credentials { get; } = new(services);

    /// <summary>Gets or sets the revision of the credentials that the server has applied.</summary>
    public long AppliedSecrets { get; set; }

    public DiskMonitor Disk => field ??= new(() => Server.ProbeDiskAsync(context.Abandoned));

    /// <summary>Gets whether the disk has completed no write for too long.</summary>
    public bool IsDiskStalled { get; private set; }

    public CatalogFindings? Findings => _catalogs.Findings;

    /// <summary>Gets the shutdown record from which the stopped server may resume (replication rule 15).</summary>
    public WalPosition? Resumable { get; private set; }

    /// <summary>Gets whether a delayed standby first applies the WAL that it holds, and streams only afterwards.</summary>
    public bool IsDelaying =>
        Sample is { StreamingFrom: null } && _delayingAt is { } at && context.Time.GetElapsedTime(at) < DelayMemory;

    public bool IsOpen => _server is not null;

    /// <summary>Gets the data directory; null until it is inspected, and while a step changes it.</summary>
    public DataDirectory? Directory { get; private set; }

    public DataCopy? Copy => Directory?.CopyId is { } id ? new(context.Node, id) : null;

    public bool IsRunning { get; private set; }

    /// <summary>Gets whether this keeper started the running postmaster.</summary>
    public bool IsOwnStart { get; private set; }

    public ServerSample? Sample { get; private set; }

    /// <summary>Gets whether <see cref="Sample"/> shows the true end of the local WAL.</summary>
    public bool IsAtEndOfWal => Sample is not null && _hasReachedEndOfWal;

    public bool AdmitsClients { get; set; }

    /// <summary>Gets or sets whether a cancelled step may still be running.</summary>
    public bool HasAbandonedStep { get; set; }

    public ImmutableArray<string> PendingRestart(MemberView view) =>
        Sample is null ? []
        : _restartTag == RestartTagOf(view) ? Sample.PendingRestart
        : Sample.PendingRestart.Add(RequestedRestart);

    /// <summary>Creates the server and inspects its directory, unless that is done.</summary>
    public async Task OpenAsync(MemberView view, CancellationToken cancellationToken)
    {
        if (await Credentials.RefreshAsync(view, cancellationToken))
            _server?.UseCredentials(Credentials.ForServer);
        if (_server is null)
        {
            // A running postmaster keeps what the previous agent reported, so that its clients are not thrown out.
            var earlier = view.Cluster.ReportOf(view.Role, view.Node);
            AdmitsClients = earlier is { AdmitsClients: true } && earlier.Position?.Timeline == view.Record?.Timeline;
            _spool = new(context, view.Settings.DataOn(view.Node), view.Settings.User, AddEvent);
        }

        if (_server is null || (!IsRunning && _bin != view.Settings.Bin))
        {
            await DisposeAsync();
            Directory = null;
            (_server, _bin) = (services.CreateServer(OptionsOf(view.Settings)), view.Settings.Bin);
        }

        if (HasAbandonedStep)
            await StopAsync(cancellationToken);
        HasAbandonedStep = false;
        Directory ??= await Server.InspectAsync(cancellationToken);
    }

    /// <summary>Samples the server. Returns false if a postmaster that was running has exited.</summary>
    public async Task<bool> ObserveAsync(MemberView view, CancellationToken cancellationToken)
    {
        var wasRunning = IsRunning;
        Sample = Directory?.State == DataDirectoryState.Ready ? await Server.SampleAsync(cancellationToken) : null;
        IsRunning = Sample is not null || await Server.IsRunningAsync(cancellationToken);
        _sampledRevision = _configuredRevision;
        _hasReachedEndOfWal |= Sample is { IsReplaying: false };
        if (Sample is not null)
            _slots = [.. Sample.Slots.Where(IsServable).Select(slot => new LogicalSlot(slot.Name, slot.IsFailover))];
        _delayingAt = Sample is { IsDelaying: true } ? context.Time.GetTimestamp() : _delayingAt;
        if (IsRunning)
        {
            ObserveDisk(view);
            return true;
        }

        ForgetServer();
        await FindResumableAsync(view, cancellationToken);
        return !wasRunning;
    }

    /// <summary>Looks at the catalogs if that is due. Call it only when no change of primary waits for this member.</summary>
    public void Survey() => _catalogs.Observe(Server, Sample!, context.Abandoned);

    public async Task StartAsync(MemberView view, CancellationToken cancellationToken)
    {
        BeginStart(view);
        await Server.StartAsync(StandbyConfiguration(view, view.Upstream), cancellationToken);
        IsRunning = true;
    }

    /// <param name="role">The context of the role, whose unit must exist before the server is writable.</param>
    public async Task ResumeAsync(
        MemberView view,
        WalPosition shutdown,
        ImmutableArray<NodeName> names,
        ResourceContext role,
        string tag,
        CancellationToken cancellationToken
    )
    {
        BeginStart(view);
        await Server.ResumeAsync(
            PrimaryConfiguration(view, names),
            shutdown,
            role.Unit,
            role.Warrant,
            tag,
            cancellationToken
        );
        IsRunning = true;
    }

    public Task KillAsync(CancellationToken cancellationToken)
    {
        ForgetServer();
        return Server.KillAsync(cancellationToken);
    }

    public async Task<WalPosition?> StopAsync(CancellationToken cancellationToken)
    {
        ForgetServer();
        return await Server.StopAsync(context.Resource.StopTimeout, cancellationToken);
    }

    /// <summary>Forgets the directory, so that no report names its copy and the next pass inspects it.</summary>
    public void ForgetDirectory()
    {
        ForgetServer();
        (Directory, _shutdown) = (null, default);
    }

    public void SetDirectory(DataDirectory directory)
    {
        Directory = directory;
        foreach (var note in directory.Notes)
            AddEvent("database.note", note);
    }

    public Task FollowAsync(MemberView view, Upstream? upstream, CancellationToken cancellationToken) =>
        ConfigureAsync(view, StandbyConfiguration(view, upstream), cancellationToken);

    public Task LeadAsync(MemberView view, ImmutableArray<NodeName> names, CancellationToken cancellationToken) =>
        ConfigureAsync(view, PrimaryConfiguration(view, names), cancellationToken);

    public void AddEvent(string kind, string message) =>
        services.Journal.Add(kind, message, context.Role.Name.Role.Value, context.Resource.Name.Value);

    public MemberReport Describe(MemberView view, MemberState state) =>
        new()
        {
            Incarnation = context.Warrant.Incarnation,
            State = state,
            At = context.Time.GetUtcNow(),
            SystemId = Directory?.SystemId,
            CopyId = Directory?.CopyId,
            Position = Sample?.Position ?? Resumable,
            IsResumable = Resumable is not null,
            IsDelaying = IsDelaying,
            DiskStalled = IsDiskStalled || _server?.IsStuck == true,
            ReplayLsn = Sample?.ReplayLsn,
            Upstream = Sample?.StreamingFrom is { } host
                ? view.Cluster.Nodes.Values.FirstOrDefault(node => node.Value.Address == host).Value?.Name
                : null,
            Standbys = Sample is { IsPrimary: true } ? [.. Sample.Standbys.OrderBy(link => link.Node)] : [],
            AdmitsClients = AdmitsClients && Sample is not null,
            PendingRestart = PendingRestart(view),
            SpecRevision = _sampledRevision,
            Version = Sample?.Version,
            Limits = Sample?.Limits,
            LowersLimits =
                Sample is { IsPrimary: true } primary
                && ResumeRules.AreSupported(view.Cluster)
                && LimitFloors
                    .Lowered(view.Settings.Parameters, primary.Limits)
                    .Intersect(primary.PendingRestart)
                    .Any(),
            Findings = Findings,
            Slots = _slots,
            SecretsRevision = AppliedSecrets,
            Kept = [.. (Directory?.Kept ?? []).Where(copy => IsDiskSuspect || Path.Exists(copy.Path))],
            Problem =
                IsDiskStalled ? $"Its disk completes no writes{(Disk.Error is { } error ? $" ({error})" : "")}."
                : Sample is not null && Server.IsDiskFull
                    ? $"Its disk is full, so writes fail. Extend the file system of {view.Settings.DataOn(view.Node)}."
                : Sample is { IsReplayPaused: true } ? "WAL replay is paused. Run: SELECT pg_wal_replay_resume()"
                : _rejected.Count > 0 ? string.Join(" ", _rejected)
                : _spool?.Problem ?? services.HealthPortProblems.GetValueOrDefault(view.Role),
            Diverged =
            [
                .. (Directory?.Diverged ?? []).Where(wal => IsDiskSuspect || Path.Exists(wal.Path)).Take(MostDiverged),
            ],
        };

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
    }

    private static string RestartTagOf(MemberView view) =>
        $"{view.Settings.RestartRequests}:{view.Settings.Bin}{(view.Replication.Delayed.Contains(view.Node) ? ":delayed" : "")}";

    /// <summary>
    /// A standby names itself, which no connection can satisfy. A server that is promoted by hand then confirms no
    /// commit, and the checkpointer already knows that commits wait when the real names are set (replication rule 6).
    /// </summary>
    private static ImmutableArray<NodeName> StandbyNames(MemberView view) =>
        view.Replication.Mode == ReplicationMode.Synchronous ? [view.Node] : [];

    private bool IsServable(SlotSample slot) => slot.IsUsable && (Sample!.IsPrimary || slot.IsSynchronized);

    private void ForgetServer()
    {
        (Sample, IsRunning, IsOwnStart, AdmitsClients, _hasReachedEndOfWal) = (null, false, false, false, false);
        (Resumable, IsDiskStalled) = (null, false);
        Disk.Reset();
    }

    private void BeginStart(MemberView view) =>
        (_restartTag, IsOwnStart, Resumable, _shutdown) = (RestartTagOf(view), true, null, default);

    private void ObserveDisk(MemberView view)
    {
        if (services.WasSuspendedSince(_observed))
            Disk.Reset();
        Disk.Observe(Sample, _observed = services.Clock.Now, view.Settings.WriteTimeout);

        // When all disks hang, the standbys must have said so before the primary does.
        var limit = view.Record?.Primary == Copy ? view.Settings.WriteTimeout : view.Settings.WriteTimeout / 2;
        if (IsDiskStalled == Disk.Stall >= limit)
            return;
        IsDiskStalled = !IsDiskStalled;
        if (IsDiskStalled)
            AddEvent(
                "database.disk-stalled",
                $"The disk of {view.Role} on {view.Node} has completed no write for {Durations.Format(limit)}."
            );
        else
            AddEvent("database.disk-resumed", $"The disk of {view.Role} on {view.Node} completes writes again.");
    }

    private async Task FindResumableAsync(MemberView view, CancellationToken cancellationToken)
    {
        if (Server.IsStuck || ResumeRules.ExpectedShutdown(view.Cluster, view.Role, Copy) is not { } expected)
            return;
        try
        {
            if (!_shutdown.IsRead)
                _shutdown = (true, await Server.ReadShutdownAsync(cancellationToken));
            Resumable = _shutdown.Position == expected ? expected : null;
        }
        catch (HoldfastException)
        {
            _shutdown = (true, null); // An ordinary start reports the cause.
        }
    }

    private async Task ConfigureAsync(
        MemberView view,
        ServerConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
        var rejected = await Server.ConfigureAsync(configuration, cancellationToken);
        foreach (var problem in rejected.Except(_rejected))
            AddEvent("database.setting-rejected", problem);
        (_rejected, _configuredRevision) = (rejected, view.SpecRevision);
    }

    private ServerConfiguration StandbyConfiguration(MemberView view, Upstream? upstream) =>
        ConfigurationOf(view, StandbyNames(view), MemberOverrides.ForStandby(view, Sample)) with
        {
            Upstream = upstream,
        };

    private ServerConfiguration PrimaryConfiguration(MemberView view, ImmutableArray<NodeName> names) =>
        ConfigurationOf(view, names, MemberOverrides.ForPrimary(view, Sample, names));

    private ServerConfiguration ConfigurationOf(
        MemberView view,
        ImmutableArray<NodeName> names,
        Dictionary<string, string> overrides
    ) =>
        new()
        {
            Tag = RestartTagOf(view),
            SynchronousStandbys = names,
            AdmitsClients = AdmitsClients,
            Parameters = view.Settings.Parameters,
            Overrides = overrides,
            HbaLines = view.Settings.PgHba,
            Managed = WalArchiving.Settings(view.Cluster, view.Role),
            MayLowerLimits = ResumeRules.AreSupported(view.Cluster),
            MaxSlotWalBytes = view.Settings.MaxSlotWalBytes,
            Certificate = Credentials.CertificateFor(view),
        };

    private PostgresServerOptions OptionsOf(PostgresSettings settings) =>
        new()
        {
            Cluster = services.ClusterId,
            Role = settings.Role,
            Node = context.Node,
            DataDirectory = settings.DataOn(context.Node),
            Port = settings.Port,
            User = settings.User,
            BinDirectory = settings.Bin,
            Credentials = Credentials.ForServer,
            AddEvent = AddEvent,
            Leash = context.Leash,
            Unit = context.Unit,
            Warrant = context.Warrant,
            RunDirectory = context.RunDirectory,
            StateDirectory = services.StateDirectory,
            LogFile = ProgramLog.Of(context.LogDirectory, context.Role.Name, context.Resource.Name),
            Holdfast = [Environment.ProcessPath!],
            Time = context.Time,
        };
}
