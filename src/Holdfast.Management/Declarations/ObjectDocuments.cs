using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Declarations.Kinds;
using Holdfast.Management.Declarations.Shapes;
using Holdfast.Management.Policies;
using YamlDotNet.RepresentationModel;

namespace Holdfast.Management.Declarations;

/// <summary>
/// The documents of a text that have an <see cref="ObjectKind"/>, validated as far as needs no cluster.
/// </summary>
public sealed class ObjectDocuments
{
    private readonly YamlReading _reading = new(ConfigurationFiles.JoinedName);
    private readonly List<DeclaredObject> _objects = [];

    public ObjectDocuments(string yaml)
    {
        Others = yaml;

        // Spares most files a parse. One that escapes the letters of its kind is refused by the reader of jobs.
        if (!ObjectKind.All.Any(kind => yaml.Contains(kind.Name, StringComparison.Ordinal)))
            return;
        foreach (var root in new YamlReading("").Load(yaml).Select(document => document.RootNode))
        {
            if (KindOf(root) is not { } kind)
                continue;
            IsEmpty = false;
            Read(kind, (YamlMappingNode)root);
        }

        if (!IsEmpty)
            Others = PolicyDocuments.Of(yaml, root => KindOf(root) is not null).Others;
    }

    /// <summary>
    /// Gets whether there are none. That includes a text with a syntax error, which is left to others.
    /// </summary>
    public bool IsEmpty { get; } = true;

    /// <summary>Gets the other documents, each on its original lines; empty if these were all.</summary>
    public string Others { get; }

    public IReadOnlyList<DeclarationProblem> Problems => _reading.Problems;

    public IEnumerable<SecretReference> Secrets => _objects.SelectMany(one => one.Secrets);

    /// <summary>Gets each valid object, such as <c>vault office</c>.</summary>
    public IEnumerable<string> Labels => _objects.Select(one => one.Kind.LabelOf(one.Name));

    internal IReadOnlyList<DeclaredObject> Objects => _objects;

    /// <summary>What messages call an object. A newer service may have kinds that are unknown here.</summary>
    public static string LabelOf(string kind, string name) =>
        ObjectKind.All.FirstOrDefault(one => one.Name == kind)?.LabelOf(name) ?? $"{kind} {name}";

    /// <summary>Records a mistake at a key of an object.</summary>
    /// <param name="jsonPath">The key, as the API names it; empty for the whole object.</param>
    internal void Report(DeclaredObject declared, string jsonPath, string message) =>
        Report($"{declared.Path}.{declared.Kind.Shape.KeyOf(jsonPath)}".TrimEnd('.'), message);

    internal void Report(string path, string message) => _reading.Report(path, message, null);

    /// <summary>Runs a check of the API, and records its error as a mistake in the object.</summary>
    internal async Task CheckAsync(DeclaredObject declared, Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (HoldfastException error) when (error.Kind == ErrorKind.Invalid)
        {
            Report(declared, error);
        }
    }

    private static ObjectKind? KindOf(YamlNode root) =>
        root is YamlMappingNode map && map.Children.TryGetValue("kind", out var name)
            ? ObjectKind.All.FirstOrDefault(kind => kind.Name == (name as YamlScalarNode)?.Value)
            : null;

    private void Report(DeclaredObject declared, HoldfastException error)
    {
        var hint = error.Hint?.Replace("Nothing was changed.", "", StringComparison.Ordinal).Trim();
        foreach (var key in error.Details?.InvalidKeys ?? [new("", $"{error.Message} {hint}".TrimEnd())])
            Report(declared, key.Key, key.Message);
    }

    private void Read(ObjectKind kind, YamlMappingNode root)
    {
        var name =
            !kind.HasNames ? ""
            : root.Children.TryGetValue("name", out var given) ? _reading.Text(given, "name")
            : Refuse("name", $"is required in a {kind.Noun}.");
        if (name is null)
            return;
        name = kind.NormalizeName(name);
        var (path, problems) = (kind.PathOf(name), Problems.Count);
        if (_reading.IsGiven(path))
        {
            Refuse(path, "is declared more than once.");
            return;
        }

        _reading.Give(path, root);
        var fields = YamlFields.Of(root, path, _reading)!;
        fields.Take("kind");
        if (kind.HasNames)
            fields.Take("name");
        var value = kind.Shape.Read(fields, kind.Noun, root, _reading);
        if (Problems.Count == problems)
            Add(new(kind, name, value, [.. TakeReferences(kind, path, value)]));

        string? Refuse(string key, string message)
        {
            _reading.Report(key, message, root);
            return null;
        }
    }

    private IEnumerable<SecretReference> TakeReferences(ObjectKind kind, string path, JsonObject value)
    {
        foreach (var secret in kind.Shape.Secrets)
        {
            if (secret.In(value) is not JsonObject reference)
                continue;
            var (source, name) = reference.Single();
            var place = _reading.Locate($"{path}.{secret.Key}", "", null);
            secret.Set(value, SecretField.Unopened);
            yield return new(place.Path, source, (string)name!, place.Line, place.Column);
        }
    }

    private void Add(DeclaredObject declared)
    {
        try
        {
            var value = declared.Kind.Normalize(declared.Name, declared.Value);
            var problems = declared.Kind.Validate(declared.Name, value).ToList();
            problems.AddRange(
                from leaf in declared.Kind.Shape.Flatten(value)
                where leaf.Text.Contains(SecretText.Masked, StringComparison.Ordinal)
                select new PolicyProblem(leaf.Key, SecretText.MaskedValueProblem)
            );
            foreach (var problem in problems)
                Report(declared, problem.Field, problem.Message);
            if (problems.Count == 0)
                _objects.Add(declared with { Value = value });
        }
        catch (HoldfastException error)
        {
            Report(declared, error);
        }
        catch (JsonException error)
        {
            Report(declared, error.Path?.TrimStart('$', '.') ?? "", "is out of range.");
        }
    }
}
