using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Scanning;

/// <summary>Warns when a pattern such as <c>build/</c> excludes a file. In rsync and git, it would not.</summary>
internal sealed class DirectoryPatternCheck(EndpointOptions options, string root)
{
    private readonly SyncFilter _others = new(
        [.. options.Excludes.Where(pattern => !EndsInSlash(pattern))],
        [.. options.ExcludesIgnoringCase.Where(pattern => !EndsInSlash(pattern))]
    )
    {
        Selection = options.Selection,
    };

    private readonly List<(string Text, SyncFilter Filter)> _unreported =
    [
        .. options.Excludes.Where(EndsInSlash).Select(pattern => (pattern, new SyncFilter([pattern], []))),
        .. options.ExcludesIgnoringCase.Where(EndsInSlash).Select(pattern => (pattern, new SyncFilter([], [pattern]))),
    ];

    /// <summary>Looks at a path that a scan has excluded. Each pattern is reported once.</summary>
    public void Observe(SyncPath path, Location location)
    {
        lock (_unreported)
        {
            var at = _unreported.FindIndex(pattern => pattern.Filter.Matches(path));
            if (at < 0 || _others.Matches(path) || location.PeekKind() is not (EntryKind.File or EntryKind.Symlink))
                return;
            options.OnWarning?.Invoke(SyncProblems.FileExcluded(_unreported[at].Text, $"{root}/{path}"));
            _unreported.RemoveAt(at);
        }
    }

    private static bool EndsInSlash(string pattern) => pattern is [not '!', .., '/'];
}
