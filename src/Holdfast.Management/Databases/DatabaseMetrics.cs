using System.Text;
using Holdfast.Contracts.Databases;
using static Holdfast.Management.Api.MetricsText;

namespace Holdfast.Management.Databases;

/// <summary>The Prometheus metrics of replicated databases. An unknown value has no sample.</summary>
internal static class DatabaseMetrics
{
    public static void Write(StringBuilder text, IReadOnlyList<ReplicatedDatabase> databases)
    {
        Family(
            text,
            "holdfast_postgresql_health",
            "The health of a replicated database, as a label.",
            databases.Select(one => ($"{LabelOf(one)},health=\"{one.Health.ToString().ToLowerInvariant()}\"", 1d))
        );

        var known = databases.Where(one => one.Health != DatabaseHealth.Unknown).ToList();
        PerDatabase("accepts_writes", "Whether a primary accepts writes.", one => Flag(one.AcceptsWrites));
        PerDatabase("writes_blocked", "Whether commits wait for a standby.", one => Flag(one.WritesBlocked));
        PerDatabase("writes_stalled", "Whether no commit has completed for write-timeout.", one =>
            Flag(one.WritesStalled)
        );
        PerDatabase("can_fail_over", "Whether automatic failover is possible.", one => Flag(one.CanFailOver));
        PerDatabase("timeline", "The timeline of the last promotion.", one => one.Timeline);
        PerMember("primary", "Whether a member is the primary.", one => Flag(one.State == DatabaseMemberState.Primary));
        PerMember("streaming", "Whether a member streams from the primary.", one => Flag(one.IsStreaming));
        PerMember("synchronous", "Whether a member is a synchronous standby.", one => Flag(one.IsSynchronous));
        PerMember("pending_restart", "Parameters that wait for a restart.", one => one.PendingRestart.Count);
        PerMember("lag_bytes", "WAL that a standby has not flushed.", one => one.LagBytes);
        PerMember("replay_lag_bytes", "WAL that a standby has not replayed.", one => one.ReplayLagBytes);
        PerMember("replay_lag_seconds", "How far a standby's replay is behind.", one => one.ReplayLagSeconds);

        void PerDatabase(string name, string help, Func<ReplicatedDatabase, double?> value) =>
            Gauge(name, help, known.Select(database => (LabelOf(database), value(database))));

        void PerMember(string name, string help, Func<DatabaseMember, double?> value) =>
            Gauge(
                $"member_{name}",
                help,
                from database in known
                from member in database.Members
                select ($"{LabelOf(database)},node=\"{Label(member.Node)}\"", value(member))
            );

        void Gauge(string name, string help, IEnumerable<(string Labels, double? Value)> samples) =>
            Family(
                text,
                $"holdfast_postgresql_{name}",
                help,
                samples.Where(one => one.Value is not null).Select(one => (one.Labels, one.Value!.Value))
            );
    }

    private static double Flag(bool value) => value ? 1 : 0;

    private static string LabelOf(ReplicatedDatabase database) => $"database=\"{Label(database.Name)}\"";
}
