using System.Text.Json;

namespace Holdfast.TestRunner;

/// <summary>The areas that have passed in an unfinished <c>./test --full</c>.</summary>
/// <param name="Sources">A fingerprint of the sources that they passed with.</param>
internal sealed record FullRunProgress(string Sources, Dictionary<string, AreaResult> Passed)
{
    /// <summary>Reads the saved progress. Progress with other sources does not count.</summary>
    public static FullRunProgress Load(string path, string sources) =>
        File.Exists(path)
        && JsonSerializer.Deserialize<FullRunProgress>(File.ReadAllText(path)) is { } saved
        && saved.Sources == sources
            ? saved
            : new(sources, []);

    public void Save(string path)
    {
        File.WriteAllText($"{path}.new", JsonSerializer.Serialize(this));
        File.Move($"{path}.new", path, overwrite: true);
    }
}

internal sealed record AreaResult(Totals Totals, TimeSpan Duration);
