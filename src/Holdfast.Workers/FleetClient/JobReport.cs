using System.Text;
using System.Text.Json;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.FleetClient;

/// <summary>What a job sends to the fleet server, in restic's terms: its progress, its log and its summary.</summary>
internal sealed class JobReport : IOperationReport
{
    // A character takes up to three bytes, and the server accepts 256 KiB.
    private const int LongestReport = 80_000;

    private readonly Lock _lock = new();
    private readonly StringBuilder _log = new();
    private volatile Func<BackupProgress>? _progress;

    public string Status => _progress is { } read ? ToJson(read().ToLine()) : "";

    /// <summary>Gets or sets one of the summary lines of <see cref="RunLinesJson"/>.</summary>
    public object? Summary { get; set; }

    /// <summary>Adds a line. The server takes the last one as the reason of a run that did not complete.</summary>
    public void Log(string line)
    {
        lock (_lock)
        {
            if (_log.Append(line).Append('\n').Length > 2 * LongestReport)
                _log.Remove(0, _log.Length - LongestReport);
        }
    }

    public void Fail(Exception error, string context = "")
    {
        var text = $"{context}{error.Message.TrimEnd('.')}. {(error as HoldfastException)?.Hint}";
        Log(text.ReplaceLineEndings(" ").TrimEnd());
    }

    public void Warn(string message) => Log($"warning: {NameText.ForPeople(message)}");

    public void Issue(FileIssue issue) => Log(ToJson(issue.ToLine()));

    public Task<T> WhileAsync<T>(Func<Task<T>> work, Func<BackupProgress> progress)
    {
        _progress = progress;
        return work();
    }

    /// <summary>Returns the end of the log. The summary is last, so that it is never cut off.</summary>
    public override string ToString()
    {
        lock (_lock)
        {
            var text = Summary is null ? $"{_log}" : $"{_log}{ToJson(Summary)}\n";
            return text[Math.Max(0, text.Length - LongestReport)..];
        }
    }

    private static string ToJson(object line) => JsonSerializer.Serialize(line, line.GetType(), RunLinesJson.Default);
}
