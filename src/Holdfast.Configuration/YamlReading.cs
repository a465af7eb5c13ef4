using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Configuration;

/// <summary>One file being read: its mistakes so far, and where each path stands in it.</summary>
public sealed class YamlReading(string fileName)
{
    private readonly Dictionary<string, Mark> _places = [];
    private readonly List<DeclarationProblem> _problems = [];
    private readonly HashSet<string> _reported = [];

    public IReadOnlyList<DeclarationProblem> Problems => _problems;

    /// <summary>Gets the paths that have a value in the file.</summary>
    public IReadOnlySet<string> GivenPaths => _places.Keys.ToHashSet();

    /// <summary>Parses the text; an unreadable one is one problem. Top-level keys that begin with <c>x-</c> only hold anchors, and are dropped.</summary>
    public IReadOnlyList<YamlDocument> Load(string yaml)
    {
        try
        {
            var documents = YamlLoader.Load(yaml);
            foreach (var root in documents.Select(document => document.RootNode).OfType<YamlMappingNode>())
            {
                if (!root.Children.Keys.Any(IsExtension)) continue;
                var kept = root.Children.Where(entry => !IsExtension(entry.Key)).ToList();
                root.Children.Clear();
                foreach (var (key, value) in kept) root.Add(key, value);
            }

            return documents;
        }
        catch (YamlLoadException error)
        {
            Add(new DeclarationProblem("", error.Message, fileName, error.Line, error.Column));
            return [];
        }

        static bool IsExtension(YamlNode key) => key is YamlScalarNode { Value: ['x', '-', ..] };
    }

    public bool IsGiven(string path) => _places.ContainsKey(path);

    public void Give(string path, YamlNode node) => _places.TryAdd(path, node.Start);

    public void Report(string path, string message, YamlNode? node) => Add(Locate(path, message, node));

    public void ReportUnknownKey(string path, string message, YamlNode key, IReadOnlyList<string> known) =>
        Add(Locate(path, message, key) with { KnownKeys = known });

    /// <summary>A message with its place in the file.</summary>
    public DeclarationProblem Locate(string path, string message, YamlNode? node)
    {
        var place = node?.Start ?? PlaceOf(path);
        return new DeclarationProblem(path, message, fileName, (int)(place?.Line ?? 0), (int)(place?.Column ?? 0));
    }

    /// <summary>Whether a problem at this path, or at something inside it, was reported already.</summary>
    public bool IsReported(string path) => _reported.Contains(path);

    public static bool IsEmpty(YamlNode node) => node is YamlScalarNode { Style: ScalarStyle.Plain, Value: null or "" or "~" or "null" };

    /// <summary>Reads a text; a map, a list and nothing are reported.</summary>
    public string? Text(YamlNode node, string path)
    {
        if (node is YamlScalarNode scalar && !IsEmpty(node)) return scalar.Value ?? "";

        Report(path, IsEmpty(node) ? "has no value; set one or remove the key." : "must be a string.", node);
        return null;
    }

    /// <summary>Reads a list of texts; one text is a list of one.</summary>
    public IReadOnlyList<(string Text, YamlNode Node)> List(YamlNode node, string path)
    {
        if (node is not YamlSequenceNode sequence) return node is YamlMappingNode ? Refuse() : Text(node, path) is { } single ? [(single, node)] : [];

        var items = new List<(string, YamlNode)>();
        foreach (var (index, item) in sequence.Children.Index())
        {
            if (Text(item, $"{path}[{index}]") is { } text) items.Add((text, item));
        }

        return items;

        IReadOnlyList<(string, YamlNode)> Refuse()
        {
            Report(path, "must be a list of strings.", node);
            return [];
        }
    }

    // The place of a path, or of the nearest thing around it: what is missing has no place of its own.
    private Mark? PlaceOf(string path)
    {
        while (path.Length > 0)
        {
            if (_places.TryGetValue(path, out var place)) return place;
            path = path[..Math.Max(0, path.LastIndexOfAny(['.', '[']))];
        }

        return null;
    }

    private void Add(DeclarationProblem problem)
    {
        _problems.Add(problem);
        var path = problem.Path;
        while (_reported.Add(path) && path.LastIndexOf('.') is >= 0 and var dot) path = path[..dot];
    }
}
