using System.Text.RegularExpressions;

namespace Holdfast.Cli.Tests.Compatibility.Snapshots;

/// <summary>The docs for users, which decide what a release promises.</summary>
internal sealed partial class Manual
{
    private static readonly string[] Folders = ["docs", "docs/api", "docs/guides", "docs/reference", "samples/ansible"];

    private readonly string[] _paragraphs;
    private readonly HashSet<string> _words;

    public Manual()
    {
        // A row of a table and an item of a list count as paragraphs.
        _paragraphs =
        [
            .. Folders
                .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Repository.Root, folder)))
                .Append(Path.Combine(Repository.Root, "README.md"))
                .Where(file => Path.GetExtension(file) is ".md" or ".yaml")
                .SelectMany(file => ParagraphBreak().Split(File.ReadAllText(file)))
                .Where(text => !Internal().IsMatch(text)),
        ];
        _words = [.. _paragraphs.SelectMany(text => Word().Matches(text)).Select(word => word.Value)];
    }

    /// <summary>Selects the names that occur anywhere.</summary>
    public IEnumerable<string> Shown(IEnumerable<string> names) => names.Intersect(_words);

    /// <summary>Selects the names that are shown as fields in a text about JSON. Most are ordinary words too.</summary>
    public IEnumerable<string> ShownAsJson(IEnumerable<string> names) =>
        names.Intersect(
            from text in _paragraphs
            where AboutJson().IsMatch(text)
            from field in Field().Matches(text)
            select field.Value
        );

    [GeneratedRegex(@"\n\n|\n(?=\||- )")]
    private static partial Regex ParagraphBreak();

    [GeneratedRegex(@"\w+([.-]\w+)*")]
    private static partial Regex Word();

    [GeneratedRegex(@"\bare\s+internal\b")]
    private static partial Regex Internal();

    [GeneratedRegex(@"--json|JSON|\bjq |from_json")]
    private static partial Regex AboutJson();

    // A word as code, a key in an example, or a step of a path in jq or Ansible.
    [GeneratedRegex("""(?<=`)\w+(?=`)|(?<=")\w+(?=":)|(?<=(\bjq .*|from_json\))\.)\w+""")]
    private static partial Regex Field();
}
