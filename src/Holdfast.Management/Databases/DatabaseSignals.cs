using System.Collections.Immutable;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Databases;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Databases;

/// <summary>
/// The problems of replicated databases as alert signals. The rules' delays outlast a normal failover. What cannot be
/// judged, without a primary or without the cluster store, neither opens nor closes an alert. Pure.
/// </summary>
internal sealed class DatabaseSignals(IEnumerable<Alert> alerts, DateTimeOffset now)
{
    public const string Source = "databases";

    private static readonly TimeSpan LossAge = TimeSpan.FromDays(1);

    private readonly List<AlertSignal> _open =
    [
        .. alerts.Where(alert => alert.Holds && alert.Status != AlertStatus.Pending).Select(alert => alert.Signal),
    ];

    public ImmutableArray<AlertSignal> Of(IEnumerable<ReplicatedDatabase> databases) =>
        [
            .. databases
                .SelectMany(database =>
                    Losses(database).Concat(Conditions(database)).Append(RevokedPasswords(database))
                )
                .OfType<AlertSignal>(),
        ];

    private IEnumerable<AlertSignal?> Conditions(ReplicatedDatabase database) =>
        database.Health == DatabaseHealth.Stopped
            ? []
            :
            [
                NoPrimary(database),
                WritesBlocked(database),
                NoFailover(database),
                .. database.Members.Select(member => MemberDown(database, member)),
                .. database.Members.Select(member => MemberLag(database, member)),
            ];

    private static AlertSignal? RevokedPasswords(ReplicatedDatabase database) =>
        !database.HasRevokedPasswords
            ? null
            : Signal(
                database,
                AlertTrigger.DatabaseNoPrimary,
                "still has passwords that a revoked node knows",
                "Only a running primary can replace them.",
                $"Start the database. 'holdfast role explain {database.Name}' shows what it waits for."
            ) with
            {
                Subject = $"{SubjectOf(database)}/passwords",
            };

    private AlertSignal? NoPrimary(ReplicatedDatabase database)
    {
        if (database.Health == DatabaseHealth.Unknown)
            return FindOpen(AlertTrigger.DatabaseNoPrimary, SubjectOf(database));

        // Restoring the first primary from a backup can take hours.
        var isBeingCreated =
            database.Timeline is null
            && database.Members.Any(one => one is { State: DatabaseMemberState.Initializing, Problem: null });
        return database.Health != DatabaseHealth.Unavailable || isBeingCreated
            ? null
            : Signal(
                database,
                AlertTrigger.DatabaseNoPrimary,
                "has no primary",
                string.Join(' ', database.Problems),
                $"Start the members that are down. 'holdfast role explain {database.Name}' shows what it waits for."
            );
    }

    private AlertSignal? WritesBlocked(ReplicatedDatabase database)
    {
        if (database.Primary is null)
            return FindOpen(AlertTrigger.DatabaseWritesBlocked, SubjectOf(database));

        return !database.WritesBlocked && !database.WritesStalled
            ? null
            : Signal(
                database,
                AlertTrigger.DatabaseWritesBlocked,
                "blocks writes",
                string.Join(' ', database.Problems),
                database.WritesBlocked
                    ? "Bring a standby back. To accept commits without one, set 'on-standby-loss: continue'."
                    : $"Check the disk of {database.Primary}. 'holdfast role explain {database.Name}' shows why it does not fail over."
            );
    }

    private AlertSignal? NoFailover(ReplicatedDatabase database)
    {
        if (!database.AcceptsWrites)
            return FindOpen(AlertTrigger.DatabaseNoFailover, SubjectOf(database));
        if (database.CanFailOver)
            return null;

        var isAlone = !database.Members.Any(member => member.IsStreaming);
        return Signal(
            database,
            AlertTrigger.DatabaseNoFailover,
            isAlone ? $"accepts writes on {database.Primary} without a standby" : "cannot fail over automatically",
            string.Join(' ', database.Problems),
            StatusHint(database)
        );
    }

    private AlertSignal? MemberDown(ReplicatedDatabase database, DatabaseMember member)
    {
        var isUnjudged =
            database.Primary is null
            && member is { State: DatabaseMemberState.Standby or DatabaseMemberState.Starting, Problem: null };
        if (database.Health == DatabaseHealth.Unknown || isUnjudged)
            return FindOpen(AlertTrigger.DatabaseMemberDown, SubjectOf(database, member));

        var what = member switch
        {
            { State: DatabaseMemberState.Failed } => "has failed",
            _ when !member.State.IsServing() => $"is {member.State.ToWord()}",
            { State: DatabaseMemberState.Standby, IsStreaming: false, IsDelaying: false } => "is not streaming",
            { Problem: not null } => "has a problem",
            _ => null,
        };
        var cause = member.Problem ?? "It does not receive the primary's WAL.";
        return what is null
            ? null
            : Signal(database, member, AlertTrigger.DatabaseMemberDown, what, cause, StatusHint(database));
    }

    private AlertSignal? MemberLag(ReplicatedDatabase database, DatabaseMember member)
    {
        if (database.Primary is null)
            return FindOpen(AlertTrigger.DatabaseMemberLag, SubjectOf(database, member));

        return member.LagBytes is { } lag && lag > database.MaxLagBytes
            ? Signal(
                database,
                member,
                AlertTrigger.DatabaseMemberLag,
                "is lagging",
                $"It is {ByteSize.Describe(lag)} behind; max-lag is {ByteSize.Describe(database.MaxLagBytes)}.",
                $"Check the disk of {member.Node} and its network connection to {database.Primary}."
            )
            : null;
    }

    private IEnumerable<AlertSignal?> Losses(ReplicatedDatabase database) =>
        [
            .. database
                .Promotions.Where(promotion => promotion.MayHaveLostCommits && now - promotion.At < LossAge)
                .Select(promotion => DataLoss(database, promotion)),
            .. from member in database.Members
            from wal in member.DivergedWal
            where !IsUnacknowledged(wal, database)
            select DivergedWal(database, member, wal),
        ];

    // Each promotion has its own subject, so that acknowledging one loss does not hide the next.
    private static AlertSignal DataLoss(ReplicatedDatabase database, DatabasePromotion promotion) =>
        Signal(
            database,
            AlertTrigger.DatabaseDataLoss,
            promotion.LostBytes > 0
                ? $"lost at least {ByteSize.Describe(promotion.LostBytes)} of WAL when {promotion.To} was promoted"
                : $"may have lost commits when {promotion.To} was promoted",
            $"The promotion was {(promotion.Kind == PromotionKind.Forced ? "forced" : "asynchronous")}. "
                + $"Timeline {promotion.Timeline} has none of the former primary's commits after {promotion.Lsn}.",
            "Check the application's latest transactions. The former primary sets its WAL aside when it rejoins."
        ) with
        {
            Subject = $"{SubjectOf(database)}/timeline-{promotion.Timeline}",
        };

    private static AlertSignal DivergedWal(ReplicatedDatabase database, DatabaseMember member, DivergedWalInfo wal) =>
        Signal(
            database,
            member,
            AlertTrigger.DatabaseDivergedWal,
            $"set aside {ByteSize.Describe(wal.Bytes)} of diverged WAL",
            $"It had WAL after {wal.Lsn} on timeline {wal.Timeline} that the new primary lacks.",
            $"Inspect {wal.Path} on {member.Node} with pg_waldump, then delete it."
        ) with
        {
            Subject = $"{SubjectOf(database, member)}/{Path.GetFileName(wal.Path)}",
        };

    /// <summary>
    /// Whether the recorded promotions show that only lossless ones left the WAL behind. WAL that no promotion
    /// explains, such as that of a standby promoted by hand, may contain acknowledged commits.
    /// </summary>
    private static bool IsUnacknowledged(DivergedWalInfo wal, ReplicatedDatabase database)
    {
        var since = database.Promotions.Where(one => one.Timeline > wal.Timeline && one.At <= wal.At).ToList();
        return since.Count > 0
            && !since.Exists(one => one.MayHaveLostCommits)
            && database.Promotions.Any(one => one.Timeline <= wal.Timeline);
    }

    private AlertSignal? FindOpen(AlertTrigger trigger, string subject) =>
        _open.Find(signal => signal.Trigger == trigger && signal.Subject == subject);

    // Not "database:", because the overview hides a warning that starts with an alert's subject, even a pending one.
    private static string SubjectOf(ReplicatedDatabase database) => $"postgresql:{database.Name}";

    private static string SubjectOf(ReplicatedDatabase database, DatabaseMember member) =>
        $"{SubjectOf(database)}@{member.Node}";

    private static string StatusHint(ReplicatedDatabase database) =>
        $"Fix the problems that 'holdfast database status {database.Name}' lists.";

    private static AlertSignal Signal(
        ReplicatedDatabase database,
        AlertTrigger trigger,
        string what,
        string cause,
        string hint
    ) =>
        new()
        {
            Trigger = trigger,
            Subject = SubjectOf(database),
            Related = [$"role:{database.Name}"],
            Sentence = $"Database {database.Name} {what}.",
            Because = cause,
            Hint = hint,
        };

    private static AlertSignal Signal(
        ReplicatedDatabase database,
        DatabaseMember member,
        AlertTrigger trigger,
        string what,
        string cause,
        string hint
    ) =>
        new()
        {
            Trigger = trigger,
            Subject = SubjectOf(database, member),
            Related = [SubjectOf(database), $"role:{database.Name}", $"node:{member.Node}"],
            Sentence = $"Member {member.Node} of database {database.Name} {what}.",
            Because = cause,
            Hint = hint,
        };
}
