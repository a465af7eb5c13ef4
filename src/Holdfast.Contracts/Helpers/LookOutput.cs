using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts.Helpers.Vaults;

namespace Holdfast.Contracts.Helpers;

/// <summary>
/// The released form of a helper's result on the node routes <c>look</c>, <c>vault</c> and <c>snapshots</c>. It is what
/// the matching command prints with <c>--json</c>, so nodes of every version understand each other.
/// </summary>
public static class LookOutput
{
    public static byte[] Write<T>(T result, JsonTypeInfo<T> type)
    {
        using var output = new MemoryStream();
        switch (result)
        {
            case NodeLine[] nodes:
                Append(nodes, ListingHelperJson.Default.NodeLine);
                break;
            case DifferenceLine[] differences:
                Append(differences, ListingHelperJson.Default.DifferenceLine);
                break;
            case RestorePreview preview:
                Append(preview.Issues, RunLinesJson.Default.RunIssueLine);
                Append(preview.Actions, RunLinesJson.Default.RestoreActionLine);
                Append([preview.Summary], RunLinesJson.Default.RestoreSummaryLine);
                break;
            default:
                Append([result], type);
                break;
        }

        return output.ToArray();

        void Append<TLine>(IEnumerable<TLine> lines, JsonTypeInfo<TLine> lineType)
        {
            foreach (var line in lines)
            {
                JsonSerializer.Serialize(output, line, lineType);
                output.WriteByte((byte)'\n');
            }
        }
    }

    /// <summary>Reads a call's result. Fields that an older node does not send are null or zero.</summary>
    public static TResult Read<TRequest, TResult>(HelperCall<TRequest, TResult> call, byte[] output) =>
        (TResult)(
            call.ResultType switch
            {
                JsonTypeInfo<NodeLine[]> => Parse(Lines(output), ListingHelperJson.Default.NodeLine),
                JsonTypeInfo<DifferenceLine[]> => Parse(Lines(output), ListingHelperJson.Default.DifferenceLine),
                JsonTypeInfo<RestorePreview> => ReadPreview(output),
                _ => (object)JsonSerializer.Deserialize(output, call.ResultType)!,
            }
        );

    private static RestorePreview ReadPreview(byte[] output)
    {
        var lines = Lines(output).ToLookup(line => JsonElement.Parse(line).GetProperty("message_type").GetString());
        return new(
            Parse(lines["action"], RunLinesJson.Default.RestoreActionLine),
            Parse(lines["error"], RunLinesJson.Default.RunIssueLine),
            Parse(lines["summary"], RunLinesJson.Default.RestoreSummaryLine)[^1]
        );
    }

    private static string[] Lines(byte[] output) =>
        Encoding.UTF8.GetString(output).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static T[] Parse<T>(IEnumerable<string> lines, JsonTypeInfo<T> type) =>
        [.. lines.Select(line => JsonSerializer.Deserialize(line, type)!)];
}
