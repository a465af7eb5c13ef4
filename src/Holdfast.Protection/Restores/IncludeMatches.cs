using Holdfast.Protection.Patterns;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Restores;

/// <summary>Tracks which include patterns have not matched anything yet. Used by the walk alone.</summary>
internal sealed class IncludeMatches(RestoreSelection selection)
{
    private readonly List<PatternList> _unmatched =
    [
        .. Split(selection.Includes, ignoreCase: false),
        .. Split(selection.IncludesIgnoringCase, ignoreCase: true),
    ];

    /// <summary>Gets whether any path was selected.</summary>
    public bool Any { get; private set; }

    public IReadOnlyList<string> Unmatched => [.. _unmatched.SelectMany(pattern => pattern.Texts)];

    /// <summary>Notes a selected path.</summary>
    public void Add(string path)
    {
        Any = true;
        if (_unmatched.Count == 0)
            return;

        Match(path);
        if (ByteText.HasEscapes(path))
            Match(ByteText.ToPrintable(path));
    }

    private void Match(string path) => _unmatched.RemoveAll(pattern => pattern.Match(path).Matches);

    private static IEnumerable<PatternList> Split(PatternList patterns, bool ignoreCase) =>
        patterns.Texts.Where(text => !text.StartsWith('!')).Select(text => new PatternList([text], ignoreCase));
}
