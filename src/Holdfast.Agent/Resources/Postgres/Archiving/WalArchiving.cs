using System.Globalization;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Jobs;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>How the members of a replicated role spool WAL for its backup jobs (ADR 77). Pure.</summary>
internal static class WalArchiving
{
    private const string Spool = MemberFiles.Spool;

    // Both programs skip files with this prefix.
    private const string Temporary = $"{Spool}/pgsql_tmp";

    /// <summary>Copies a file durably. The modification time is kept, because it tells which commits a segment holds.</summary>
    public const string SpoolCommand =
        $"mkdir -p {Spool} && cp -p %p {Temporary} && sync {Temporary} && mv -f {Temporary} {Spool}/%f && sync {Spool} .";

    /// <summary>The server's parameters. Archiving is always on, so that a new job needs only a reload.</summary>
    public static IReadOnlyDictionary<string, string> Settings(ClusterView view, RoleName role)
    {
        Dictionary<string, string> settings = new() { ["archive_mode"] = "always", ["archive_command"] = ":" };
        if (DatabaseJobs.WalJobsOf(view, role).Any())
        {
            var declared = view.Roles.TryGetValue(role.Role, out var spec) ? PostgresSettings.Find(spec.Value) : null;
            settings["archive_command"] = SpoolCommand;
            settings["archive_timeout"] = declared?.Parameters.GetValueOrDefault("archive_timeout") ?? "60";
        }

        return settings;
    }

    /// <summary>The segments that every WAL job of the role has stored.</summary>
    public static SpoolLimit StoredByAll(ClusterView view, RoleName role)
    {
        // Without a job nothing is known to be stored, and a job that is created again can still use the spool.
        if (view.ReplicationOf(role) is not { } record || !DatabaseJobs.WalJobsOf(view, role).Any())
            return default;

        var system = (long)ulong.Parse(record.SystemId, CultureInfo.InvariantCulture);
        var limit = SpoolLimit.Everything;
        foreach (var (name, _, _) in DatabaseJobs.WalJobsOf(view, role))
        {
            // Older figures may be about an abandoned history, or about an earlier database of that name.
            var figures = view
                .Ledgers.GetValueOrDefault(name)
                .Value?.Runs.Select(run => run.Figures)
                .FirstOrDefault(run =>
                    run.GetValueOrDefault(DatabaseJob.SystemFigure) == system
                    && run.GetValueOrDefault(DatabaseJob.TimelineFigure) == record.Timeline
                );
            if (figures is null)
                return default;
            limit = limit.Intersect(
                new(
                    figures.GetValueOrDefault(DatabaseJob.TimelineFigure),
                    figures.GetValueOrDefault(DatabaseJob.SegmentFigure),
                    figures.GetValueOrDefault(DatabaseJob.GapFirstFigure),
                    figures.GetValueOrDefault(DatabaseJob.GapLastFigure)
                )
            );
        }

        return limit;
    }
}
