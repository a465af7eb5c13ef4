using System.Collections.Immutable;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Agent.Resources.Processes;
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

    private DatabaseSecrets? _secrets;
    private IPostgresServer? _server;
    private string? _bin;
    private (string[] Hosts, ServerCertificate Certificate)? _issued;
    private IReadOnlyList<string> _rejected = [];
    private SpoolKeeper? _spool;
    private string? _restartTag = heldTag;
    private bool _hasReachedEndOfWal;
    private long _configuredRevision;
    private long _sampledRevision;

    public IPostgresServer Server => _server ?? throw new InvalidOperationException("The member is not open.");

    public SpoolKeeper Spool => _spool ?? throw new InvalidOperationException("The member is not open.");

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
        _secrets ??= await services.OpenSecrets(view.Role, cancellationToken);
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
            (_server, _bin) = (services.CreateServer(OptionsOf(view.Settings, _secrets)), view.Settings.Bin);
        }

        if (HasAbandonedStep)
            await StopAsync(cancellationToken);
        HasAbandonedStep = false;
        Directory ??= await Server.InspectAsync(cancellationToken);
    }

    /// <summary>Samples the server. Returns false if a postmaster that was running has exited.</summary>
    public async Task<bool> ObserveAsync(CancellationToken cancellationToken)
    {
        var wasRunning = IsRunning;
        Sample = Directory?.State == DataDirectoryState.Ready ? await Server.SampleAsync(cancellationToken) : null;
        IsRunning = Sample is not null || await Server.IsRunningAsync(cancellationToken);
        _sampledRevision = _configuredRevision;
        _hasReachedEndOfWal |= Sample is { IsReplaying: false };
        if (IsRunning)
            return true;

        ForgetServer();
        return !wasRunning;
    }

    public async Task StartAsync(MemberView view, CancellationToken cancellationToken)
    {
        (_restartTag, IsOwnStart) = (RestartTagOf(view), true);
        await Server.StartAsync(ConfigurationOf(view, view.Upstream, StandbyNames(view)), cancellationToken);
        IsRunning = true;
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
        Directory = null;
    }

    public void SetDirectory(DataDirectory directory)
    {
        Directory = directory;
        foreach (var note in directory.Notes)
            AddEvent("database.note", note);
    }

    public Task FollowAsync(MemberView view, Upstream? upstream, CancellationToken cancellationToken) =>
        ConfigureAsync(view, ConfigurationOf(view, upstream, StandbyNames(view)), cancellationToken);

    public Task LeadAsync(MemberView view, ImmutableArray<NodeName> names, CancellationToken cancellationToken) =>
        ConfigureAsync(view, ConfigurationOf(view, null, names), cancellationToken);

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
            Position = Sample?.Position,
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
            Problem =
                Sample is { IsReplayPaused: true } ? "WAL replay is paused. Run: SELECT pg_wal_replay_resume()"
                : _rejected.Count > 0 ? string.Join(" ", _rejected)
                : _spool?.Problem ?? services.HealthPortProblems.GetValueOrDefault(view.Role),
            Diverged = [.. (Directory?.Diverged ?? []).Where(wal => Path.Exists(wal.Path)).Take(MostDiverged)],
        };

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
            await _server.DisposeAsync();
    }

    private static string RestartTagOf(MemberView view) => $"{view.Settings.RestartRequests}:{view.Settings.Bin}";

    /// <summary>
    /// A standby names itself, which no connection can satisfy. A server that is promoted by hand then confirms no
    /// commit, and the checkpointer already knows that commits wait when the real names are set (replication rule 6).
    /// </summary>
    private static ImmutableArray<NodeName> StandbyNames(MemberView view) =>
        view.Replication.Mode == ReplicationMode.Synchronous ? [view.Node] : [];

    private void ForgetServer() =>
        (Sample, IsRunning, IsOwnStart, AdmitsClients, _hasReachedEndOfWal) = (null, false, false, false, false);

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

    private ServerConfiguration ConfigurationOf(MemberView view, Upstream? upstream, ImmutableArray<NodeName> names)
    {
        string[] hosts = [.. view.Hosts];
        if (_issued is not { } issued || !issued.Hosts.SequenceEqual(hosts))
        {
            var (certificate, key) = _secrets!.IssueServerCertificate(context.Node, hosts);
            _issued = issued = (hosts, new(certificate, key));
        }

        return new()
        {
            Tag = RestartTagOf(view),
            Upstream = upstream,
            SynchronousStandbys = names,
            AdmitsClients = AdmitsClients,
            Parameters = view.Settings.Parameters,
            HbaLines = view.Settings.PgHba,
            Managed = WalArchiving.Settings(view.Cluster, view.Role),
            MaxSlotWalBytes = view.Settings.MaxSlotWalBytes,
            Certificate = issued.Certificate,
        };
    }

    private PostgresServerOptions OptionsOf(PostgresSettings settings, DatabaseSecrets secrets) =>
        new()
        {
            Cluster = services.ClusterId,
            Role = settings.Role,
            Node = context.Node,
            DataDirectory = settings.DataOn(context.Node),
            Port = settings.Port,
            User = settings.User,
            BinDirectory = settings.Bin,
            Credentials = new(
                DatabaseSecrets.AdminUser,
                secrets.AdminPassword,
                DatabaseSecrets.ReplicationUser,
                secrets.ReplicationPassword,
                secrets.CaCertificate
            ),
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
