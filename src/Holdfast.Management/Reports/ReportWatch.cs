using System.Collections.Immutable;
using System.Text;
using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;
using Holdfast.Management.Api;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Reports;

/// <summary>Runs the scheduler, and publishes delivery problems as alerts and metrics.</summary>
internal sealed partial class ReportWatch(
    IReportStore store,
    ReportScheduler scheduler,
    ReportMailer mailer,
    AlertService alerts,
    ILogger<ReportWatch> logger
)
{
    private const string Source = "reports";
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private volatile Task _sending = Task.CompletedTask;

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            _sending = scheduler.SendDueAsync(cancellationToken);
            await _sending;
            await alerts.TellAsync(new AlertInput.Observed(Source, Signals()), cancellationToken);
            return Feed.Lookahead.Pause(pause => !scheduler.IsAnyDueWithin(pause), Interval);
        }
        catch (HoldfastException error)
        {
            LogNotSaved(logger, error.Message);
            return Interval;
        }
    }

    /// <summary>After cancellation, waits for a delivery that is under way, whatever its outcome.</summary>
    public Task DrainAsync() => Task.WhenAny(_sending);

    public void WriteMetrics(StringBuilder text) =>
        MetricsText.Family(
            text,
            "holdfast_report_failing",
            "Whether a scheduled report cannot be delivered.",
            from report in store.All
            select ($"report=\"{MetricsText.Label(report.Name)}\"", mailer.ProblemOf(report) is null ? 0 : 1d)
        );

    private ImmutableArray<AlertSignal> Signals() =>
        [
            .. from report in store.All
            let problem = mailer.ProblemOf(report)
            where problem is not null
            select new AlertSignal
            {
                Trigger = AlertTrigger.ReportFailed,
                Subject = $"report:{report.Name}",
                Sentence = $"Delivery of report {report.Name} is failing.",
                Because = problem,
                Hint = $"Fix channel {report.Schedule.Channel}. A report that nobody received is retried.",
            },
        ];

    [LoggerMessage(6563, LogLevel.Warning, "Cannot save the delivery state of reports: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string reason);
}
