using Holdfast.Protection.Patterns;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Scanning;

/// <summary>Exclude patterns in the syntax of backups. A leading slash stands for the endpoint's root.</summary>
internal sealed class SyncFilter(IReadOnlyList<string> excludes)
{
    private readonly PatternList _patterns = new(excludes);

    public string Id => BlobId.Of(ByteText.Encode(string.Join('\0', _patterns.Texts))).ToString()[..16];

    /// <summary>Tests a path whose parent is known to be included.</summary>
    public bool Matches(SyncPath path) => !_patterns.IsEmpty && _patterns.Match("/" + path.ToText()).Matches;

    public bool Excludes(SyncPath path) => !_patterns.IsEmpty && (Matches(path) || path.Ancestors().Any(Matches));
}
