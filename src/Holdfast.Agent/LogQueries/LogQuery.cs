using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Logs;

namespace Holdfast.Agent.LogQueries;

/// <summary>What one node is asked for: its newest lines that match.</summary>
/// <param name="Role">A role, job or sync; null for the node's own log.</param>
/// <param name="Sources">The sources to read; null for all.</param>
/// <param name="After">The position after which each source is read, by its key; null unless the log is followed.</param>
/// <param name="OfFailure">Reads only the output of what failed, and applies the limit to each source.</param>
internal sealed record LogQuery(
    string? Role,
    int Limit,
    DateTimeOffset? Since = null,
    DateTimeOffset? Until = null,
    string? Run = null,
    string[]? Sources = null,
    ImmutableDictionary<string, long>? After = null,
    bool OfFailure = false
)
{
    /// <summary>How much text a response has at most, whatever its number of lines.</summary>
    public const int MaxCharacters = 1 << 20;

    public bool Includes(string source) =>
        Sources is null || Sources.Contains(source) || Sources.Contains(source.Split('.')[0]);

    public bool Matches(LogLine line) => !(line.At < Since) && !(line.At > Until) && (Run is null || line.Run == Run);

    /// <summary>Takes lines, given newest first, up to the limits. Returns them oldest first.</summary>
    public (List<LogLine> Lines, bool Truncated) Take(IEnumerable<LogLine> newestFirst)
    {
        var (lines, characters, truncated) = (new List<LogLine>(), 0, false);
        foreach (var line in newestFirst)
        {
            characters += line.Text.Length;
            truncated = lines.Count == Limit || characters > MaxCharacters;
            if (truncated)
                break;
            lines.Add(line);
        }

        lines.Reverse();
        return (lines, truncated);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LogQuery))]
[JsonSerializable(typeof(LogExcerpt))]
[JsonSerializable(typeof(StoredFingerprints))]
internal sealed partial class LogJson : JsonSerializerContext;
