using System.Collections.Immutable;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>Computes the next runs of a schedule with the code that reads and plans jobs.</summary>
internal static class SchedulePreview
{
    private const int Count = 3;

    public static ScheduleRuns Of(string when, string? zone, DateTimeOffset now)
    {
        var resource = new ResourceSpec
        {
            Name = new ResourceName("job"),
            Type = JobRoles.ResourceType,
            Properties = ImmutableSortedDictionary<string, PropertyValue>
                .Empty.Add("schedule", PropertyValue.Of(when))
                .Add("zone", PropertyValue.Of(zone ?? "UTC")),
        };
        if (JobReading.Read(new RoleName("preview"), resource, out var problems) is not { } job)
            return new([], string.Join(' ', problems.Select(problem => problem.Message)));

        // The later runs of these schedules depend on how long each one takes.
        var count = job.Schedule is JobSchedule.Continuous or JobSchedule.Every { FromEnd: true } ? 1 : Count;
        List<DateTimeOffset> runs = [];
        while (runs.Count < count && job.NextDue(runs.Count == 0 ? now : runs[^1], null, CalendarBook.Empty) is { } due)
            runs.Add(due);
        return new(runs, null);
    }
}
