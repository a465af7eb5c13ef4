using System.ComponentModel;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Resources.Services;
using Holdfast.Contracts.Logs;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.LogQueries;

/// <summary>Reads the output of a systemd service from the journal.</summary>
internal sealed class SystemJournal(string node, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Returns the newest matching lines, not yet masked.</summary>
    public async Task<LogExcerpt> ReadAsync(
        string unit,
        string source,
        LogQuery query,
        CancellationToken cancellationToken
    )
    {
        var key = $"{node}/{unit}";
        var after = query.After?.GetValueOrDefault(key) ?? 0;
        var since = Math.Max(after / 1_000_000, query.Since?.ToUnixTimeSeconds() ?? 0);
        // The journal knows no aliases.
        var id = (await new Systemd(time).TryShowAsync(unit, cancellationToken))?.Id ?? unit;
        List<string> arguments =
        [
            $"--unit={id}",
            "--quiet",
            "--reverse",
            "--output=json",
            "--output-fields=MESSAGE",
            $"--lines={query.Limit + 1}",
        ];
        if (since > 0)
            arguments.Add($"--since=@{since}");
        if (query.Until is { } until)
            arguments.Add(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"--until=@{Math.Max(0, until.ToUnixTimeMilliseconds()) / 1000m}"
                )
            );
        try
        {
            var result = await ProcessRunner.RunAsync(
                new("journalctl", arguments),
                new() { TimeLimit = Limit, Time = time },
                cancellationToken
            );
            if (result.ExitCode != 0)
                return Unreadable(result.Errors.Trim());
            var entries = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse).ToList();
            var lines =
                from entry in entries
                where entry.Microseconds > after
                from text in Enumerable.Reverse(entry.Message.Split('\n'))
                select new LogLine(DateTimeOffset.UnixEpoch.AddTicks(10 * entry.Microseconds), node, source, text);
            return LogExcerpt.Of(
                query.Take(lines.Where(query.Matches)),
                key,
                entries is [var last, ..] ? last.Microseconds : after
            );
        }
        catch (Exception error) when (error is Win32Exception or TimeoutException or JsonException)
        {
            return Unreadable(error.Message);
        }

        LogExcerpt Unreadable(string reason) =>
            LogExcerpt.Gap(node, $"The journal of {unit} on node {node} cannot be read: {reason}");
    }

    // The journal gives a message with control characters as an array of bytes, and a long one as null.
    private static (long Microseconds, string Message) Parse(string json)
    {
        var entry = JsonElement.Parse(json);
        _ = entry.TryGetProperty("MESSAGE", out var message);
        var text = message.ValueKind switch
        {
            JsonValueKind.String => message.GetString()!,
            JsonValueKind.Array when message.EnumerateArray().All(item => item.ValueKind == JsonValueKind.Number) =>
                Encoding.UTF8.GetString([.. message.EnumerateArray().Select(item => item.GetByte())]),
            JsonValueKind.Null => "[a line of more than 4 KiB; read it with journalctl]",
            _ => message.ToString(),
        };
        return (long.Parse(entry.GetProperty("__REALTIME_TIMESTAMP").GetString()!, CultureInfo.InvariantCulture), text);
    }
}
