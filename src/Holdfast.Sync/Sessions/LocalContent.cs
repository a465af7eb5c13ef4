using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Turns writes into hard links and local copies where the target already has the content.</summary>
/// <param name="findLeader">Returns the name of a link group that was last sent.</param>
internal sealed class LocalContent(Connection source, Connection target, Func<long, SyncPath?> findLeader)
{
    // Searching for less costs more than sending it.
    private const long MinCopySize = 4096;

    /// <summary>Links each file to another of its names that is already in sync.</summary>
    public async Task FindLinksAsync(IEnumerable<Step> writes, CancellationToken cancellationToken)
    {
        var steps = writes.Where(step => step.Incoming.LinkGroup != 0).ToList();
        var queries = steps.Select(QueryOf).Distinct().ToList();
        var groups = await source.CallAsync(source.Endpoint.FindAsync, queries, cancellationToken);
        var names = groups.SelectMany(group => group).ToList();

        // A search returns only a group's first names, and a concurrent batch may have sent a later one.
        var leaders = groups
            .Where(group => group.Count == FileQuery.MaxLimit)
            .Select(group => findLeader(group[0].LinkGroup));
        names.AddRange(await source.LookupAsync(leaders.OfType<SyncPath>(), cancellationToken));
        var copies = await target.LookupAsync(names.Select(name => name.Path), cancellationToken);
        var synced = names
            .Zip(copies)
            .Where(pair => pair.Second.Kind == EntryKind.File && pair.First.Version == pair.Second.Version)
            .DistinctBy(pair => pair.First.LinkGroup)
            .ToDictionary(pair => pair.First.LinkGroup, pair => pair.Second.Path);

        // The source may have noticed a change under one name only, so the content has to be compared.
        steps.RemoveAll(step => !synced.ContainsKey(step.Incoming.LinkGroup));
        await AddHashesAsync(steps, cancellationToken);
        var origins = await target.HashAsync(steps.Select(step => synced[step.Incoming.LinkGroup]), cancellationToken);
        foreach (var (step, origin) in steps.Zip(origins))
        {
            if (origin.Path != step.Path && Reconciler.HaveSameContent(step.Incoming, origin) == true)
                step.Reuse(OperationKind.HardLink, origin);
        }

        static FileQuery QueryOf(Step step) =>
            new(step.Incoming.Size, null, step.Incoming.LinkGroup, FileQuery.MaxLimit);
    }

    public async Task FindCopiesAsync(IEnumerable<Step> writes, CancellationToken cancellationToken)
    {
        var steps = writes.Where(step => step.Incoming.Size >= MinCopySize && !IsRewrittenInPlace(step)).ToList();

        // The source reads a file twice only if the target has one of that size.
        var unhashed = steps.FindAll(step => step.Incoming.Hash is null);
        var bySize = await FindAsync(unhashed, cancellationToken);
        await AddHashesAsync([.. unhashed.Where((_, i) => bySize[i].Count > 0)], cancellationToken);

        steps.RemoveAll(step => step.Incoming.Hash is null);
        foreach (var (step, found) in steps.Zip(await FindAsync(steps, cancellationToken)))
        {
            if (found.Count > 0 && Reconciler.HaveSameContent(step.Incoming, found[0]) == true)
                step.Reuse(OperationKind.Copy, found[0]);
        }
    }

    // Such a file would find itself by its size, and hashing it would hold up the batch.
    private static bool IsRewrittenInPlace(Step step) =>
        step.Incoming is { Hash: null, Size: >= Reconciler.LargeFileSize } && step.Incoming.Size == step.Current.Size;

    private Task<IReadOnlyList<IReadOnlyList<SyncEntry>>> FindAsync(
        List<Step> steps,
        CancellationToken cancellationToken
    ) =>
        target.CallAsync(
            target.Endpoint.FindAsync,
            steps.ConvertAll(step => new FileQuery(step.Incoming.Size, step.Incoming.Hash)),
            cancellationToken
        );

    private async Task AddHashesAsync(List<Step> steps, CancellationToken cancellationToken)
    {
        steps = steps.FindAll(step => step.Incoming.Hash is null);
        foreach (
            var (step, entry) in steps.Zip(await source.HashAsync(steps.Select(step => step.Path), cancellationToken))
        )
        {
            if (entry.Kind == EntryKind.File && entry.Sequence == step.Incoming.Sequence)
                step.Incoming = step.Incoming with { Hash = entry.Hash };
        }
    }
}
