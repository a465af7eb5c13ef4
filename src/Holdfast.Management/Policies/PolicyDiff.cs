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
        var (old, next) = (ValuesOf(before), ValuesOf(after));
        return
        [
            .. from key in next.Keys.Union(old.Keys)
            let was = old.GetValueOrDefault(key)
            let now = next.GetValueOrDefault(key)
            where was != now
            select new FieldChange($"policies.{after.Name}{key}", Mask(was), Mask(now)),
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
                (path, $"[{string.Join(' ', list.Children)}]"),
            ],
            YamlSequenceNode list => list.SelectMany((item, index) => Flatten($"{path}[{index}]", item)),
            _ => [(path, node.ToString())],
        };
}
