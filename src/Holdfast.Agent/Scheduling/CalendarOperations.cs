using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Scheduling;

/// <summary>Named calendars. They are declared like jobs (<c>holdfast apply</c>), and removed when no job names them any more.</summary>
internal sealed class CalendarOperations(LocalNode local, ClusterOperations operations, EventJournal journal)
{
    /// <summary>Every calendar.</summary>
    public IReadOnlyList<CalendarInfo> List()
    {
        var view = operations.Situation().View;
        return [.. view.Calendars.Values.Select(calendar => new CalendarInfo(calendar.Value.Name, calendar.Value.Days, calendar.Value.Except, [.. JobsOf(view, calendar.Value.Name).Select(job => job.Value)]))];
    }

    /// <summary>Removes one.</summary>
    /// <exception cref="HoldfastException">Codes <c>calendar.not-found</c>, <c>calendar.in-use</c>, <c>store.conflict</c>.</exception>
    public async Task<string> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        var view = operations.Situation().View;
        if (!view.Calendars.TryGetValue(name, out var calendar)) throw new HoldfastException(ErrorKind.NotFound, "calendar.not-found", $"There is no calendar {name}.", "See 'holdfast calendar list'.");
        if (JobsOf(view, name).ToList() is { Count: > 0 } jobs)
            throw new HoldfastException(ErrorKind.Conflict, "calendar.in-use", $"Calendar {name} is in use by {string.Join(", ", jobs)}.", "Remove it from those jobs first.");
        switch (await local.RetryingRegistry.Store.CommitAsync(new([new(RegistryKeys.Calendar(name), calendar.Revision)], [new(RegistryKeys.Calendar(name), null)]), cancellationToken))
        {
            case CommitOutcome.Conflict: throw new HoldfastException(ErrorKind.Conflict, "store.conflict", $"Calendar {name} was modified concurrently. Nothing was changed.", "Review it and try again.");
            case CommitOutcome.Unknown unknown: throw new StoreUnavailableException($"The calendar may or may not have been deleted: {unknown.Reason}");
        }

        await local.Feed.RefreshAsync(cancellationToken);
        journal.Add("calendar.deleted", $"Calendar {name} was deleted.");
        return $"Calendar {name} was deleted.";
    }

    private static IEnumerable<RoleName> JobsOf(ClusterView view, string calendar) =>
        view.Roles.Values.Where(role => JobReading.Find(role.Value)?.Job.Calendars.Contains(calendar) == true).Select(role => role.Value.Name);
}
