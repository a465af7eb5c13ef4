using System.Globalization;

namespace Holdfast.Management.Alerts;

/// <summary>Formats a notification as text, for email and for chat webhooks.</summary>
internal static class AlertText
{
    /// <summary>A summary on one line, whatever the message contains.</summary>
    public static string Headline(string cluster, AlertMessage message) =>
        string.Concat($"[{cluster}] {Status(message)}: {message.Sentence}".Select(c => char.IsControl(c) ? ' ' : c));

    public static string MailBody(string cluster, AlertMessage message)
    {
        var count = message.Count > 1 ? $", {message.Count} times" : "";
        var link = message.Link is null ? "" : $"\nConsole: {message.Link}";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"""
            {message.Sentence}

            Cause:   {message.Because}
            Action:  {message.Hint}

            Since:   {message.Opened.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC{count}
            Subject: {message.Subject}
            Rule:    {message.Rule}
            Cluster: {cluster}{link}

            """
        );
    }

    /// <summary>Escapes Slack's three control characters, so that a file name cannot use its link syntax.</summary>
    public static string Chat(string cluster, AlertMessage message) =>
        $"{Headline(cluster, message)}\n{message.Because}\n{message.Hint}\n{message.Link}"
            .TrimEnd()
            .Replace("&", "&amp;", StringComparison.Ordinal)
            .Replace("<", "&lt;", StringComparison.Ordinal)
            .Replace(">", "&gt;", StringComparison.Ordinal);

    /// <summary>Shortens text to a length that includes the ellipsis, without splitting a surrogate pair.</summary>
    public static string Truncate(string text, int length) =>
        text.Length <= length ? text : $"{text[..(length - (char.IsLowSurrogate(text[length - 1]) ? 2 : 1))]}…";

    private static string Status(AlertMessage message)
    {
        var severity = message.Severity.ToString().ToLowerInvariant();
        return message.Kind switch
        {
            "closed" => message.Outcome ?? "resolved",
            "test" => "test",
            "escalated" => $"still {severity}",
            "flapping" => $"{severity}, flapping",
            _ => severity,
        };
    }
}
