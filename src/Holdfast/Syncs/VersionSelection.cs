using Holdfast.Sync.Model;

namespace Holdfast.Cli.Syncs;

/// <summary>Which kept versions <c>holdfast sync undo</c> lists or restores.</summary>
internal sealed record VersionSelection
{
    /// <summary>Gets the files and directories; none selects the whole tree.</summary>
    public required IReadOnlyList<SyncPath> Paths { get; init; }

    public required IReadOnlyList<string> Ids { get; init; }

    public DateTimeOffset? Since { get; init; }

    public bool LastRun { get; init; }

    public bool IsEmpty => Paths.Count == 0 && Ids.Count == 0 && Since is null && !LastRun;

    /// <summary>The matching versions, newest first.</summary>
    public async Task<List<KeptVersion>> FindAsync(ISyncEndpoint endpoint, CancellationToken cancellationToken)
    {
        var query = new VersionQuery(Paths is [var only] && !LastRun ? only : SyncPath.Root, Since);
        var versions = new List<KeptVersion>();
        await foreach (var batch in endpoint.ListVersionsAsync(query, cancellationToken))
            versions.AddRange(batch);
        var lastRun = versions.FirstOrDefault()?.Run;
        return versions.FindAll(version =>
            (!LastRun || version.Run == lastRun)
            && (Ids.Count == 0 || Ids.Contains(version.Id))
            && (Paths.Count == 0 || Paths.Any(path => Contains(path, version)))
        );
    }

    /// <summary>
    /// Picks one version of each file: the oldest for a run or a time, which is the file as it was before; otherwise
    /// the newest.
    /// </summary>
    /// <exception cref="HoldfastException">A path or an ID matches nothing.</exception>
    public List<KeptVersion> Choose(List<KeptVersion> matches, string folder)
    {
        var unmatched = Ids.Where(id => !matches.Exists(version => version.Id == id))
            .Concat(Paths.Where(path => !matches.Exists(version => Contains(path, version))).Select(path => $"{path}"))
            .FirstOrDefault();
        if (unmatched is not null || matches.Count == 0)
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "sync.version-not-found",
                $"No kept version in {folder} matches {(unmatched is null ? "the selection" : $"'{unmatched}'")}.",
                "Nothing was restored. Paths are relative to the top directory of the sync. Use --list to see them."
            );
        }

        var wantsOldest = LastRun || Since is not null;
        return
        [
            .. matches
                .GroupBy(version => version.Path, (_, versions) => wantsOldest ? versions.Last() : versions.First())
                .OrderBy(version => version.Path),
        ];
    }

    private static bool Contains(SyncPath path, KeptVersion version) =>
        version.Path == path || version.Path.IsBeneath(path);
}
