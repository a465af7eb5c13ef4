using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Jobs;

/// <summary><c>holdfast calendar …</c></summary>
internal static class CalendarCommands
{
    public static VerbGroup Create() => new("calendar", "List and delete calendars. A calendar is a named set of days for schedules and blackouts; create one with 'holdfast apply'.", "holdfast calendar list", "holdfast calendar delete holidays-2026")
    {
        List(),
        Delete(),
    };

    private static Verb List() => new Verb("list", "List the calendars and the jobs that use them.", "holdfast calendar list")
        .Does((run, cancellationToken) => run.ShowAsync(JobApi.ListCalendars, all => JobText.WriteCalendars(all, run.Report), cancellationToken));

    private static Verb Delete()
    {
        var calendar = new Argument<string>("CALENDAR") { Description = "The calendar." };
        var yes = Confirmation.Option();
        return new Verb("delete", "Delete a calendar that no job uses.", "holdfast calendar delete holidays-2026") { calendar, yes }
            .Destructive((run, stop) => JobPreviews.DeleteCalendarAsync(run.Agent, run.Get(calendar), stop))
            .Does(async (run, cancellationToken) =>
            {
                Confirmation.Ask(run, yes, $"Delete calendar {run.Get(calendar)}?");
                run.Report.Done(await run.Agent.CallAsync(JobApi.DeleteCalendar.At(run.Get(calendar)), cancellationToken));
            });
    }
}
