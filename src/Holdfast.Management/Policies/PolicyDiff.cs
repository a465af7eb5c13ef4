using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Policies;

/// <summary>Compares two versions of a policy by the keys of their YAML. Pure.</summary>
internal static class PolicyDiff
{
    public static IReadOnlyList<FieldChange> Between(Policy before, Policy after)
    {
        return
        [
            .. from field in FieldChange.Between(ValuesOf(before), ValuesOf(after))
            select new FieldChange($"policies.{after.Name}{field.Path}", Mask(field.Before), Mask(field.After)),
        ];

        static string? Mask(string? value) => value is null ? null : SecretText.Mask(value);
    }

    private static Dictionary<string, string> ValuesOf(Policy policy)
    {
        var yaml = PolicyText.Write(policy with { Revision = null }, documentedKeys: true);
        return Flatten("", new YamlReading("policy").Load(yaml).Single().RootNode).ToDictionary();
    }

    // A list of texts is one value, so that a command and its arguments are masked together.
    private static IEnumerable<(string Key, string Value)> Flatten(string path, YamlNode node) =>
        node switch
        {
            YamlMappingNode map => map.Children.SelectMany(entry => Flatten($"{path}.{entry.Key}", entry.Value)),
            YamlSequenceNode list when list.All(item => item is YamlScalarNode) =>
            [
                (path, $"[{string.Join(' ', list.Select(Quote))}]"),
            ],
            YamlSequenceNode list => list.SelectMany((item, index) => Flatten($"{path}[{index}]", item)),
            _ => [(path, node.ToString())],
        };

    private static string Quote(YamlNode item) =>
        item.ToString() is var text && text.Any(char.IsWhiteSpace) ? $"\"{text}\"" : text;
}
