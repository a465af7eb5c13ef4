namespace Holdfast.Model.Retention;

/// <summary>Lists of tags, as restic's <c>--tag</c> and <c>--keep-tag</c> take them.</summary>
public static class TagLists
{
    /// <summary>Reads <c>tag,tag</c>.</summary>
    public static IReadOnlyList<string> Parse(string text) => [.. text.Split(',').Select(tag => tag.Trim())];

    /// <summary>
    /// Whether all wanted tags are present. As in restic, the empty tag matches a snapshot without any.
    /// </summary>
    public static bool HasAll(IReadOnlyList<string> present, IReadOnlyList<string> wanted) =>
        (present.Count == 0 && wanted is ["", ..]) || wanted.All(present.Contains);

    /// <summary>The reason that a tag rule gives.</summary>
    public static string Describe(IReadOnlyList<string> tags) => $"has tags [{string.Join(", ", tags)}]";
}
