using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Scanning;

/// <summary>
/// Brings the index up to date. The merge of a walk with the index runs without the replica's lock and only nominates
/// paths. <see cref="PathExaminer"/> looks at each again under the lock, so a scan cannot undo a concurrent write.
/// </summary>
internal sealed class Scanner(Replica replica, CancellationToken cancellationToken)
{
    private const int PageRows = 1024;
    private const int MaxCandidates = 4096;

    private static readonly TimeSpan MaxLockTime = TimeSpan.FromMilliseconds(100);

    private readonly Queue<Candidate> _candidates = new();

    /// <summary>Gets whether a walk may use what a network client has cached, as a periodic one does.</summary>
    public bool MayBeCached { get; init; }

    /// <summary>Gets whether a walk reads the Windows ACLs of files that look unchanged.</summary>
    public bool RereadsAcls { get; init; }

    public bool HasRereadAcls { get; private set; }

    /// <summary>Examines paths, scans subtrees, and scans every directory that turns out to be new.</summary>
    public void Scan(IEnumerable<SyncPath> paths, IEnumerable<SyncPath> subtrees)
    {
        var pending = subtrees.ToHashSet();
        foreach (var path in paths.Concat(pending).Where(path => !path.IsRoot).Order().Distinct())
            Nominate(new(path, Sighting.None));
        Flush();
        pending.UnionWith(replica.TakeNewDirectories());
        HashSet<SyncPath> scanned = [];
        while (pending.Count > 0)
        {
            foreach (var directory in pending.Order())
            {
                if (
                    directory.IsRoot
                    || !(pending.Contains(SyncPath.Root) || directory.Ancestors().Any(pending.Contains))
                )
                    Merge(directory);
            }

            Flush();

            // A directory whose listing fails only at times can look new again and again.
            scanned.UnionWith(pending);
            pending = [.. replica.TakeNewDirectories().Where(directory => !scanned.Contains(directory))];
        }
    }

    private void Merge(SyncPath directory)
    {
        if (!directory.IsRoot && (replica.Filter.Excludes(directory) || replica.Filter.ExcludesContents(directory)))
            return;

        using var rows = RowsBeneath(directory).GetEnumerator();
        var row = rows.MoveNext() ? rows.Current : null;
        var walker = new TreeWalker(
            replica.Root,
            replica.Filter,
            replica.NestedRoots,
            replica.DirectoryPatterns,
            MayBeCached
        );
        foreach (var found in walker.Walk(directory))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (found.Problem is not null)
            {
                if (!found.Path.IsRoot)
                    Nominate(new(found.Path, Sighting.Listed, found.Problem));
                else if (
                    replica.Once(found.Problem with { Message = $"{replica.Root.Name}: {found.Problem.Message}" }) is
                    { } warning
                )
                    replica.Options.OnWarning?.Invoke(warning);
                continue;
            }

            for (; row is not null && row.Path < found.Path; row = rows.MoveNext() ? rows.Current : null)
                NominateUnlisted(row);
            var known = row?.Path == found.Path ? row : null;
            var rereadsAcl = RereadsAcls && known is { HasWindowsAcl: true };
            HasRereadAcls |= rereadsAcl;
            if (rereadsAcl || known is not { Unknown: null, IsRacy: false } || known.Stat != found.Identity)
                Nominate(new(found.Path, Sighting.Listed));
            if (known is not null)
                row = rows.MoveNext() ? rows.Current : null;
        }

        for (; row is not null; row = rows.MoveNext() ? rows.Current : null)
            NominateUnlisted(row);
    }

    private IEnumerable<IndexRow> RowsBeneath(SyncPath directory)
    {
        for (var after = directory; ; )
        {
            cancellationToken.ThrowIfCancellationRequested();
            var page = replica.Read(index => index.Page(directory, after, 0, PageRows));
            foreach (var row in page)
                yield return row;
            if (page.Count < PageRows)
                yield break;
            after = page[^1].Path;
        }
    }

    private void NominateUnlisted(IndexRow row)
    {
        if (row.Kind != EntryKind.Deleted || replica.Filter.Excludes(row.Path))
            Nominate(new(row.Path, Sighting.Unlisted));
    }

    private void Nominate(Candidate candidate)
    {
        _candidates.Enqueue(candidate);
        if (_candidates.Count >= MaxCandidates)
            Flush();
    }

    private void Flush()
    {
        while (_candidates.Count > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            replica.Update(examiner =>
            {
                var start = replica.Time.GetTimestamp();
                while (replica.Time.GetElapsedTime(start) < MaxLockTime && _candidates.TryDequeue(out var next))
                {
                    if (next.Problem is null)
                        examiner.Examine(next.Path, next.Sighting);
                    else
                        examiner.MarkUnknown(next.Path, next.Problem);
                }
            });
        }
    }

    private readonly record struct Candidate(SyncPath Path, Sighting Sighting, SyncProblem? Problem = null);
}
