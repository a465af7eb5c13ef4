using Holdfast.Agent.Resources.Addresses;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Status;

/// <summary>Describes a replicated database from the cluster view, without I/O.</summary>
/// <param name="roleProblem">Why its role is not online; null if it is.</param>
/// <param name="isViewCurrent">Whether this node reaches the cluster store.</param>
internal sealed class DatabaseStatus(
    ClusterView view,
    Observations seen,
    RoleSpec role,
    string? roleProblem,
    bool isViewCurrent
)
{
    private readonly PostgresSettings _settings = PostgresSettings.Find(role)!;
    private readonly ReplicationRecord? _record = view.ReplicationOf(role.Name);
    private readonly MemberReport? _primary =
        isViewCurrent && view.ReplicationOf(role.Name) is { } record && Planner.IsUp(view, seen, record.Primary.Node)
            ? view.PrimaryReportOf(role.Name)
            : null;

    public ReplicatedDatabase Describe()
    {
        List<DatabaseMember> members = [.. role.PossibleOwners.Select(Describe)];
        var noFailover = WhyNoStandby(members) ?? WhyClusterPreventsFailover();
        var (health, problems) = Judge(members, noFailover);
        var addresses = AddressesOf(role).ToList();
        return new()
        {
            Name = role.Name.Value,
            Health = health,
            Problems = problems,
            MembersReady = Judge(members, WhyNoStandby(members)).Health == DatabaseHealth.Healthy,
            Warnings = isViewCurrent ? [.. DatabaseWarnings.Of(view, role, members)] : [],
            LostAtPromotion = [.. view.LossesOfPromotion(role.Name)],
            WritesStalled = _primary is { WritesStalled: true },
            HasRevokedPasswords = view.PasswordChanges.ContainsKey(role.Name),
            WriteTimeout = Durations.Format(_settings.WriteTimeout),
            Upgrade = _record?.Upgrade,
            Rewind = view.RewindOf(role.Name) is { } rewind ? DatabaseRewind.Of(role.Name.Value, rewind) : null,
            RollbackVersion = view.RollbackVersion(role.Name),
            Primary = _primary is null ? null : _record!.Primary.Node.Value,
            SystemId = _record?.SystemId,
            Timeline = _record?.Timeline,
            AcceptsWrites = _primary is { AdmitsClients: true, WritesBlocked: false, WritesStalled: false },
            WritesBlocked = _primary is { WritesBlocked: true },
            CanFailOver = _primary is not null && noFailover is null,
            Replication = _settings.Replication.Mode,
            OnStandbyLoss = _settings.Replication.OnStandbyLoss,
            SynchronousStandbys = _settings.Replication.SynchronousStandbys,
            MaxLagBytes = _settings.Replication.MaxLagBytes,
            Port = _settings.Port,
            HealthPort = _settings.HealthPort,
            Addresses = addresses,
            ReadAddresses =
            [
                .. view
                    .Roles.Values.Where(other => other.Value.StandbyOf == role.Name)
                    .SelectMany(other => AddressesOf(other.Value)),
            ],
            ConnectionString = ConnectionString(addresses),
            Parameters = _settings.Parameters,
            PgHba = _settings.PgHba,
            Members = members,
            Promotions = [.. (_record?.Promotions ?? []).Take(ReplicationRecord.PromotionsKept).Select(Describe)],
        };
    }

    private static IEnumerable<string> AddressesOf(RoleSpec owner) =>
        owner
            .Resources.Where(resource => resource.Type == AddressResourceType.TypeName)
            .Select(resource => AddressResourceType.PrefixOf(resource).Address.ToString());

    private static DatabasePromotion Describe(Promotion promotion) =>
        new(
            promotion.At,
            promotion.Kind,
            promotion.From?.Value,
            promotion.To.Value,
            promotion.Timeline,
            Lsn.Of(promotion.Fork.Lsn).ToString(),
            promotion.LostBytes,
            promotion.Kind is PromotionKind.AsynchronousFailover or PromotionKind.Forced
        );

    private static DivergedWalInfo Describe(DivergedWal wal) =>
        new(wal.Path, wal.Bytes, wal.Fork.Timeline, Lsn.Of(wal.Fork.Lsn).ToString(), wal.At);

    private string ConnectionString(List<string> addresses)
    {
        var common = $"port={_settings.Port} dbname=postgres sslmode=verify-full";
        var hosts = role.PossibleOwners.Select(node => view.Nodes.GetValueOrDefault(node).Value?.Address ?? node.Value);
        return addresses is [var address, ..]
            ? $"host={address} {common}"
            : $"host={string.Join(',', hosts)} {common} target_session_attrs=read-write";
    }

    private DatabaseMember Describe(NodeName node)
    {
        var isUp = Planner.IsUp(view, seen, node);
        var current = isViewCurrent && isUp ? view.CurrentReportOf(role.Name, node) : null;
        var last = view.ReportOf(role.Name, node);
        var lag = _primary is null || current is null ? null : view.StreamingLag(role.Name, node);
        var link = lag is null ? null : _primary!.Standbys.First(standby => standby.Node == node);
        return new()
        {
            Node = node.Value,
            State =
                current is not null ? StateOf(current.State)
                : !isViewCurrent ? DatabaseMemberState.Unknown
                : !isUp ? DatabaseMemberState.Down
                : InstanceState(node),
            IsStale = current is null,
            DataDirectory = _settings.DataOn(node),
            ReportedAt = last?.At,
            Version = last?.Version,
            Timeline = last?.Position?.Timeline,
            Lsn = (link?.FlushLsn ?? last?.Position?.Lsn) is { } lsn ? Lsn.Of(lsn).ToString() : null,
            IsStreaming = link is not null,
            LagBytes = lag,
            ReplayLagBytes = link is null ? null : Math.Max(0, _primary!.Position!.Value.Lsn - link.ReplayLsn),
            ReplayLagSeconds = link?.ReplayLag?.TotalSeconds,
            IsSynchronous = last?.CopyId is { } id && _record?.Synchronous.Contains(new(node, id)) == true,
            CanTakeOver = current is { State: MemberState.Standby } && CanTakeOver(node),
            Unfit = current is { State: MemberState.Standby } ? view.WhyUnfit(role.Name, node) : null,
            NeverPromote = _settings.Replication.NeverPromote.Contains(node),
            NeverSynchronous = _settings.Replication.NeverSynchronous.Contains(node),
            ApplyDelay = _settings.ApplyDelays.TryGetValue(node, out var delay) ? Durations.Format(delay) : null,
            IsDelaying = current is { IsDelaying: true },
            PendingRestart = current?.PendingRestart ?? [],
            Problem = current is null
                ? InstanceFailure(node)
                : UnknownTimeline(node, current) ?? current.Problem ?? MissingOn(node, current),
            DivergedWal = [.. (last?.Diverged ?? []).Select(Describe)],
        };
    }

    private string? UnknownTimeline(NodeName node, MemberReport report) =>
        _primary is not null && PromotionRules.IsAhead(_record!, node, report)
            ? "It is on a later timeline than the primary. If the cluster store went back in time, it may hold the "
                + $"newest commits. If it was promoted by hand, run: holdfast database reinit {role.Name} --node {node}"
            : null;

    private string? MissingOn(NodeName node, MemberReport report) =>
        view.MissingOnlyOn(role.Name, node).ToList() is [_, ..] missing
            ? $"It is unfit, because it lacks {string.Join(", ", missing.Select(one => one.What))}. "
                + $"Install that on {node}. A new locale also needs: holdfast database restart {role.Name}"
        : report.Findings?.Missing.FirstOrDefault(one => one.RefusesLogins) is { } needed
            ? $"Clients cannot log in, because it lacks {needed.What}"
        : null;

    private static DatabaseMemberState StateOf(MemberState reported) =>
        reported switch
        {
            MemberState.Primary => DatabaseMemberState.Primary,
            MemberState.Standby => DatabaseMemberState.Standby,
            MemberState.Starting => DatabaseMemberState.Starting,
            MemberState.Initializing => DatabaseMemberState.Initializing,
            MemberState.Cloning => DatabaseMemberState.Cloning,
            MemberState.Rewinding => DatabaseMemberState.Rewinding,
            MemberState.Stopped => DatabaseMemberState.Stopped,
            MemberState.Failed => DatabaseMemberState.Failed,
            _ => DatabaseMemberState.Unknown,
        };

    private DatabaseMemberState InstanceState(NodeName node) =>
        view.Placements.GetValueOrDefault(role.Name.On(node)).Value switch
        {
            { Phase: PlacementPhase.Failed } => DatabaseMemberState.Failed,
            null or { IsFree: true } => DatabaseMemberState.Stopped,
            { Phase: PlacementPhase.Releasing } => DatabaseMemberState.Stopping,
            _ => DatabaseMemberState.Starting,
        };

    private string? InstanceFailure(NodeName node) =>
        view.Placements.GetValueOrDefault(role.Name.On(node)).Value is { Phase: PlacementPhase.Failed } failed
            ? failed.History.FirstOrDefault()?.Because.Sentence
            : null;

    private bool CanTakeOver(NodeName node) =>
        (_primary is null || !PromotionRules.IsStale(view, role.Name, _record!))
        && view.WhyUnfit(role.Name, node) is null
        && PromotionRules.FailoverKind(view, seen, role.Name, node) is not null;

    private string? WhyNoStandby(List<DatabaseMember> members) =>
        _primary is null ? null
        : PromotionRules.WhyStale(view, role.Name, _record!) is { } stale ? $"{role.Name} {stale}"
        : !members.Exists(member => member.CanTakeOver) ? "no standby can take over"
        : null;

    private string? WhyClusterPreventsFailover() =>
        _primary is null ? null
        : MaintenanceMode.Of(view, role, seen.Wall) is not null ? "the role is in maintenance"
        : !StoreQuorum.Of(view, _record!.Primary.Node).Holds
            ? "the cluster would lose quorum with the primary; it needs another node or a witness"
        : null;

    private (DatabaseHealth Health, List<string> Problems) Judge(List<DatabaseMember> members, string? noFailover)
    {
        if (!isViewCurrent)
            return (DatabaseHealth.Unknown, ["The cluster store is unreachable, so the members' state is unknown."]);
        if (_primary is null && (role.Desired == DesiredState.Offline || ClusterStop.Covers(view, role.Name)))
            return (DatabaseHealth.Stopped, []);

        List<string> problems = [];
        if (_primary is { DiskStalled: true })
            problems.Add($"Writes have stalled, because the disk of {_record!.Primary.Node} completes none.");
        else if (_primary is { WritesBlocked: true })
            problems.Add("Writes are blocked until a synchronous standby is connected.");
        else if (_primary is not { AdmitsClients: true })
            problems.Add($"No primary admits clients{(roleProblem is null ? "" : $": {roleProblem.TrimEnd('.')}")}.");
        else if (roleProblem is not null)
            problems.Add($"The role is not online: {roleProblem.TrimEnd('.')}.");
        if (noFailover is not null)
            problems.Add($"Automatic failover is not possible: {noFailover}.");
        problems.AddRange(members.Select(ProblemOf).OfType<string>());

        var health = _primary switch
        {
            { WritesBlocked: true } or { WritesStalled: true } => DatabaseHealth.Blocked,
            not { AdmitsClients: true } => DatabaseHealth.Unavailable,
            _ => problems.Count == 0 ? DatabaseHealth.Healthy : DatabaseHealth.Degraded,
        };
        return (health, problems);
    }

    private string? ProblemOf(DatabaseMember member) =>
        member switch
        {
            { Problem: { } problem } => $"Member {member.Node}: {problem.TrimEnd('.')}.",
            { State: DatabaseMemberState.Failed } => $"Member {member.Node} has failed.",
            _ when !member.State.IsServing() => $"Member {member.Node} is {member.State.ToWord()}.",
            { State: DatabaseMemberState.Standby, IsStreaming: false, IsDelaying: false } when _primary is not null =>
                $"Member {member.Node} is not streaming from the primary.",
            { State: DatabaseMemberState.Standby, IsStreaming: true }
                when view.CurrentReportOf(role.Name, new(member.Node)) is { AdmitsClients: false } =>
                $"Member {member.Node} does not admit clients yet.",
            { LagBytes: { } lag } when lag > _settings.Replication.MaxLagBytes =>
                $"Member {member.Node} is {ByteSize.Describe(lag)} behind, more than max-lag.",
            _ => null,
        };
}
