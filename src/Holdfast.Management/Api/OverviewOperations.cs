using System.Globalization;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Status;
using Holdfast.Management.Alerts;
using Holdfast.Management.Approvals;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Fleet;
using Holdfast.Management.History;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.People;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Api;

/// <summary>The first look, and the stream that keeps it true.</summary>
internal sealed class OverviewOperations(AgentLink agent, ClusterFollower follower, ServiceStanding standing, EventStream stream, AlertService alerts, AlertWatch watch, ComplianceWatch compliance, CoverageWatch coverage, FleetWatch fleet, ApprovalDesk approvals, HistoryKeeper history, TimeProvider time)
{
    /// <summary>Every one of them.</summary>
    public IEnumerable<Operation> All() =>
    [
        StatusApi.GetOverview.HandledBy((http, person) => LookAsync(person, http.RequestAborted)),
        StatusApi.Follow.StreamedBy(stream.SendAsync),
    ];

    private async Task<Overview> LookAsync(Person person, CancellationToken cancellationToken)
    {
        var cluster = follower.Status ?? await agent.CallAsync(ClusterApi.Get, cancellationToken);
        var failures = await agent.CallAsync(ClusterApi.ListFailures.With("pairs", false), cancellationToken);
        var jobs = await agent.CallAsync(JobApi.List, cancellationToken);
        var redundancy = Redundancy.Of(cluster, failures, watch.IsBound);
        var waiting = approvals.Waiting.ToList();
        var forMe = person.Level == AccessLevel.Admin && person.HasEyes ? waiting.Where(approval => !person.Is(approval.Principal)).ToList() : [];
        var stored = history.Report(cluster);
        var things = compliance.Things;
        var counts = Enum.GetValues<ComplianceState>().ToDictionary(state => state.ToString().ToLowerInvariant(), state => things.Count(thing => thing.State == state));
        if (things.Count(thing => thing.UnreachableVaults is not null) is > 0 and var unreachable) counts["vaultUnreachable"] = unreachable; // These are also counted by their state.
        // Backed up on schedule, and unknown only for lack of an RPO.
        var unjudged = things.Count(thing =>
            thing is { State: ComplianceState.Unknown, RpoSeconds: null, AgeSeconds: not null, Overdue: false });
        if (unjudged > 0) counts["withoutRpo"] = unjudged;
        var covered = coverage.Latest?.Summary;
        return new Overview(
            new ClusterLight(cluster.Name, cluster.Store, redundancy),
            await standing.LookAsync(cancellationToken),
            standing.Database with { Redundant = stored.Redundant, Complete = stored.Complete },
            counts,
            new Dictionary<string, int> { ["open"] = Open.Count(), ["critical"] = Open.Count(alert => alert.Severity == AlertSeverity.Critical), ["acknowledged"] = alerts.State.Alerts.Values.Count(alert => alert.Status == AlertStatus.Acknowledged) },
            JobAttention.Count(jobs, time.GetUtcNow()),
            [.. Open.Where(alert => covered is null || alert.Source != CoverageSignals.Source).OrderByDescending(alert => alert.Severity).Select(alert => new Need(alert.Severity.ToString().ToLowerInvariant(), alert.Signal.Sentence, alert.Signal.Hint, PageOf(alert.Signal.Subject), alert.Signal.Because)), .. CoverageNeeds(covered), .. forMe.Select(approval => new Need("warning", $"{approval.AskedBy} requests approval: {approval.What}.", "Review the request, then approve or reject it.", "/approvals")), .. NeedsOf(cluster), .. JobAttention.Needs(jobs), .. DeliveryProblems(), .. stored.Available ? stored.Warnings : []],
            new Dictionary<string, int> { ["waiting"] = waiting.Count, ["forMe"] = forMe.Count },
            covered,
            fleet.Latest?.Summarize());
    }

    internal static string PageOf(string subject) => subject.StartsWith(CoverageSignals.Prefix, StringComparison.Ordinal) ? "/coverage" : subject.Split(':') is [("job" or "role" or "node" or "vault") and var kind, var name] ? $"/{kind}s/{name}" : FleetSignals.PageOf(subject) ?? "/alerts";

    // One entry stands for all their alerts, and stays when those are acknowledged.
    private static Need[] CoverageNeeds(Contracts.Coverage.CoverageSummary? covered) => covered is { OpenGaps: > 0 }
        ? [new Need("warning", $"Backup coverage has {Plural.Of(covered.OpenGaps, "open gap")}.", "Close or accept each one.", "/coverage")]
        : [];

    private Need[] DeliveryProblems() => alerts.Report().Warning is { } warning
        ? [new Need("warning", warning, "Add or fix a channel under Alerts, then test it.", "/alerts?tab=channels")]
        : [];

    // What somebody acknowledged needs nobody else.
    private IEnumerable<Alert> Open => alerts.State.Alerts.Values.Where(alert => alert.Status == AlertStatus.Open);

    // What the cluster says by itself and no alert is about: questions, maintenance, roles that wait; and what alerts have not looked at yet.
    private IEnumerable<Need> NeedsOf(ClusterStatus cluster) =>
        from warning in cluster.WarningDetails ?? cluster.Warnings.Select(text => new ClusterWarning(text))
        where !HasAlert(warning.Action)
        let role = cluster.Roles.FirstOrDefault(known => warning.Action?.Subject == $"role:{known.Name}")
        select new Need("warning", warning.Message, null, role is null ? "/cluster" : $"/roles/{role.Name}",
            Action: warning.Action);

    // No alert asks for a failback, so none can stand in for that question.
    private bool HasAlert(SuggestedAction? action) =>
        action?.Subject.Split(':') is ["role" or "node", _] && action != SuggestedAction.FailBack(action.Subject)
        && alerts.State.Alerts.Values.Any(alert =>
            alert.Status is AlertStatus.Open or AlertStatus.Acknowledged && alert.Signal.Subject == action.Subject);
}
