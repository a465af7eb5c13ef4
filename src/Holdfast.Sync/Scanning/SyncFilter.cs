using System.Collections.Concurrent;
using Holdfast.Protection.Patterns;
using Holdfast.Sync.Model;
using Holdfast.Sync.Selecting;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Scanning;

/// <summary>The paths that an endpoint neither scans nor changes.</summary>
/// <param name="excludes">Patterns in the syntax of backups. A leading slash stands for the endpoint's root.</param>
internal sealed class SyncFilter(IReadOnlyList<string> excludes, IReadOnlyList<string> excludesIgnoringCase)
{
    private readonly PatternList _patterns = new(excludes);
    private readonly PatternList _ignoringCase = new(excludesIgnoringCase, ignoreCase: true);
    private readonly ConcurrentDictionary<SyncPath, bool> _mountPoints = [];
    private ulong? _device;

    public PathSelection? Selection { get; init; }

    public string Id =>
        BlobId
            .Of(
                ByteText.Encode(
                    $"{string.Join('\0', excludes)}\0\0{string.Join('\0', excludesIgnoringCase)}"
                        + $"{Selection?.Id}{(_device is null ? "" : "\0one file system")}"
                )
            )
            .ToString()[..16];

    private bool HasPatterns => !_patterns.IsEmpty || !_ignoringCase.IsEmpty;

    /// <summary>Also excludes the contents of each directory on another device, once it has been observed.</summary>
    public SyncFilter StayingOn(ulong device)
    {
        _device = device;
        return this;
    }

    public void Observe(SyncPath path, in DiskStat stat)
    {
        if (_device is { } device && stat.Kind == EntryKind.Directory && stat.Device != device)
            _mountPoints[path] = true;
    }

    /// <summary>Tests a path whose parent is known to be included.</summary>
    public bool Matches(SyncPath path) => MatchesPattern(path) || Selection?.Ignores(path) == true;

    /// <summary>Whether everything in an included directory is excluded.</summary>
    public bool ExcludesContents(SyncPath directory) =>
        (_device is not null && _mountPoints.ContainsKey(directory)) || Selection?.IgnoresContents(directory) == true;

    public bool Excludes(SyncPath path) =>
        (HasPatterns || Selection is not null || _device is not null)
        && (Matches(path) || path.Ancestors().Any(parent => MatchesPattern(parent) || ExcludesContents(parent)));

    private bool MatchesPattern(SyncPath path) =>
        HasPatterns
        && "/" + path.ToText() is var text
        && (_patterns.Match(text).Matches || _ignoringCase.Match(text).Matches);
}
