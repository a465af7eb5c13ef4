using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Contracts;

namespace Holdfast.Cli.DryRuns;

/// <summary>Compares two versions of an object for the dry run of a <c>set</c> command.</summary>
internal static class SettingChanges
{
    private static readonly string[] ComputedFields = ["revision", "secretId", "problem", "deliversTo"];

    // URLs, command lines and fence options can embed credentials.
    private static readonly string[] SensitiveWords = ["password", "secret", "url", "location", "command", "power"];

    /// <param name="before">Null if the object does not exist yet.</param>
    public static string[] Between<T>(string subject, T? before, T after)
        where T : class =>
        BetweenJson(
            subject,
            before is null ? null : JsonSerializer.SerializeToNode(before, ContractJson.Of<T>()),
            JsonSerializer.SerializeToNode(after, ContractJson.Of<T>())
        );

    public static string[] BetweenJson(string subject, JsonNode? before, JsonNode? after)
    {
        var (present, wanted) = (Flatten(before, "").ToDictionary(), Flatten(after, "").ToDictionary());
        string[] changes =
        [
            .. from name in wanted.Keys.Union(present.Keys).Except(ComputedFields)
            let oldValue = present.GetValueOrDefault(name, "none")
            let newValue = wanted.GetValueOrDefault(name, "none")
            where oldValue != newValue
            select IsSensitive(name)
                ? $"Would change {name} (value hidden)."
                : $"Would change {name} from {oldValue} to {newValue}.",
        ];
        return changes.Length == 0
            ? [$"No setting of {subject} would change."]
            : [$"Would {(before is null ? "create" : "update")} {subject}.", .. changes];
    }

    private static bool IsSensitive(string name) =>
        SensitiveWords.Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<(string Name, string Value)> Flatten(JsonNode? node, string path) =>
        node switch
        {
            null or JsonArray { Count: 0 } => [],
            JsonObject fields => fields.SelectMany(one => Flatten(one.Value, $"{path}.{one.Key}".TrimStart('.'))),
            JsonArray => [(path, node.ToJsonString())],
            _ => [(path, node.ToString())],
        };
}
