using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Management.History;

/// <summary>When a node's SQLite file was the history database. It is known even while that node is down.</summary>
/// <param name="Epoch">The last epoch of the management role in which it was.</param>
/// <param name="Since">When the file was created.</param>
/// <param name="Until">When another database took over; null while it is in use.</param>
internal sealed record FileUse(string Epoch, DateTimeOffset Since, DateTimeOffset? Until)
{
    public const string Document = "history-files";

    /// <summary>Describes the loss if this file was still in use when another took its place; otherwise null.</summary>
    public string? DescribeReplacement(FileUse current, string path, string node) =>
        Until is null && Since != current.Since
            ? $"{path} on node {node} was missing or replaced. It held the history{HistoryReport.Period(Since, null)}, "
                + $"and now holds that{HistoryReport.Period(current.Since, null)} and what the nodes still had."
            : null;

    /// <summary>Ends the use of every file, and then records the current one, if any.</summary>
    public static ImmutableSortedDictionary<string, FileUse> Update(
        ImmutableSortedDictionary<string, FileUse> uses,
        string node,
        FileUse? current,
        DateTimeOffset now
    )
    {
        foreach (var (name, use) in uses.Where(pair => pair.Value.Until is null && pair.Value != current))
            uses = uses.SetItem(name, use with { Until = now });
        return current is null ? uses : uses.SetItem(node, current);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ImmutableSortedDictionary<string, FileUse>), TypeInfoPropertyName = "FileUses")]
[JsonSerializable(typeof(string[]), TypeInfoPropertyName = "NodeNames")]
internal sealed partial class HistoryJson : JsonSerializerContext;
