using System.Text.RegularExpressions;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>Public names that exist only as string literals in the product's source.</summary>
internal static partial class ProductSource
{
    public static IReadOnlyList<string> Files { get; } =
    [
        .. Directory
            .EnumerateDirectories(Path.Combine(Repository.Root, "src"), "Holdfast*")
            .SelectMany(project => Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories))
            .Where(file => !Path.GetRelativePath(Repository.Root, file).Contains("/obj/"))
            .Order(StringComparer.Ordinal)
            .Select(file => CommentOrTestBuild().Replace(File.ReadAllText(file), "")),
    ];

    public static IEnumerable<string> EnvironmentVariables() => Find(Variable(), Files);

    public static IEnumerable<string> YamlKeys() =>
        Find(YamlKey(), Files.Where(text => text.Contains("YamlFields")))
            .Union(ItemKindCatalog.Default.Plain.SelectMany(kind => new[] { kind.Word, kind.DocumentedWord }));

    private static IEnumerable<string> Find(Regex pattern, IEnumerable<string> files) =>
        files
            .SelectMany(text => pattern.Matches(text))
            .SelectMany(match => match.Groups["name"].Captures)
            .Select(name => name.Value)
            .Distinct();

    [GeneratedRegex(@"^ *//[^\n]*|^#if HOLDFAST_.*?^#endif", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CommentOrTestBuild();

    [GeneratedRegex("\"(?<name>(HOLDFAST|RESTIC|AWS)_[A-Z_]+)[\"=]")]
    private static partial Regex Variable();

    [GeneratedRegex(
        """(\.(Take\w*|KeyOrAlias)\(|\w\((fields|placement|inner), )"(?<name>[a-z-]+)"(, "(?<name>[a-z-]+)")?"""
    )]
    private static partial Regex YamlKey();
}
