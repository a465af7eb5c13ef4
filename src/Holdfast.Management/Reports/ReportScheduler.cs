using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Alerts;
using Holdfast.Management.Link;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Reports;

/// <summary>Sends the reports that are due. A period stays due until the mail server has accepted it (ADR 131).</summary>
internal sealed partial class ReportScheduler(
    IReportStore store,
    IReportSource source,
    ReportMailer mailer,
    TimeProvider time,
    ILogger<ReportScheduler> logger
)
{
    public static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(5);
    public static readonly TimeSpan MaxSettleTime = TimeSpan.FromMinutes(5);

    /// <summary>The time for the last runs of a period to reach the history.</summary>
    private static readonly TimeSpan CollectionDelay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Guid, long> _dueSince = [];
    private readonly Dictionary<Guid, (long At, ReportSchedule Schedule, AlertChannel? Channel)> _failures = [];
    private (Guid Id, Func<ScheduledReport, ScheduledReport> Change)? _unsaved;

    /// <exception cref="HoldfastException">The store cannot be written. Call again later.</exception>
    public async Task SendDueAsync(CancellationToken stopping)
    {
        // A planned stop lets a delivery finish and be saved, so that the next owner does not repeat it.
        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        await using var registration = stopping.Register(() => grace.CancelAfter(ShutdownGrace));

        await SaveOutcomeAsync(grace.Token);
        if (AgentClock.IsInDoubt(time))
            return;
        foreach (var scheduled in store.All.Where(scheduled => !IsBackingOff(scheduled)))
        {
            try
            {
                await SendIfDueAsync(scheduled, stopping, grace.Token);
            }
            catch (Exception error) when (!stopping.IsCancellationRequested)
            {
                var reason = error is AlertDeliveryException failed ? failed.Reason : error.Message.TrimEnd('.');
                LogNotSent(logger, scheduled.Name, reason);
                _failures[scheduled.Id] = (
                    time.GetTimestamp(),
                    scheduled.Schedule,
                    mailer.ChannelOf(scheduled.Schedule)
                );
                _unsaved = (scheduled.Id, stored => stored with { Error = ReportSections.Sanitize(reason) });
            }

            await SaveOutcomeAsync(grace.Token);
        }
    }

    /// <summary>Whether a report is due now or will be within some time. An unknown time zone counts as due.</summary>
    public bool IsAnyDueWithin(TimeSpan pause)
    {
        var at = time.GetUtcNow() + pause - CollectionDelay;
        try
        {
            return store.All.Any(scheduled => scheduled.DuePeriod(at) is not null);
        }
        catch (HoldfastException)
        {
            return true;
        }
    }

    private async Task SendIfDueAsync(ScheduledReport scheduled, CancellationToken stopping, CancellationToken grace)
    {
        var now = time.GetUtcNow();
        if (scheduled.DuePeriod(now - CollectionDelay) is not { } period)
            return;
        _dueSince.TryAdd(scheduled.Id, time.GetTimestamp());
        if (!source.IsSettled && time.GetElapsedTime(_dueSince[scheduled.Id]) < MaxSettleTime)
            return;
        var report = await source.BuildAsync(period, stopping);

        // The store refuses this write from a former owner, which therefore sends nothing.
        await store.UpdateAsync(scheduled.Id, stored => stored with { LastAttempt = now }, stopping);
        if (!store.All.Contains(scheduled with { LastAttempt = now }))
            return; // It was changed or deleted meanwhile.

        var rejected = await mailer.SendAsync(scheduled, report, grace);
        _unsaved = (scheduled.Id, stored => stored with { CoveredUntil = period.To, LastSent = now, Error = rejected });
        _dueSince.Remove(scheduled.Id);
        _failures.Remove(scheduled.Id);
        LogSent(logger, scheduled.Name, scheduled.Schedule.Channel);
    }

    // A corrected schedule or channel is tried at once.
    private bool IsBackingOff(ScheduledReport scheduled) =>
        _failures.TryGetValue(scheduled.Id, out var failure)
        && failure.Schedule == scheduled.Schedule
        && failure.Channel == mailer.ChannelOf(scheduled.Schedule)
        && time.GetElapsedTime(failure.At) < RetryInterval;

    private async Task SaveOutcomeAsync(CancellationToken cancellationToken)
    {
        if (_unsaved is var (id, change))
            await store.UpdateAsync(id, change, cancellationToken);
        _unsaved = null;
    }

    [LoggerMessage(6561, LogLevel.Information, "Sent report {Name} to channel {Channel}")]
    private static partial void LogSent(ILogger logger, string name, string channel);

    [LoggerMessage(6562, LogLevel.Warning, "Cannot send report {Name}: {Reason}")]
    private static partial void LogNotSent(ILogger logger, string name, string reason);
}
