using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Contracts.Status;

/// <summary>Answers the overview's questions for the CLI. What could not be read is unknown, never yes. Pure.</summary>
public static class StatusRules
{
    public const string Yes = "yes";
    private const string Partly = "partly";
    private const string Unknown = "unknown";
    private const string No = "no";
    private const int MostNamed = 2;

    private static readonly string[] WorstFirst = [No, Unknown, Partly, Yes];
    private const string PartlyOffline = "partly offline";

    private static readonly string[] Severities = ["critical", "warning", "info"];

    /// <param name="errors">Why the arguments that are null could not be read.</param>
    public static StatusSummary Of(
        ClusterStatus cluster,
        Overview? overview,
        ReplicatedDatabaseList? databases,
        SyncList? syncs,
        IEnumerable<Need> errors
    )
    {
        var needs = overview?.Needs ?? [.. cluster.Warnings.Select(text => new Need("warning", text, null, null))];
        return new(
            cluster.Name,
            Answer([
                .. ClusterChecks(cluster),
                Tally("Databases", "healthy", databases?.Databases.Select(one => (one.Name, Phrases.Word(one.Health)))),
                Tally("Sync", "working", syncs?.Syncs.Select(one => (one.Name, StateOf(one)))),
                overview is null ? NotKnown("Jobs") : JobCheck(overview.Jobs),
            ]),
            Answer(overview is null ? [NotKnown("Coverage"), NotKnown("Failover")] : ProtectionChecks(overview)),
            [.. errors.Distinct().Concat(needs).OrderBy(need => Array.IndexOf(Severities, need.Severity))]
        );
    }

    private static StatusCheck?[] ClusterChecks(ClusterStatus cluster)
    {
        // Without quorum, a node reports the last states that it saw.
        if (cluster.Store == "no-quorum")
            return [new("Cluster", No, "no quorum"), NotKnown("Roles")];
        var roles = cluster.Roles.Where(role => role.Resources is not [{ Type: JobRoles.ResourceType }]);
        var nodes = cluster.Nodes.Where(node => node.Kind != NodeKind.Client);
        var volumes = cluster.ClusterVolumes ?? [];
        return
        [
            cluster.Stopped ? new("Cluster", No, "stopped") : null,
            Tally("Roles", "online", roles.Select(role => (role.Name, StateOf(role, cluster))), state =>
                state is "starting" or "stopping" or "releasing" or "moving" or "migrating" or PartlyOffline
                    ? Partly
                    : No
            ),
            Tally("Nodes", "up", nodes.Select(node => (node.Name, node.State)), _ => Partly),
            Tally("Volumes", "online", volumes.Select(volume => (volume.Name, Phrases.Word(volume.State)))),
        ];
    }

    // A role keeps its last reported state until it is reassigned.
    private static string StateOf(RoleSummary role, ClusterStatus cluster) =>
        cluster.Nodes.Any(node => node.Name == role.Owner && node.State == "down") ? "its node is down"
        : role is { State: "offline", Desired: DesiredState.Offline } ? "stopped"
        : role.State == "online"
        && role.Resources.Any(one => one is { State: "offline", Type: not JobRoles.ResourceType })
            ? PartlyOffline
        : role.State;

    private static string StateOf(SyncInfo sync) =>
        sync.State is SyncCondition.Idle or SyncCondition.Scanning or SyncCondition.Syncing
            ? "working"
            : Phrases.Word(sync.State);

    private static StatusCheck JobCheck(IReadOnlyDictionary<string, int> jobs)
    {
        var problems = Counts(
            (jobs.GetValueOrDefault("failed24h"), "failed"),
            Count("retrying"),
            Count("blocked"),
            Count("incomplete")
        );
        var text = $"{jobs.GetValueOrDefault("running")} running{problems}{Counts(Count("paused"))}";
        return new("Jobs", problems.Length > 0 ? Partly : Yes, text);

        (int, string) Count(string state) => (jobs.GetValueOrDefault(state), state);
    }

    private static IEnumerable<StatusCheck?> ProtectionChecks(Overview overview)
    {
        yield return overview.Coverage is var (items, covered, open, accepted)
            ? new(
                "Coverage",
                open > 0 ? No
                    : accepted > 0 ? Partly
                    : Yes,
                $"{covered} of {items} protected, {Plural.Of(open, "open gap")}{Counts((accepted, "accepted"))}"
            )
            : NotKnown("Coverage");

        var (met, late, unreachable) = (Items("met"), Items("broken"), Items("vaultUnreachable"));
        var unsure = Items("unknown") - Items("withoutRpo");
        if (met + late + unsure + unreachable > 0)
            yield return new(
                "RPO",
                late + unreachable > 0 ? No
                    : unsure > 0 ? Unknown
                    : Yes,
                $"{met} met"
                    + Counts((late, "overdue"), (unreachable, "with an unreachable vault"), (unsure, "unknown"))
            );

        yield return overview.Fleet switch
        {
            null => null,
            { Reachable: false } => new("Fleet", No, "the fleet server does not answer"),
            { Machines: 0 } => new("Fleet", Partly, "no machines"),
            var (_, all, healthy) => new("Fleet", healthy < all ? No : Yes, $"{healthy} of {all} machines backed up"),
        };
        yield return overview.Cluster switch
        {
            { Redundancy.State: "single-node" } => new("Failover", Yes, "none, because this is a single node"),
            { State: "no-quorum" } => new("Failover", No, "no quorum"),
            { Redundancy: var redundancy } => new("Failover", redundancy.Ok ? Yes : Partly, redundancy.Sentence),
        };

        int Items(string state) => overview.Things.GetValueOrDefault(state);
    }

    /// <summary>Counts the healthy members and names the worst others. Null if there are no members.</summary>
    private static StatusCheck? Tally(
        string title,
        string healthy,
        IEnumerable<(string Name, string State)>? members,
        Func<string, string>? judge = null
    )
    {
        if (members?.ToList() is not { } all)
            return NotKnown(title);
        judge ??= state => state is "unavailable" or "blocked" or "held" or "failed" ? No : Partly;
        var others = (
            from member in all
            where member.State != healthy
            let verdict = member.State == "stopped" ? Yes : judge(member.State)
            orderby Array.IndexOf(WorstFirst, verdict)
            select (Verdict: verdict, Text: $"; {member.Name}: {member.State}")
        ).ToList();
        var text =
            $"{all.Count - others.Count} of {all.Count} {healthy}"
            + string.Concat(others.Take(MostNamed).Select(other => other.Text))
            + Counts((others.Count - MostNamed, "more"));
        return all.Count == 0 ? null : new(title, others.Count == 0 ? Yes : others[0].Verdict, text);
    }

    private static string Counts(params (int Count, string What)[] counts) =>
        string.Concat(counts.Where(one => one.Count > 0).Select(one => $", {one.Count} {one.What}"));

    private static StatusCheck NotKnown(string title) => new(title, Unknown, Unknown);

    private static StatusAnswer Answer(IEnumerable<StatusCheck?> candidates)
    {
        var checks = candidates.OfType<StatusCheck>().ToList();
        return new(WorstFirst.First(verdict => checks.Exists(check => check.Verdict == verdict)), checks);
    }
}
