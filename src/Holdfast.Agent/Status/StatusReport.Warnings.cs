using Holdfast.Agent.Etcd;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Volumes;
using Holdfast.Cluster.Voting;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Volumes;

namespace Holdfast.Agent.Status;

/// <content>The cluster's warnings, each with its next step.</content>
internal sealed partial class StatusReport
{
    private static string MaintenanceWarning(string what, Maintenance maintenance, string end) =>
        $"{what} is in maintenance until {maintenance.Until.UtcDateTime:yyyy-MM-dd HH:mm} UTC"
        + $"{(maintenance.Reason is { } reason ? $" ({reason})" : "")}: automatic recovery is disabled. "
        + $"To end it: {end}";

    // A rewind's restore job exists until its server has passed the check.
    private static IEnumerable<string> RewoundRoles(ClusterView view) =>
        from job in view.Roles.Values.Select(role => role.Value)
        where !job.Deleting && job.Resources.Any(one => one.Properties.ContainsKey(RestoreJob.FinalPathKey))
        from affinity in job.Affinity
        select affinity.Role.Value;

    private IEnumerable<ClusterWarning> Warnings(
        ClusterView view,
        Observations seen,
        ObservedVoters? observed,
        IEnumerable<ReplicatedDatabase> databases,
        IEnumerable<ClusterVolume> volumes
    )
    {
        if (local.Feed.Trouble is { } trouble)
            yield return new($"The cluster store is unreachable: {trouble} Showing the last known state.");
        foreach (var (_, problem) in view.Roles.Keys.SelectMany(role => DataProblems.Of(view, role)))
            yield return new($"{problem.Message} {problem.Hint}");
        foreach (var problem in view.Roles.Values.SelectMany(role => ServiceProblem.Of(view, role.Value)))
            yield return new($"{problem.Message} {problem.Hint}", SuggestedAction.Show($"role:{problem.Role}"));
        if (view.Settings is { Stopped: true })
            yield return new(
                "The cluster is stopped: roles and jobs, including backups, do not run. To start it: "
                    + "holdfast cluster start",
                SuggestedAction.Start("cluster")
            );
        if (condition.AddressProblem is { } missing)
            yield return new($"{missing.Message} {missing.Hint}");
        if (condition.MemberWaits is { } waits)
            yield return new(waits);
        foreach (var role in view.Roles.Values.Select(role => role.Value).Where(role => role.WriteBack is not null))
            yield return new(
                $"{WriteBackRules.Held(role).Message} {WriteBackRules.Held(role).Hint}",
                SuggestedAction.Show($"role:{role.Name}")
            );
        foreach (var role in RewoundRoles(view))
            yield return new(
                $"A database rewind of role {role} is running or was interrupted, so its server may be stopped. "
                    + "Run 'holdfast recover status' on the node where it was started.",
                SuggestedAction.Show($"role:{role}")
            );
        foreach (var path in failsafePaths?.Warnings ?? [])
            yield return new(path);
        if (leaseMode.Warning is { } leaseWarning)
            yield return new(leaseWarning);
        else if (!keeper.Holds)
            yield return new(
                $"Node {local.Name} holds no lease: {keeper.Standing.Reason}. It runs no roles.",
                SuggestedAction.Show($"node:{local.Name}")
            );
        foreach (var problem in VoterRules.Describe(observed))
            yield return new($"{problem} {VoterRules.Hint}");
        if (local.Feed.Trouble is null) // The last known voters may have failed since.
        {
            foreach (var warning in VoterAdvice.Warnings(view with { ObservedVoters = observed }, seen.Wall))
                yield return new(warning);
        }

        if (view.Settings?.Maintenance is { } all && all.IsInEffect(seen.Wall))
            yield return new(
                MaintenanceWarning("The cluster", all, "holdfast cluster maintenance --end"),
                SuggestedAction.EndMaintenance("cluster")
            );
        foreach (var role in view.Roles.Values.Select(role => role.Value))
        {
            if (role.Maintenance is { } own && own.IsInEffect(seen.Wall))
                yield return new(
                    MaintenanceWarning($"Role {role.Name}", own, $"holdfast role maintenance {role.Name} --end"),
                    SuggestedAction.EndMaintenance($"role:{role.Name}")
                );
        }

        foreach (var node in view.Nodes.Values.Select(node => node.Value))
        {
            if (node.Quarantine is { } quarantine && seen.Wall < quarantine.Until && node.Intent != NodeIntent.Evicted)
                yield return new(
                    $"Node {node.Name} is in quarantine until {quarantine.Until.UtcDateTime:yyyy-MM-dd HH:mm} UTC: "
                        + $"it {quarantine.Reason}. Fix the cause, then: holdfast node resume {node.Name}",
                    SuggestedAction.Show($"node:{node.Name}")
                );
        }

        foreach (var node in view.Nodes.Values.Where(node => node.Value.Intent != NodeIntent.Evicted))
        {
            foreach (var problem in ProblemsOf(view, node.Value.Name))
                yield return new($"Node {node.Value.Name} {problem}.", SuggestedAction.Show($"node:{node.Value.Name}"));
        }

        foreach (
            var node in view
                .Nodes.Values.Select(node => node.Value)
                .Where(node => node is { PowerTrouble: not null, Intent: not NodeIntent.Evicted })
        )
            yield return new(
                $"The fence device of node {node.Name} {node.PowerTrouble}. "
                    + $"If {node.Name} fails, roles with 'fence: power' will wait for manual fencing confirmation.",
                SuggestedAction.Show($"power:{node.Name}")
            );
        foreach (
            var database in databases.Where(database =>
                database.Health is DatabaseHealth.Degraded or DatabaseHealth.Blocked
            )
        )
            yield return new(
                $"Database {database.Name} is {database.Health.ToString().ToLowerInvariant()}. "
                    + $"{string.Join(' ', database.Problems)} See: holdfast database status {database.Name}",
                SuggestedAction.Show($"postgresql:{database.Name}")
            );
        foreach (var disk in DiskStatus.All(view))
        {
            if (disk.Problems.Count > 0)
                yield return new(
                    $"Replicated disk {disk.Name} is {Phrases.Word(disk.Health)}. {string.Join(' ', disk.Problems)}",
                    SuggestedAction.Show($"replicated-disk:{disk.Name}")
                );
        }

        foreach (var volume in volumes)
        {
            if (volume.State == VolumeState.Degraded)
                yield return new(
                    $"Shared volume {volume.Name} is degraded. {string.Join(' ', volume.Problems)}",
                    SuggestedAction.Show($"shared-volume:{volume.Name}")
                );
            if (volume.InMaintenance)
                yield return new(
                    $"Shared volume {volume.Name} is in maintenance mode: only its attached node can use it. "
                        + $"To end it: holdfast volume maintenance {volume.Name} --end",
                    SuggestedAction.EndMaintenance($"shared-volume:{volume.Name}")
                );
        }

        foreach (var (role, question) in planner.Questions)
            yield return new(question.Sentence, SuggestedAction.FailBack($"role:{role}"));
        var failed = view
            .Placements.Values.Select(placement => placement.Value)
            .Where(placement => placement.Phase == PlacementPhase.Failed && view.Roles.ContainsKey(placement.Role.Role))
            .ToList();
        foreach (
            var (role, because) in planner.Waiting.Where(waiting =>
                !view.IsSync(waiting.Key) && !failed.Exists(placement => placement.Role == waiting.Key)
            )
        )
            yield return new($"Role {role} is waiting: {because.Sentence}", SuggestedAction.Show($"role:{role}"));
        foreach (var placement in failed)
        {
            // Most decisions that leave a role failed say themselves how it is started again.
            var (start, why) = (
                $"holdfast role start {placement.Role.Role}",
                placement.History.FirstOrDefault()?.Because.Sentence ?? "It exceeded its failover limit."
            );
            yield return new(
                $"Role {placement.Role.Role} failed: {why}"
                    + $"{(why.Contains(start, StringComparison.Ordinal) ? "" : $" Fix the cause, then: {start}")}",
                SuggestedAction.Start($"role:{placement.Role.Role}")
            );
        }
    }
}
