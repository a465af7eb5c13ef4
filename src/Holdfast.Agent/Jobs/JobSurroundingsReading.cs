using System.Collections.Immutable;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>What a decision about a job heeds, from what a node knows of the cluster.</summary>
internal static class JobSurroundingsReading
{
    /// <summary>The surroundings of a job on a node.</summary>
    /// <param name="node">Its owner; null when it has none.</param>
    /// <param name="clockDoubt">Why that node's clock cannot be trusted; null when it can.</param>
    public static JobSurroundings Of(ClusterView view, JobSpec job, NodeName? node, string? clockDoubt = null) => new()
    {
        Calendars = view.Calendars.IsEmpty ? CalendarBook.Empty : new CalendarBook(view.Calendars.ToDictionary(calendar => calendar.Key, calendar => calendar.Value.Value)),
        Stopped = node is not null && view.StoppedSchedulers.TryGetValue(node.Value, out var stop) ? stop.Value.Sentence : null,
        Obstacle = node is { } at ? JobCompany.Find(view, job.Name, at) ?? ClockObstacle(job, at, clockDoubt) : null,
        Caps = [.. job.Caps.Select(cap => new CapUse(cap.Key, cap.Value, [.. AtWork(view, job).Where(other => (cap.Key != CapUse.Node || other.Node == node) && IsOfGroup(view, other.Job, cap.Key)).Select(other => other.Job)]))],
        Node = node is { } here && !view.IsMonitor(job.Name) && view.SettingsOf(here).Jobs is { } most ? new CapUse(CapUse.Node, most, [.. AtWork(view, job).Where(other => other.Node == here).Select(other => other.Job)], here) : null,
    };

    // Retention goes by the worker's system time.
    private static JobObstacle? ClockObstacle(JobSpec job, NodeName node, string? doubt) =>
        doubt is not null && job.Kind == PruneJob.Kind.Name ? new($"nothing is pruned because node {node} {doubt}", EndsWork: false) : null;

    private static IEnumerable<(RoleName Job, NodeName Node)> AtWork(ClusterView view, JobSpec except) => JobsAtWork.In(view).Where(work => work.Job != except.Name);

    private static bool IsOfGroup(ClusterView view, RoleName job, string group) =>
        view.Roles.TryGetValue(job, out var role) && role.Value.Resources.Any(resource => resource.Type == JobResourceType.TypeName && resource.Map("caps").ContainsKey(group));
}
