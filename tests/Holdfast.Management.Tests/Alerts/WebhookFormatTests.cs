using System.Text.Json.Nodes;
using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class WebhookFormatTests
{
    private const string Secret = "tk_s3cret";
    private const string Headline = "[lab] critical: The RPO of /srv/data is broken.";

    [Fact]
    public void Slack_gets_text_in_which_a_name_cannot_mention_anybody() =>
        Assert.Contains(
            "&lt;!channel&gt;",
            (string?)BodyOf(WebhookFormat.Slack, Deliveries.Some("<!channel>"))["text"]
        );

    [Fact]
    public void Teams_gets_an_Adaptive_Card()
    {
        var attachment = BodyOf(WebhookFormat.Teams, Deliveries.Some())["attachments"]![0]!;

        Assert.Equal("application/vnd.microsoft.card.adaptive", (string?)attachment["contentType"]);
        Assert.Equal(Headline, (string?)attachment["content"]!["body"]![0]!["inlines"]![0]!["text"]);
    }

    [Fact]
    public void A_Teams_URL_without_its_format_gets_a_warning()
    {
        var channel = new WebhookChannel { Url = "http://127.0.0.1/workflows/1/triggers/manual/paths/invoke?sig=x" };

        Assert.NotNull(WebhookPayloads.WarningFor(channel));
        Assert.Null(WebhookPayloads.WarningFor(channel with { Format = WebhookFormat.Teams }));
    }

    [Fact]
    public void Discord_gets_at_most_2000_characters_without_markup_or_mentions()
    {
        var body = BodyOf(WebhookFormat.Discord, Deliveries.Some(new string('*', 1500)));

        Assert.StartsWith(@"\[lab\] critical: \*\*", (string?)body["content"]);
        Assert.Equal(2000, ((string)body["content"]!).Length);
        Assert.Empty(body["allowed_mentions"]!["parse"]!.AsArray());
    }

    [Fact]
    public void Discord_is_asked_to_confirm_the_message() =>
        Assert.Equal(
            "?thread_id=1&wait=true",
            WebhookPayloads
                .TargetOf(new() { Url = "http://127.0.0.1/?thread_id=1", Format = WebhookFormat.Discord })
                .Query
        );

    [Fact]
    public void PagerDuty_resolves_the_incident_that_it_triggered()
    {
        var opened = Deliveries.Some();
        var closed = opened with { Id = "another", Message = opened.Message with { Kind = "closed" } };

        var (trigger, resolve) = (BodyOf(WebhookFormat.PagerDuty, opened), BodyOf(WebhookFormat.PagerDuty, closed));

        Assert.Equal($"trigger {Secret}", $"{trigger["event_action"]} {trigger["routing_key"]}");
        Assert.Equal($"resolve {trigger["dedup_key"]}", $"{resolve["event_action"]} {resolve["dedup_key"]}");
        Assert.Equal("critical", (string?)trigger["payload"]!["severity"]);
    }

    [Fact]
    public async Task Ntfy_gets_the_topic_in_the_body_and_the_token_in_a_header()
    {
        await using var receiver = await HttpReceiver.StartAsync();

        await SendAsync(receiver.Url + "/ntfy/backups?a=b");

        var (target, text, authorization) = Assert.Single(receiver.Requests);
        var body = JsonNode.Parse(text)!;
        Assert.Equal(("/ntfy/?a=b", $"Bearer {Secret}"), (target, authorization));
        Assert.Equal($"backups 5 {Headline}", $"{body["topic"]} {body["priority"]} {body["title"]}");
    }

    [Theory]
    [InlineData("channel_is_archived", "channel_is_archived")]
    [InlineData("<pre>Cannot POST\n/private-topic</pre>", "Cannot POST ***")]
    [InlineData($"{Secret} cannot write to private-topic.", "*** cannot write to ***")]
    public async Task The_error_text_of_a_receiver_is_shown_without_credentials(string response, string shown)
    {
        await using var receiver = await HttpReceiver.StartAsync(400, response);

        var failure = await Assert.ThrowsAsync<AlertDeliveryException>(() =>
            SendAsync(receiver.Url + "/private-topic")
        );

        Assert.Equal($"127.0.0.1 returned HTTP 400: {shown}", failure.Reason);
    }

    [Theory]
    [InlineData(WebhookFormat.Ntfy, "webhook.url")]
    [InlineData(WebhookFormat.PagerDuty, "webhook.secret")]
    public void A_missing_topic_or_key_is_refused(WebhookFormat format, string field)
    {
        var channel = new AlertChannel
        {
            Name = "c",
            Webhook = new() { Url = "http://127.0.0.1/", Format = format },
        };

        Assert.Equal(field, Assert.Single(AlertValidator.Validate(channel)).Field);
    }

    private static JsonObject BodyOf(WebhookFormat format, AlertDelivery delivery) =>
        WebhookPayloads.Of(new() { Url = "http://127.0.0.1/", Format = format }, Secret, "lab", delivery);

    private static async Task SendAsync(string url)
    {
        using var sender = new WebhookSender("lab", TimeProvider.System);
        await sender.SendAsync(
            new()
            {
                Url = url,
                Format = WebhookFormat.Ntfy,
                Secret = Secret,
            },
            Deliveries.Some(),
            default
        );
    }
}
