using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Holdfast.Cli.Fleet.Machines;

/// <summary>Collects a job's output: its latest status line, its summary, and the end of the rest.</summary>
internal sealed class JobOutput() : TextWriter(CultureInfo.InvariantCulture)
{
    // A character takes up to three bytes, and the server accepts 256 KiB.
    private const int LongestReport = 80_000;

    private readonly Lock _lock = new();
    private readonly StringBuilder _line = new();
    private readonly StringBuilder _log = new();

    public string Status { get; private set; } = "";

    public string? Summary { get; private set; }

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => Write(value.ToString());

    public override void WriteLine(string? value) => Write(value + "\n");

    public override void Write(string? value)
    {
        lock (_lock)
        {
            foreach (var character in value ?? "")
            {
                if (character == '\n')
                    EndLine();
                else
                    _line.Append(character);
            }
        }
    }

    /// <summary>Returns the end of the output. The summary is last, so that it is never cut off.</summary>
    public override string ToString()
    {
        lock (_lock)
        {
            var text = Summary is null ? $"{_log}{_line}" : $"{_log}{_line}{Summary}\n";
            return text[Math.Max(0, text.Length - LongestReport)..];
        }
    }

    private void EndLine()
    {
        var line = _line.ToString();
        _line.Clear();
        // The server takes a run's reason from restic's JSON or from plain text.
        if (line.StartsWith("""{"type":"urn:holdfast:error:""", StringComparison.Ordinal))
            line = JsonNode.Parse(line) is { } problem ? $"{problem["detail"]} {problem["hint"]}".TrimEnd() : line;
        if (line.StartsWith("""{"message_type":"status",""", StringComparison.Ordinal))
            Status = line;
        else if (line.StartsWith("""{"message_type":"summary",""", StringComparison.Ordinal))
            Summary = line;
        else if (_log.Append(line).Append('\n').Length > 2 * LongestReport)
            _log.Remove(0, _log.Length - LongestReport);
    }
}
