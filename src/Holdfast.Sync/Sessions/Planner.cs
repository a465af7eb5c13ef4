using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Makes the plan of one pass from the changed and the pending paths. It changes no file.</summary>
internal sealed class Planner(SessionContext context, Pair<Connection> ends, PendingPaths pending)
{
    private const int MaxCached = 2048;

    private readonly PathComparer _comparer = new(context.Options, ends);
    private readonly List<PlanItem> _items = [];
    private readonly Dictionary<SyncPath, Veto> _parents = [];
    private readonly HashSet<SyncPath> _protected = [];
    private readonly HashSet<SyncPath> _accessClashes = [];

    /// <returns>The items in path order.</returns>
    public async Task<List<PlanItem>> PlanAsync(
        Pair<long> from,
        Pair<long> to,
        IEnumerable<SyncPath> retries,
        CancellationToken cancellationToken
    )
    {
        var remaining = retries.ToHashSet();
        await foreach (var batch in JournalMerge.ReadAsync(ends, from, to, cancellationToken))
        {
            if (remaining.Count > 0)
                remaining.ExceptWith(batch.Select(candidate => candidate.Path));
            await ExamineAsync(batch, cancellationToken);
        }

        foreach (var batch in remaining.Select(path => new Candidate(path)).Chunk(ISyncEndpoint.MaxBatch))
            await ExamineAsync(batch, cancellationToken);

        // Only now is it known which directories keep some contents. This also finds a directory that an earlier pass
        // could not create or delete.
        var parents = _parents.Select(parent => new Candidate(parent.Key, Veto: parent.Value)).ToList();
        _items.RemoveAll(item => _parents.ContainsKey(item.Path));
        foreach (var batch in parents.Chunk(ISyncEndpoint.MaxBatch))
            await ExamineAsync(batch, cancellationToken);

        if (_protected.Count + _accessClashes.Count > 0)
            _items.RemoveAll(IsStoppedByParent);
        _items.Sort((a, b) => a.Path.CompareTo(b.Path));
        foreach (var target in Sides.Both)
        {
            await RenameMatcher.MatchFilesAsync(_items, target, ends, pending, cancellationToken);
            await RenameMatcher.MatchSymlinksAsync(_items, target, ends, cancellationToken);
            await new RenamedRestrictions(context, ends, target).ApplyAsync(_items, cancellationToken);
        }

        return _items;
    }

    private async Task ExamineAsync(IReadOnlyList<Candidate> candidates, CancellationToken cancellationToken)
    {
        candidates = [.. candidates.Where(candidate => !pending.DeferIfTransferring(candidate.Path))];
        var rejected = new List<Candidate>();
        foreach (
            var (candidate, comparison) in candidates.Zip(await _comparer.CompareAsync(candidates, cancellationToken))
        )
        {
            if (
                context.Holds.Generation > 0
                && comparison.Loss != Loss.None
                && !candidate.Veto.HasFlag(Veto.Rejected)
                && context.Holds.IsRejected(comparison.Fingerprint)
            )
                rejected.Add(new(candidate.Path, Veto: candidate.Veto | Veto.Rejected));
            else
                Add(candidate, comparison);
        }

        if (rejected.Count > 0)
            await ExamineAsync(rejected, cancellationToken);
    }

    private void Add(Candidate candidate, Comparison comparison)
    {
        var (path, decision) = (candidate.Path, comparison.Decision);
        switch (decision.Verdict)
        {
            case Verdict.None when BlockedSide(comparison.Entries) is { } blocked:
                pending.Fail(path, blocked, SessionProblems.Blocked);
                return;
            case Verdict.None:
                pending.Settle(path);
                WarnOfSpecialFiles(comparison);
                return;
            case Verdict.Unknown:
                pending.Fail(path, decision.Target, comparison.Current.Problem ?? SessionProblems.Unknown);
                return;
            case Verdict.Clash:
                pending.Fail(path, decision.Target, SessionProblems.Clash);
                return;
            case Verdict.AccessClash:
                pending.Fail(path, decision.Target, SessionProblems.AccessClash);
                _accessClashes.Add(path);
                return;
            case Verdict.Protected:
                pending.Settle(path);
                if (comparison.Current.Kind == EntryKind.Directory)
                    _protected.Add(path);
                return;
            case Verdict.NotFound:
                pending.Fail(path, Side.Left, SessionProblems.NotFound);
                return;
            case Verdict.NeedsHashes:
                pending.Retry(path, Reconciler.LacksHash(comparison.Entries.Left) ? Side.Left : Side.Right);
                return;
        }

        if (decision.IsAccessConflict)
            context.Log.Warn(ends[decision.Target].Name, path, SessionProblems.AccessConflict(comparison, ends));

        // In a mesh, other links keep changing the target, so the entries are read again in any case.
        var isCached = _items.Count < MaxCached && !context.IsMesh;
        _items.Add(new(comparison, candidate.Veto) { Cached = isCached ? comparison : null });
        if (decision.Verdict == Verdict.Delete)
            AddParents(path, Veto.None);
        else if (decision.Verdict == Verdict.Put && !comparison.Current.Exists)
            AddParents(path, decision.Target == Side.Right ? Veto.LeftContents : Veto.RightContents);
    }

    private bool IsStoppedByParent(PlanItem item)
    {
        if (item.Verdict == Verdict.Delete)
            return item.Path.Ancestors().Any(_protected.Contains);
        if (item.Verdict != Verdict.Put || !item.Path.Ancestors().Any(_accessClashes.Contains))
            return false;
        pending.Fail(item.Path, item.Target, SessionProblems.BeneathAccessClash);
        return true;
    }

    private void AddParents(SyncPath path, Veto veto)
    {
        foreach (var parent in path.Ancestors())
        {
            if (_parents.TryGetValue(parent, out var known) && known.HasFlag(veto))
                return;
            _parents[parent] = known | veto;
        }
    }

    // A special file is never replaced, so a file of that name cannot arrive.
    private Side? BlockedSide(Pair<SyncEntry> entries) =>
        IsSpecial(entries.Right) && entries.Left.Exists ? Side.Right
        : IsSpecial(entries.Left) && entries.Right.Exists && context.Options.Rule == SyncRule.MultiWay ? Side.Left
        : null;

    private static bool IsSpecial(SyncEntry entry) => entry is { Kind: EntryKind.Excluded, Problem: not null };

    private void WarnOfSpecialFiles(Comparison comparison)
    {
        foreach (var side in Sides.Both)
        {
            var sends = side == Side.Left || context.Options.Rule == SyncRule.MultiWay;
            if (sends && comparison.Entries[side] is { Kind: EntryKind.Excluded, Problem: { } problem } entry)
                context.Log.Warn(ends[side].Name, entry.Path, problem);
        }
    }
}
