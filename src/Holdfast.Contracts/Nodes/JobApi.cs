using Holdfast.Contracts.Effects;
using Holdfast.Contracts.Logs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Nodes;

/// <summary>The operations on jobs, schedulers and calendars.</summary>
public static class JobApi
{
    private static readonly ApiGroup Group = new(ApiArea.Jobs, ApiServers.All);

    public static Contract<IReadOnlyList<JobInfo>> List =>
        new(Group, "/jobs", "Lists jobs.") { Query = [LogApi.OutputParameter] };

    public static Contract<JobDetail> Get =>
        new(Group, "/jobs/{job}", "Returns a job with its recent runs and current progress.")
        {
            Query = [LogApi.OutputParameter],
        };

    public static Contract<JobCalendar> GetCalendar =>
        new(Group, "/jobs/{job}/calendar", "Lists the past and scheduled runs of a job.")
        {
            Query = [("from", "Start time. Default: one day ago."), ("to", "End time. Default: one week from now.")],
        };

    public static Contract<JobRunAnswer> Run =>
        new(Group, "POST /jobs/{job}/run", Controls, [.. RoleEffects.JobActs], "Runs a job now.")
        {
            Query = [(FreshRuns.Parameter, "Set to true to get a run that begins after this request.")],
        };

    public static Contract<JobPauseRequest, Done> Pause =>
        new(Group, "POST /jobs/{job}/pause", Controls, [], "Pauses a job.");

    public static Contract<Done> Resume => new(Group, "POST /jobs/{job}/resume", Controls, [], "Resumes a job.");

    public static Contract<Done> Cancel =>
        new(Group, "POST /jobs/{job}/cancel", Controls, [], "Cancels the current run of a job.");

    public static Contract<IReadOnlyList<SchedulerInfo>> ListSchedulers =>
        new(Group, "/schedulers", "Lists each node's scheduler and its jobs.");

    public static Contract<Done> StartScheduler =>
        new(Group, "POST /schedulers/{node}/start", Controls, [], "Starts a node's scheduler.");

    public static Contract<SchedulerStopRequest, Done> StopScheduler =>
        new(Group, "POST /schedulers/{node}/stop", Controls, [], "Stops a node's scheduler.");

    public static Contract<IReadOnlyList<CalendarInfo>> ListCalendars =>
        new(Group, "/calendars", "Lists calendars and the jobs that use them.");

    public static Contract<Done> DeleteCalendar =>
        new(Group, "DELETE /calendars/{calendar}", Configures, [], "Deletes an unused calendar.");
}
