using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Patterns;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>Plans the rewind of a database that is not replicated (ADR 169). Pure.</summary>
internal static class RewindPlanner
{
    private const double FixedSeconds = 30;
    private const double BytesPerSecond = 50 << 20;

    public static RecoveryPlan Plan(RewindFacts facts)
    {
        var (database, target) = (facts.Database, Phrases.Instant(facts.Target));
        RecoveryPlan plan = new()
        {
            Scenario = DatabaseScenario.Name,
            Title = $"Rewind database {database.Name} to {target} in role {database.Role}",
            Cluster = facts.Cluster.Name,
            ClusterId = facts.Cluster.Id,
            Blockers = [.. CheckCluster(facts), .. CheckDirectory(facts), .. CheckTarget(facts)],
        };
        if (plan.Blockers.Count > 0 || facts.Restore is not { Base.Snapshot: var backup } restore)
            return plan;

        var order = OrderOf(facts, restore);
        return plan with
        {
            Snapshots = [new(backup.LastingId, database.Name, "database", backup.Hostname, backup.Time, restore.Bytes)],
            Overwrites =
            [
                $"{database.Directory} of role {database.Role}, with all commits after {target}. "
                    + $"The present directory is kept as {order.Aside}.",
            ],
            Warnings = [.. facts.Warnings, .. restore.Warnings, .. Warnings(facts)],
            CancelEffect =
                $"Unless the restored server has passed its check, role {database.Role} returns to its "
                + "data directory from before the rewind.",
            EstimatedSeconds = FixedSeconds + restore.Bytes / BytesPerSecond,
            Parameters = order.ToParameters(),
        };
    }

    /// <summary>The times that can be restored instead of one in a gap of the log.</summary>
    public static string ChoicesAround(RewindFacts facts) =>
        facts.BaseTimes.Where(time => time > facts.Target).Order().ToList() is [var next, ..]
            ? $"Choose an earlier time, or one after {Phrases.Instant(next.AddSeconds(1))}."
            : "Choose an earlier time.";

    private static IEnumerable<string> CheckCluster(RewindFacts facts)
    {
        var (database, role) = (facts.Database, facts.Database.Role);
        if (facts.Cluster.RecordFormat < RecoveryFork.SinceFormat)
            yield return $"A rewind needs record format {RecoveryFork.SinceFormat}. Complete the cluster's upgrade.";
        if (facts.State.Maintenance is not null || facts.State.WriteBack is not null)
            yield return $"Role {role} is in maintenance or held by a volume recovery. End that first.";
        if (facts.Role.Volume is not null || facts.Role.Mode == RoleMode.Everywhere)
            yield return $"Role {role} runs on several nodes. Let the jobs run with the role of the server.";
        if (facts.Jobs.FirstOrDefault(job => job.StartsWith(JobPrefixOf(role), StringComparison.Ordinal)) is { } other)
            yield return $"Job {other} belongs to an unfinished rewind of role {role}. Resume or cancel that on its "
                + $"node. If that node is lost, run 'holdfast role delete {other}'.";
        else if (!ItemOrder.ServicesOf(facts.Role).Any())
            yield return $"Role {role} has no server that is set to online.";
        if (facts.LogJob is null)
            yield return $"No job saves the {database.Engine.LogName} of database {database.Name} into this vault.";
        else if (facts.LogJob.Status is JobStatus.Paused or JobStatus.Disabled)
            yield return $"Job {facts.LogJob.Name} is paused or stopped, so the present state cannot be saved.";
    }

    private static IEnumerable<string> CheckDirectory(RewindFacts facts)
    {
        const string Manually = "Use 'holdfast database restore' instead.";
        var data = facts.Database.Directory;
        var mountPoints = facts.Cluster.Volumes.Select(volume => volume.Path).Append(facts.Data?.MountPoint);
        if (facts.Data?.Kind == PathKind.Other || mountPoints.Contains(data))
            yield return $"{data} is a mount point or a symbolic link, so it cannot be moved aside. {Manually}";
        if (
            facts.Database.Logs.Any(job =>
                job.Options.ReadsSpool && PathParts.IsIn(PathParts.Clean(job.Options.Directory), data)
            )
        )
            yield return $"The WAL spool is inside {data}, so it would be moved aside too. {Manually}";
        if (facts.Restore?.OutsideDirectories is [_, ..] outside)
            yield return $"The database has files outside {data}: {string.Join(", ", outside)}. {Manually}";
        if (facts is { Data.FreeBytes: { } free, Restore.Bytes: var needed } && free < needed)
            yield return $"The restore needs {SizeText.Format(needed)} beside {data}, where {SizeText.Format(free)} "
                + "are free. Delete the directories that earlier rewinds have kept, or enlarge the disk.";
    }

    private static IEnumerable<string> CheckTarget(RewindFacts facts)
    {
        if (facts.Target > facts.Now)
            yield return $"{Phrases.Instant(facts.Target)} is in the future.";
        // A binary log has no timelines, so the base backup's log continues on the branch that the recovery left.
        else if (facts.Database.Engine.UsesBinaryLog && facts.Recoveries is [var first, ..] && first <= facts.Target)
            yield return $"The database was recovered at {Phrases.Instant(first)}, and no base backup ended between "
                + $"then and the target. {ChoicesAround(facts)}";
        else if (facts.Refusal is { } refusal)
            yield return refusal;
        else if (facts.Shortfall is { } ended && facts.Recoveries.Count > 0)
            yield return $"{ended} The database was recovered after its base backup. {ChoicesAround(facts)}";
        else if (facts.Shortfall is { } idle && facts.SavedUntil >= facts.Target)
            yield return $"{idle} Nothing was committed since, so there is nothing to undo.";
    }

    private static IEnumerable<string> Warnings(RewindFacts facts)
    {
        var (database, role) = (facts.Database, facts.Database.Role);
        if (facts.Shortfall is { } shortfall)
            yield return $"{shortfall} The rewind saves the rest first, and changes nothing if that does not reach "
                + "the target.";
        if (facts.State.State != "online")
            yield return $"Role {role} is not online, so its free space is not checked. The rewind starts its disks "
                + "first, and the whole role at the end.";
        yield return $"Configuration files in {database.Directory} return to the base backup's or are left behind, "
            + "and replicas of this server must be rebuilt.";
    }

    private static RewindOrder OrderOf(RewindFacts facts, RestoredDatabase restore)
    {
        var (database, data) = (facts.Database, facts.Database.Directory);
        // Every rewind that moves a directory records a fork, so no two of them have the same suffix.
        var lastFork = facts.Cluster.Forks?.Max(fork => (DateTimeOffset?)fork.At);
        var suffix = JobRuns.Digest($"{facts.Target.UtcTicks} {lastFork?.UtcTicks}");
        var (restored, id) = ($"{data}.rewind-{suffix}", restore.Base.Facts.Id);
        var point = new DatabaseWanted(
            database.Name,
            id,
            facts.Target,
            Timeline: restore.Timeline,
            Base: restore.Base.Snapshot.Id,
            ReplaceSource: true
        )
        {
            AcceptStatements = facts.AcceptsStatements,
        };
        var job = new RestoreJob(facts.LogJob!.Options.Vault, restored, null, [], Overwrite: false, point)
        {
            Programs = database.Bases[0].Options.Programs,
            FinalPath = data,
        };
        var description = $"Restore database {database.Name} to {restored}, and compare its point with the plan";
        return new(
            database.Role,
            database.Name,
            id,
            [.. ItemOrder.ServicesOf(facts.Role)],
            ItemOrder.Declare(JobPrefixOf(database.Role) + suffix, new(description, job), database.Role) with
            {
                ServerRole = database.Role,
            },
            restored,
            $"{data}.before-rewind-{suffix}",
            [.. database.Bases.Select(one => one.Name)],
            [.. database.Logs.Select(one => one.Name)]
        )
        {
            WasStopped = facts.State.Desired == DesiredState.Offline,
            LastFork = lastFork,
        };
    }

    // A role's name may already be as long as a job's can be.
    private static string JobPrefixOf(string role) => $"rewind-{JobRuns.Digest(role)}-";
}
