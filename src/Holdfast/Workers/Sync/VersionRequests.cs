using Holdfast.Agent.Syncs.Protocol;
using Holdfast.Cli.Syncs;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Sync.Model;

namespace Holdfast.Cli.Workers;

/// <summary>Lists and restores one endpoint's kept versions for the agent.</summary>
internal sealed class VersionRequests(ISyncEndpoint tree, string endpoint, TimeProvider time)
{
    public async Task<SyncVersionList> ListAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        long total = 0;
        List<SyncVersionInfo> listed = [];
        var query = new VersionQuery(await ResolveAsync(request.Path, cancellationToken), request.Since);
        await foreach (var batch in tree.ListVersionsAsync(query, cancellationToken))
        {
            total += batch.Count;
            listed.AddRange(batch.Take(request.Limit - listed.Count).Select(InfoOf));
        }

        return new(total, listed);
    }

    /// <summary>Restores each path's first version since the given time, or without one its newest version.</summary>
    public async Task<SyncUndoResult> UndoAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        var path = await ResolveAsync(request.Path, cancellationToken);
        var selection = new VersionSelection
        {
            Paths = path.IsRoot ? [] : [path],
            Ids = [],
            Since = request.Since,
        };
        var chosen = selection.Choose(await selection.FindAsync(tree, cancellationToken), $"endpoint {endpoint}");
        if (request.DryRun)
            return new(chosen.Count, [.. chosen.Take(request.Limit).Select(InfoOf)], [], DryRun: true);

        List<KeptVersion> restored = [];
        List<SyncFailureInfo> failures = [];
        foreach (var batch in chosen.Chunk(ISyncEndpoint.MaxBatch))
        {
            var results = await tree.RestoreVersionsAsync([.. batch.Select(version => version.Id)], cancellationToken);
            foreach (var (version, result) in batch.Zip(results))
            {
                if (result.Outcome == OperationOutcome.Applied)
                    restored.Add(version);
                else if (failures.Count < request.Limit)
                    failures.Add(FailureOf(version, result.Problem));
            }
        }

        return new(restored.Count, [.. restored.Take(request.Limit).Select(InfoOf)], failures, DryRun: false);
    }

    /// <summary>Also accepts a path as lists show it, with <c>\xNN</c> for bytes that are not printable.</summary>
    private async Task<SyncPath> ResolveAsync(string? text, CancellationToken cancellationToken)
    {
        text = text?.TrimEnd('/');
        if (text is null or ".")
            return SyncPath.Root;
        if (text.Contains(@"\x", StringComparison.Ordinal))
        {
            await foreach (var batch in tree.ListVersionsAsync(new(), cancellationToken))
            {
                var paths = batch.SelectMany(version => version.Path.Ancestors().Append(version.Path));
                if (paths.FirstOrDefault(path => path.ToString() == text) is { IsRoot: false } shown)
                    return shown;
            }
        }

        return SyncPath.Parse(text);
    }

    private static SyncVersionInfo InfoOf(KeptVersion version) =>
        new(version.Path.ToString(), version.KeptAt, version.Size, version.WasDeleted ? "deleted" : "overwritten");

    private SyncFailureInfo FailureOf(KeptVersion version, SyncProblem? problem) =>
        new(
            version.Path.ToString(),
            endpoint,
            problem?.Code ?? "sync.undo-failed",
            problem?.Message ?? "The path changed during the undo. Run it again.",
            time.GetUtcNow()
        );
}
