using System.Text;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Alerts;
using Holdfast.Management.Reports;
using Holdfast.Management.Tests.Alerts;
using Microsoft.Extensions.Logging.Abstractions;
using MimeKit;

namespace Holdfast.Management.Tests.Reports;

/// <summary>Delivery to a real SMTP server. A new scheduler on the same store is the next owner of the service.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ReportSchedulerTests : IAsyncLifetime, IReportStore, IReportSource
{
    private static readonly DateTimeOffset Seven = new(2026, 11, 2, 7, 0, 0, TimeSpan.Zero);

    private readonly StillClock _time = new(Seven.AddMinutes(1));
    private ScheduledReport _stored = new("morning", Guid.NewGuid(), new("mail"), Seven.AddHours(-3));
    private int _writesLeft = int.MaxValue;
    private Action? _beforeSending;
    private MailServer _server = null!;
    private AlertChannel _channel = null!;

    public bool IsSettled { get; private set; } = true;

    IReadOnlyList<ScheduledReport> IReportStore.All => [_stored];

    public async Task InitializeAsync()
    {
        _server = await MailServer.StartAsync(isSecure: false);
        SendTo("ops@example.org");
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task Each_period_is_sent_once_and_those_of_an_outage_are_sent_together()
    {
        await NewOwner().SendDueAsync(default);
        await NewOwner().SendDueAsync(default);
        _time.Now += TimeSpan.FromDays(3);
        await NewOwner().SendDueAsync(default);

        Assert.Collection(
            await ReceivedAsync(),
            first => Assert.Contains("2026-11-01 07:00:00Z to 2026-11-02 07:00:00Z", first.TextBody),
            second => Assert.Contains("2026-11-02 07:00:00Z to 2026-11-05 07:00:00Z", second.TextBody)
        );
    }

    [Fact]
    public async Task A_failed_delivery_is_recorded_and_retried_after_a_pause()
    {
        var owner = NewOwner();
        _beforeSending = () => throw new AlertDeliveryException("no password", permanent: false);
        await owner.SendDueAsync(default);
        _beforeSending = null;
        await owner.SendDueAsync(default);
        Assert.Equal("no password", _stored.Error);

        _time.Step = ReportScheduler.RetryInterval;
        await owner.SendDueAsync(default);

        Assert.Single(await ReceivedAsync());
        Assert.Null(_stored.Error);
    }

    [Fact]
    public async Task A_rejected_recipient_is_reported_and_the_others_get_no_second_copy()
    {
        SendTo("nobody@example.org", "ops@example.org");

        await NewOwner().SendDueAsync(default);
        await NewOwner().SendDueAsync(default);

        Assert.Single(await ReceivedAsync());
        Assert.Contains("rejected nobody@example.org (550", _stored.Error);
    }

    [Fact]
    public async Task An_owner_that_cannot_write_the_store_sends_nothing()
    {
        _writesLeft = 0;

        await Assert.ThrowsAsync<HoldfastException>(() => NewOwner().SendDueAsync(default));

        Assert.Empty(await ReceivedAsync());
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task An_unsaved_delivery_is_repeated_only_after_a_crash_and_keeps_its_message_id(
        bool crashes,
        int copies
    )
    {
        var owner = NewOwner();
        _writesLeft = 1;
        await Assert.ThrowsAsync<HoldfastException>(() => owner.SendDueAsync(default));

        _writesLeft = int.MaxValue;
        _time.Now += TimeSpan.FromMinutes(10);
        await (crashes ? NewOwner() : owner).SendDueAsync(default);

        var received = await ReceivedAsync();
        Assert.Equal(copies, received.Count);
        Assert.Single(received.DistinctBy(message => message.MessageId));
        Assert.Equal(Seven, _stored.CoveredUntil);
    }

    [Fact]
    public async Task A_planned_stop_finishes_and_saves_the_delivery_that_is_under_way()
    {
        using var stopping = new CancellationTokenSource();
        _beforeSending = stopping.Cancel;

        await NewOwner().SendDueAsync(stopping.Token);

        Assert.Single(await ReceivedAsync());
        Assert.Equal(Seven, _stored.CoveredUntil);
    }

    [Fact]
    public async Task A_report_waits_for_its_sources_but_not_forever()
    {
        var owner = NewOwner();
        IsSettled = false;
        await owner.SendDueAsync(default);
        Assert.Empty(await ReceivedAsync());

        _time.Step = ReportScheduler.MaxSettleTime;
        await owner.SendDueAsync(default);

        Assert.Single(await ReceivedAsync());
    }

    Task IReportStore.UpdateAsync(
        Guid id,
        Func<ScheduledReport, ScheduledReport> change,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_writesLeft-- <= 0)
            throw new HoldfastException(ErrorKind.Unavailable, "store.unavailable", "No quorum.");
        _stored = change(_stored);
        return Task.CompletedTask;
    }

    Task<SummaryReport> IReportSource.BuildAsync(ReportPeriod period, CancellationToken cancellationToken) =>
        Task.FromResult(new SummaryReport("prod", period.From, period.To, [], [], [], [], [], []));

    internal static async Task<MimeMessage> NextAsync(MailServer server)
    {
        var content = (await server.NextAsync()).GetProperty("content").GetString()!;
        return await MimeMessage.LoadAsync(new MemoryStream(Encoding.UTF8.GetBytes(content)));
    }

    private ReportScheduler NewOwner()
    {
        var mailer = new ReportMailer(new("prod", _time), () => [_channel], OpenSecret, () => null);
        return new(this, this, mailer, _time, NullLogger<ReportScheduler>.Instance);

        Task<string?> OpenSecret(AlertChannel channel, CancellationToken cancellationToken)
        {
            _beforeSending?.Invoke();
            return Task.FromResult<string?>(null);
        }
    }

    private void SendTo(params string[] recipients) =>
        _channel = new()
        {
            Name = "mail",
            Mail = new()
            {
                Host = "127.0.0.1",
                Port = _server.Port,
                Security = MailSecurity.None,
                From = "holdfast@example.org",
                To = [.. recipients],
            },
        };

    /// <summary>Everything that arrived before a marker that is sent now.</summary>
    private async Task<List<MimeMessage>> ReceivedAsync()
    {
        await new MailSender("prod", _time).SendAsync(_channel.Mail!, "end", "end", _ => { }, default);
        List<MimeMessage> messages = [];
        while (await NextAsync(_server) is { Subject: not "end" } message)
            messages.Add(message);
        return messages;
    }
}
