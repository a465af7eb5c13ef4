using System.Text;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Configuration;

/// <summary>Loads YAML from users. Applies merge keys, and enforces the limits as if every alias were written out.</summary>
public sealed class YamlLoader
{
    public const int MaxDepth = 20;
    public const int MaxValues = 500_000;

    private readonly HashSet<YamlNode> _ancestors = new(ReferenceEqualityComparer.Instance);
    private int _values;
    private long _characters;

    private YamlLoader() { }

    /// <exception cref="YamlLoadException">The text is not YAML, or exceeds a limit.</exception>
    public static IReadOnlyList<YamlDocument> Load(string yaml)
    {
        if (Encoding.UTF8.GetByteCount(yaml) > ConfigurationText.MaxBytes)
            throw new YamlLoadException($"exceeds the size limit of {ConfigurationText.MaxBytes >> 20} MiB.");

        YamlSyntax.Check(yaml);
        var stream = new YamlStream();
        try
        {
            stream.Load(new StringReader(yaml));
        }
        catch (YamlException error)
        {
            throw YamlSyntax.Invalid(error.Message, error.Start);
        }

        var loader = new YamlLoader();
        foreach (var document in stream.Documents)
            loader.Expand(document.RootNode);
        return [.. stream.Documents];
    }

    // An alias shares its anchor's node, so each visit counts again.
    private void Expand(YamlNode node)
    {
        if (++_values > MaxValues)
            throw new YamlLoadException($"has too many values: over {MaxValues} with aliases expanded.", node.Start);

        var anchor = node.Anchor;
        if (node is YamlScalarNode scalar)
        {
            _characters += scalar.Value?.Length ?? 0;
            if (_characters > ConfigurationText.MaxBytes)
                throw new YamlLoadException(
                    $"exceeds the size limit of {ConfigurationText.MaxBytes >> 20} MiB with aliases expanded.",
                    node.Start
                );
        }
        else
        {
            if (!_ancestors.Add(node))
                throw new YamlLoadException($"has an alias that refers to itself: *{anchor}.", node.Start);
            if (_ancestors.Count > MaxDepth)
                throw TooDeep(node.Start);

            ExpandChildren(node);
            _ancestors.Remove(node);
        }

        // Merging reorders nodes, so saved text must not depend on the order of anchors.
        node.Anchor = AnchorName.Empty;
    }

    public static YamlLoadException TooDeep(Mark place) => new($"is nested too deeply: over {MaxDepth} levels.", place);

    private void ExpandChildren(YamlNode node)
    {
        if (node is YamlSequenceNode list)
        {
            foreach (var item in list.Children)
                Expand(item);
        }
        else if (node is YamlMappingNode map)
        {
            foreach (var (key, value) in map.Children)
            {
                Expand(key);
                Expand(value);
            }

            if (map.Children.Keys.Any(IsMergeKey))
                Merge(map);
        }
    }

    // https://yaml.org/type/merge.html: the map's own keys win, then those of the earlier source.
    private static void Merge(YamlMappingNode map)
    {
        var entries = map.Children.ToList();
        var taken = entries.Select(entry => entry.Key).Where(key => !IsMergeKey(key)).ToHashSet();
        map.Children.Clear();
        foreach (var (key, value) in entries)
        {
            if (!IsMergeKey(key))
            {
                map.Add(key, value);
                continue;
            }

            foreach (var source in value is YamlSequenceNode list ? list.Children : [value])
            {
                if (source is not YamlMappingNode merged)
                    throw YamlSyntax.Invalid("the merge key << takes a map or a list of maps", key.Start);
                foreach (var entry in merged.Children.Where(entry => taken.Add(entry.Key)))
                    map.Add(entry.Key, entry.Value);
            }
        }
    }

    private static bool IsMergeKey(YamlNode key) => key is YamlScalarNode { Value: "<<", Style: ScalarStyle.Plain };
}
