using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Merges a PostgreSQL configuration file and everything it includes into one text.</summary>
/// <param name="read">Reads a file; null if it is missing.</param>
/// <param name="list">Lists the file names in a directory; null if it is missing.</param>
public sealed partial class ConfigIncludes(Func<string, Task<byte[]?>> read, Func<string, Task<string[]?>> list)
{
    private const int MaxDepth = 10; // PostgreSQL's own limit.

    /// <summary>Gets the required files and directories that could not be read.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The merged text; null if the file itself is missing.</summary>
    /// <param name="path">An absolute path.</param>
    /// <param name="hasNameLists">Whether <c>@file</c> stands for the names in a file, as in pg_hba.conf.</param>
    public Task<string?> MergeAsync(string path, bool hasNameLists) => MergeAsync(path, hasNameLists, true, 0);

    private async Task<string?> MergeAsync(string path, bool hasNameLists, bool required, int depth)
    {
        if (depth > MaxDepth || await read(path) is not { } content)
        {
            if (required)
                Missing.Add(path);
            return null;
        }

        var directory = Path.GetDirectoryName(path)!;
        var text = new StringBuilder();
        foreach (var line in ByteText.Decode(content).TrimEnd('\n').Split('\n'))
        {
            if (ConfigLine.Parse(line) is not { Name: "include" or "include_if_exists" or "include_dir" } include)
            {
                text.Append(hasNameLists ? await InlineNamesAsync(line, directory, depth) : line).Append('\n');
                continue;
            }

            text.Append("# Merged by Holdfast: ").Append(line).Append('\n');
            var target = Path.GetFullPath(include.Value, directory);
            foreach (var file in include.Name == "include_dir" ? await FilesAsync(target) : [target])
                text.Append(await MergeAsync(file, hasNameLists, include.Name != "include_if_exists", depth + 1));
        }

        return text.ToString();
    }

    private async Task<IEnumerable<string>> FilesAsync(string directory)
    {
        var names = await list(directory);
        if (names is null)
            Missing.Add(directory);
        return (names ?? [])
            .Where(name => name[0] != '.' && name.EndsWith(".conf", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(name => Path.Combine(directory, name));
    }

    private async Task<string> InlineNamesAsync(string line, string directory, int depth)
    {
        foreach (var token in Token().Matches(line).Where(token => token.Value is ['@', _, ..]).Reverse())
        {
            var file = await MergeAsync(Path.GetFullPath(token.Value[1..], directory), true, true, depth + 1);
            var names = string.Join(',', Token().Matches(file ?? "").Where(name => name.Value[0] != '#'));
            if (names.Length == 0)
                names = $"\"{token.Value}\""; // Quoted, it is a name that matches nobody.
            line = line.Remove(token.Index, token.Length).Insert(token.Index, names);
        }

        return line;
    }

    [GeneratedRegex("""#.*|(?:"[^"]*"|[^\s,#"])+""")]
    private static partial Regex Token();
}
