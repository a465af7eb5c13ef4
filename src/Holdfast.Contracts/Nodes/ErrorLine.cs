using System.Text.Json;
using System.Text.RegularExpressions;

namespace Holdfast.Contracts.Nodes;

/// <summary>A command's error on standard error, in the released formats of docs/exit-codes.md.</summary>
public sealed partial record ErrorLine(string Text, string? Code)
{
    public string TextWithCode => Code is null ? Text : $"{Text} [{Code}]";

    /// <summary>Reads the text form or the <c>--json</c> form. Returns null for any other line.</summary>
    public static ErrorLine? Parse(string line)
    {
        if (TextForm().Match(line) is { Success: true, Groups: var parts })
            return new(parts["text"].Value, parts["code"].Success ? parts["code"].Value : null);
        try
        {
            var problem = line.StartsWith('{') ? JsonSerializer.Deserialize(line, ApiJson.Default.ApiProblem) : null;
            return problem?.Code is null ? null : new($"{problem.Detail} {problem.Hint}".TrimEnd(), problem.Code);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public override string ToString() => $"error: {TextWithCode}";

    [GeneratedRegex(@"^error: (?<text>.*?)( \[(?<code>[a-z0-9.-]+)\])?$")]
    private static partial Regex TextForm();
}
