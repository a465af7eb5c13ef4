using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Databases;
using static Holdfast.Agent.Databases.MemberRequests;

namespace Holdfast.Agent.Databases;

/// <summary>Judges a request to rewind a database, and returns the record that carries it (ADR 146).</summary>
internal static class RewindRequests
{
    public static RewindRecord Begin(ClusterView view, Observations seen, RoleName name, DatabaseRewindRequest request)
    {
        Find(view, name);
        if (request is { TargetTime: null, TargetLsn: null, TargetXid: null, Timeline: null })
            throw Invalid("needs a target time, LSN, transaction or timeline.");
        UpgradeRequests.RequireFormat(view, name, "database rewind");
        Planner.RequireNoMaintenance(view, name, seen.Wall);
        RequireNone(view, name);

        var status = $"See 'holdfast database status {name}'.";
        if (view.ReplicationOf(name) is not { } record || view.PrimaryReportOf(name) is null)
            throw Refuse("no-primary", $"Database {name} has no running primary to rewind.", status);
        if (record.Upgrade?.IsRunning() == true)
            throw Refuse("upgrade-running", $"Database {name} is being upgraded or checked.", status);

        var (job, options, _) = DatabaseJobs
            .WalJobsOf(view, name)
            .FirstOrDefault(one => request.Job is null || one.Name.Value == request.Job);
        if (options is null || view.Ledgers.GetValueOrDefault(job).Value?.Hold is not null)
        {
            throw Refuse(
                "no-wal-job",
                options is null
                    ? $"No {$"job {request.Job}".TrimEnd()} backs up the WAL of database {name}."
                    : $"Job {job}, which backs up the WAL of database {name}, is paused.",
                "A rewind needs such a job and a base backup in its vault. See 'holdfast job list'."
            );
        }

        (string Key, string? Value)[] entries =
        [
            (RestoreSource.Vault, options.Vault.Location),
            (RestoreSource.PasswordFile, options.Vault.PasswordFile),
            (RestoreSource.Database, options.Name),
            (RestoreSource.Id, record.SystemId),
            (RestoreSource.TargetTime, request.TargetTime?.ToString("O", CultureInfo.InvariantCulture)),
            (RestoreSource.TargetLsn, request.TargetLsn),
            (RestoreSource.TargetXid, request.TargetXid?.ToString(CultureInfo.InvariantCulture)),
            (RestoreSource.Timeline, $"{request.Timeline ?? (uint)record.Timeline}"),
            (RestoreSource.ReplaceSource, "on"),
        ];
        var source = entries.Where(one => one.Value is not null).ToDictionary(one => one.Key, one => one.Value!);
        if (RestoreSource.Validate(source).FirstOrDefault() is { } problem)
            throw Invalid(problem);
        if (request is { Timeline: null, TargetTime: not null })
            source[RestoreSource.FollowsTime] = "on";
        return new()
        {
            Id = Guid.NewGuid().ToString("N"),
            Epoch = record.Epoch,
            Timeline = record.Timeline,
            Job = job,
            Source = source.ToImmutableSortedDictionary(),
        };
    }

    public static void RequireNone(ClusterView view, RoleName name)
    {
        if (view.RewindOf(name)?.IsRunning() == true)
            throw Refuse(
                "rewind-running",
                $"Database {name} is being rewound.",
                $"See 'holdfast database status {name}'."
            );
    }

    private static HoldfastException Invalid(string problem) =>
        new(ErrorKind.Invalid, "request.invalid", $"The rewind {problem}", "See 'holdfast database rewind --help'.");
}
