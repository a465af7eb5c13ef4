using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Alerts;
using Microsoft.AspNetCore.WebUtilities;

namespace Holdfast.Management.Alerts;

/// <summary>The request bodies of chat and paging services. Pure.</summary>
internal static partial class WebhookPayloads
{
    private const int MaxDiscordContent = 2000;
    private const int MaxPagerDutySummary = 1024;
    private const int MaxNtfyTitle = 250;

    /// <summary>The body for a channel that has a format.</summary>
    public static JsonObject Of(WebhookChannel channel, string? secret, string cluster, AlertDelivery delivery)
    {
        var message = delivery.Message;
        var headline = AlertText.Headline(cluster, message);
        return channel.Format switch
        {
            WebhookFormat.Slack => new() { ["text"] = AlertText.Chat(cluster, message), ["mrkdwn"] = false },
            WebhookFormat.Teams => Teams(headline, message),
            WebhookFormat.Discord => Discord(headline, message),
            WebhookFormat.Ntfy => Ntfy(headline, message, NtfyTopicOf(new Uri(channel.Url))),
            WebhookFormat.PagerDuty => PagerDuty(headline, delivery, cluster, secret),
            _ => throw new ArgumentOutOfRangeException(nameof(channel)),
        };
    }

    /// <summary>Where the body is posted.</summary>
    public static Uri TargetOf(WebhookChannel channel)
    {
        var url = new Uri(channel.Url);
        return channel.Format switch
        {
            // ntfy parses JSON only at its root, and takes the topic from the body.
            WebhookFormat.Ntfy => new Uri(url, "./" + url.Query),
            // Otherwise Discord reports no error for a message that it did not save.
            WebhookFormat.Discord when !url.Query.Contains("wait=", StringComparison.Ordinal) => new Uri(
                QueryHelpers.AddQueryString(channel.Url, "wait", "true")
            ),
            _ => url,
        };
    }

    /// <summary>The last segment of the URL; null if that is no valid topic.</summary>
    public static string? NtfyTopicOf(Uri url) => NtfyTopic().IsMatch(url.Segments[^1]) ? url.Segments[^1] : null;

    /// <summary>Warns of a Teams URL without its format: Workflows accepts any JSON, and then posts nothing.</summary>
    public static string? WarningFor(WebhookChannel? channel) =>
        channel is { Format: not WebhookFormat.Teams }
        && channel.Url.Contains("/triggers/manual/paths/invoke", StringComparison.Ordinal)
            ? "If this URL is a Teams workflow, it posts nothing until you choose Teams (--format teams)."
            : null;

    private static JsonObject Teams(string headline, AlertMessage message)
    {
        var card = new JsonObject
        {
            ["$schema"] = "http://adaptivecards.io/schemas/adaptive-card.json",
            ["type"] = "AdaptiveCard",
            ["version"] = "1.2",
            ["body"] = new JsonArray(
                Paragraph(headline, "Bolder"),
                Paragraph(message.Because),
                Paragraph(message.Hint)
            ),
        };
        if (message.Link is { } link)
            card["actions"] = new JsonArray(
                new JsonObject
                {
                    ["type"] = "Action.OpenUrl",
                    ["title"] = "Open the console",
                    ["url"] = link,
                }
            );
        var attachment = new JsonObject
        {
            ["contentType"] = "application/vnd.microsoft.card.adaptive",
            ["contentUrl"] = null,
            ["content"] = card,
        };
        return new() { ["type"] = "message", ["attachments"] = new JsonArray(attachment) };

        // A TextBlock would read file names as Markdown.
        static JsonObject Paragraph(string text, string weight = "Default") =>
            new()
            {
                ["type"] = "RichTextBlock",
                ["inlines"] = new JsonArray(
                    new JsonObject
                    {
                        ["type"] = "TextRun",
                        ["text"] = text,
                        ["weight"] = weight,
                    }
                ),
            };
    }

    private static JsonObject Discord(string headline, AlertMessage message)
    {
        var text = MarkdownSyntax().Replace($"{headline}\n{message.Because}\n{message.Hint}", @"\$0");
        return new()
        {
            ["content"] = AlertText.Truncate($"{text}\n{message.Link}".TrimEnd(), MaxDiscordContent),
            ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() },
        };
    }

    private static JsonObject Ntfy(string headline, AlertMessage message, string? topic)
    {
        var body = new JsonObject
        {
            ["topic"] = topic,
            ["title"] = AlertText.Truncate(headline, MaxNtfyTitle),
            ["message"] = $"{message.Because}\n{message.Hint}",
            ["priority"] = message switch
            {
                { Kind: "closed" } or { Severity: AlertSeverity.Info } => 3,
                { Severity: AlertSeverity.Warning } => 4,
                _ => 5,
            },
        };
        if (message.Link is { } link)
            body["click"] = link;
        return body;
    }

    private static JsonObject PagerDuty(string headline, AlertDelivery delivery, string cluster, string? key)
    {
        var message = delivery.Message;
        var body = new JsonObject
        {
            ["routing_key"] = key,
            ["event_action"] = message.Kind == "closed" ? "resolve" : "trigger",
            ["dedup_key"] = $"holdfast/{cluster}/{(message.Kind == "test" ? delivery.Id : message.Alert)}",
            ["payload"] = new JsonObject
            {
                ["summary"] = AlertText.Truncate(headline, MaxPagerDutySummary),
                ["source"] = cluster,
                ["severity"] = message.Severity.ToString().ToLowerInvariant(),
                ["component"] = message.Subject,
                ["class"] = message.Rule,
                ["custom_details"] = new JsonObject { ["cause"] = message.Because, ["action"] = message.Hint },
            },
            ["client"] = "Holdfast",
        };
        if (message.Link is { } link)
            body["client_url"] = link;
        return body;
    }

    [GeneratedRegex(@"^[-_A-Za-z0-9]{1,64}\z")]
    private static partial Regex NtfyTopic();

    [GeneratedRegex(@"[\\*_~`|\[\]<>#]")]
    private static partial Regex MarkdownSyntax();
}
