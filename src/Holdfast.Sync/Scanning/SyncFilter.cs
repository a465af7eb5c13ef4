using Holdfast.Protection.Patterns;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Scanning;

/// <summary>Exclude patterns in the syntax of backups. A leading slash stands for the endpoint's root.</summary>
internal sealed class SyncFilter(IReadOnlyList<string> excludes, IReadOnlyList<string> excludesIgnoringCase)
{
    private readonly PatternList _patterns = new(excludes);
    private readonly PatternList _ignoringCase = new(excludesIgnoringCase, ignoreCase: true);

    public string Id =>
        BlobId
            .Of(ByteText.Encode($"{string.Join('\0', excludes)}\0\0{string.Join('\0', excludesIgnoringCase)}"))
            .ToString()[..16];

    private bool IsEmpty => _patterns.IsEmpty && _ignoringCase.IsEmpty;

    /// <summary>Tests a path whose parent is known to be included.</summary>
    public bool Matches(SyncPath path) =>
        !IsEmpty
        && "/" + path.ToText() is var text
        && (_patterns.Match(text).Matches || _ignoringCase.Match(text).Matches);

    public bool Excludes(SyncPath path) => !IsEmpty && (Matches(path) || path.Ancestors().Any(Matches));
}
