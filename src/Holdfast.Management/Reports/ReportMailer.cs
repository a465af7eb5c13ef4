using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Alerts;
using MimeKit;

namespace Holdfast.Management.Reports;

/// <summary>Sends a report through an email channel, as text with a CSV attachment.</summary>
/// <param name="openSecret">Decrypts a channel's password.</param>
/// <param name="consoleAddress">For a link in the message; null for none.</param>
internal sealed class ReportMailer(
    MailSender mail,
    Func<IReadOnlyList<AlertChannel>> channels,
    Func<AlertChannel, CancellationToken, Task<string?>> openSecret,
    Func<string?> consoleAddress
)
{
    private const int MaxRows = 50;

    /// <summary>The channel of a schedule; null unless it exists and sends email.</summary>
    public AlertChannel? ChannelOf(ReportSchedule schedule) =>
        channels().FirstOrDefault(channel => channel.Name == schedule.Channel && channel.Mail is not null);

    /// <summary>Why a report is not delivered, or will not be; null if nothing is wrong.</summary>
    public string? ProblemOf(ScheduledReport scheduled) =>
        (ChannelOf(scheduled.Schedule) is null ? NoChannel(scheduled.Schedule) : scheduled.Error) is { } reason
            ? ReportSections.Sanitize($"Cannot deliver it: {reason}.")
            : null;

    /// <returns>Null, or which recipients were rejected while the others received the message.</returns>
    /// <exception cref="AlertDeliveryException">The server did not confirm the message.</exception>
    public async Task<string?> SendAsync(
        ScheduledReport scheduled,
        SummaryReport report,
        CancellationToken cancellationToken
    )
    {
        if (ChannelOf(scheduled.Schedule) is not { Mail: { } server } channel)
            throw new AlertDeliveryException(NoChannel(scheduled.Schedule), permanent: true);

        var link = consoleAddress() is { } address ? $"\n{address.TrimEnd('/')}/reports\n" : "";
        var body = new BodyBuilder { TextBody = $"{string.Join('\n', ReportText.Lines(report, MaxRows))}\n{link}" };
        body.Attachments.Add(
            ReportCsv.FileName(report),
            ReportCsv.Write(report),
            new("text", "csv") { Charset = "utf-8" }
        );
        var rejected = await mail.SendAsync(
            server with
            {
                Password = await openSecret(channel, cancellationToken),
            },
            $"report.{scheduled.Id:N}.{report.To.ToUnixTimeMilliseconds()}",
            $"[{report.Cluster}] Holdfast {scheduled.Schedule.Period} report: {report.Headline}",
            message =>
            {
                message.Body = body.ToMessageBody();
                message.Headers.Add("X-Holdfast-Report", scheduled.Name);
            },
            cancellationToken
        );
        return rejected is null ? null : $"{rejected.Reason}; the other recipients received it";
    }

    private static string NoChannel(ReportSchedule schedule) => $"there is no email channel named {schedule.Channel}";
}
