using System.Runtime.CompilerServices;
using Holdfast.Sync.Model;

namespace Holdfast.Workers.Jobs;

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
    public async Task<VersionPage> FindAsync(ISyncEndpoint endpoint, CancellationToken cancellationToken)
    {
        var query = new VersionQuery(Paths is [var only] ? only : SyncPath.Root, Since, LastRun);
        var pages = await endpoint.ListVersionsAsync(query, cancellationToken).ToListAsync(cancellationToken);
        var versions = pages
            .SelectMany(page => page.Versions)
            .Where(version =>
                (Ids.Count == 0 || Ids.Contains(version.Id))
                && (Paths.Count == 0 || Paths.Any(path => Contains(path, version)))
            )
            .ToList();

        // What else is hidden does not matter once every ID is found.
        var isComplete = Ids.Count > 0 && Ids.All(id => versions.Exists(version => version.Id == id));
        return new(versions, isComplete ? [] : [.. pages.SelectMany(page => page.Problems)]);
    }

    /// <summary>
    /// Picks one version of each file: the oldest for a run or a time, which is the file as it was before; otherwise
    /// the newest. A run or a time leaves out the files that an earlier undo has restored. Older permissions follow
    /// their file. A path alone restores permissions only if it is named exactly and has no other version.
    /// </summary>
    /// <exception cref="HoldfastException">A path or an ID matches nothing, or two IDs are of one file.</exception>
    public List<KeptVersion> Choose(VersionPage matches, string folder)
    {
        var wantsOldest = LastRun || Since is not null;
        var versions = matches.Versions.Where(version => !(wantsOldest && version.IsUndone)).ToList();
        if (!wantsOldest && Ids.Count == 0)
            versions.RemoveAll(version => version.Change == KeptChange.Permissions && !Paths.Contains(version.Path));
        var unmatched = Ids.Where(id => !versions.Exists(version => version.Id == id))
            .Concat(Paths.Where(path => !versions.Exists(version => Contains(path, version))).Select(path => $"{path}"))
            .FirstOrDefault();
        if (unmatched is not null || versions.Count == 0)
            throw NotFound(folder, unmatched, matches.Problems);

        var files = versions.GroupBy(version => version.Path).OrderBy(file => file.Key).ToList();
        if (Ids.Count > 0 && files.Find(file => file.Count() > 1) is { } twice)
        {
            throw new UsageException(
                "conflicting-options",
                $"--id names several versions of '{twice.Key}': {string.Join(", ", twice.Select(one => one.Id))}.",
                "Nothing was restored. Name one version of each file."
            );
        }

        return [.. files.SelectMany(file => Choose([.. file], wantsOldest))];
    }

    /// <summary>Restores the chosen versions, and returns each with its result. A dry run changes nothing.</summary>
    public static async IAsyncEnumerable<(KeptVersion Version, OperationResult Result)> RestoreAsync(
        ISyncEndpoint endpoint,
        List<KeptVersion> chosen,
        bool dryRun,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var batch in chosen.Chunk(ISyncEndpoint.MaxBatch))
        {
            var results = dryRun
                ? new OperationResult[batch.Length]
                : await endpoint.RestoreVersionsAsync([.. batch.Select(version => version.Id)], cancellationToken);
            foreach (var pair in batch.Zip(results))
                yield return pair;
        }
    }

    private static List<KeptVersion> Choose(List<KeptVersion> newestFirst, bool wantsOldest)
    {
        var contents = newestFirst.FindAll(version => version.Change != KeptChange.Permissions);
        if (!wantsOldest)
            return [contents.FirstOrDefault() ?? newestFirst[0]];
        var oldest = newestFirst[^1];
        return contents is [.., var content] && content != oldest ? [content, oldest] : [oldest];
    }

    private HoldfastException NotFound(string folder, string? unmatched, IReadOnlyList<SyncProblem> problems)
    {
        var cause =
            problems is [var first, ..] ? first.Message
            : LastRun ? "The last run or burst of changes there kept none, or they were already restored."
            : Since is not null ? "None was kept since that time, or they were already restored."
            : "Paths are relative to the top directory of the sync.";
        return new(
            ErrorKind.NotFound,
            "sync.version-not-found",
            $"No kept version in {folder} matches {(unmatched is null ? "the selection" : $"'{unmatched}'")}.",
            $"{cause} Nothing was restored. Use --list to see the versions."
        );
    }

    private static bool Contains(SyncPath path, KeptVersion version) =>
        version.Path == path || version.Path.IsBeneath(path);
}
