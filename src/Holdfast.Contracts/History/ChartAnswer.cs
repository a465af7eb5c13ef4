using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.History;

/// <summary>GET /api/v1/charts/{chart}</summary>
public sealed record ChartAnswer(IReadOnlyList<ChartLine> Series);

/// <summary>One line.</summary>
/// <param name="Unit">bytes, bytes/s, ratio or s.</param>
public sealed record ChartLine(string Name, string Unit, IReadOnlyList<ChartPointInfo> Points)
{
    /// <summary>Gets the name to show; null if that is <see cref="Name"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DisplayName { get; init; }
}

/// <summary>One step of a line: <c>[time, mean, largest]</c>.</summary>
[JsonConverter(typeof(ChartPointConverter))]
public sealed record ChartPointInfo(DateTimeOffset At, double Mean, double Largest);

public sealed class ChartPointConverter : JsonConverter<ChartPointInfo>
{
    public override ChartPointInfo Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("Charts are only written.");

    public override void Write(Utf8JsonWriter writer, ChartPointInfo value, JsonSerializerOptions options)
    {
        writer.WriteStartArray();
        writer.WriteStringValue(value.At);
        writer.WriteNumberValue(value.Mean);
        writer.WriteNumberValue(value.Largest);
        writer.WriteEndArray();
    }
}
